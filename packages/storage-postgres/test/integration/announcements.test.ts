import { expect, it } from '@jest/globals'
import pg from 'pg'
import { systemClock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '../../src/index.ts'
import { namesOf } from '../../src/sql/names.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

/** A process that has announced its lead, and a connection that can repeat this in the name of another. */
async function arrange(scope: AsyncDisposableStack, group: string) {
  const { channel } = namesOf(schema, '')
  const peer = scope.adopt(new pg.Client(databaseUrl()), (client) => client.end())
  let announcement = ''
  peer.on('notification', ({ payload = '' }) => {
    if (payload.includes(`:${group}:polls:`)) announcement ||= payload
  })
  await peer.connect()
  await peer.query(`listen "${channel}"`)
  const { inbox } = scope.use(postgresStorage({ connection: databaseUrl(), schema }))
  const message = { group, contractName: 'job', contractVersion: 1, body: Buffer.from('{}') }
  const poll = () =>
    inbox.lease({ group, owner: 'o', limit: 8, freeSlots: 8, leaseMs: 60_000, maxAttempts: 3 })
  while (announcement.length === 0) {
    await inbox.append([{ ...message, id: uuidV7() }])
    await poll()
    await peer.query('select pg_sleep(0.05)')
  }
  const lead = () =>
    peer.query('select pg_notify($1, $2), pg_sleep(0.05)', [
      channel,
      announcement.replace(':polls:', ':polls:peer-'),
    ])
  return { inbox, message, poll, announcement, lead }
}

it('an announcement has the only prefix that wakes no package of schema version 2', async () => {
  await using scope = new AsyncDisposableStack()
  const { announcement } = await arrange(scope, 'leads')
  expect(announcement).toMatch(/^echo:/u)
})

it('a process that stands by polls after it has appended a delayed message, of which the leader hears nothing', async () => {
  await using scope = new AsyncDisposableStack()
  const { inbox, message, poll, lead } = await arrange(scope, 'stands-by')
  do await lead()
  while ((await poll()).isWatched !== true)
  await inbox.append([{ ...message, id: uuidV7(), visibility: { afterMs: 50 } }])
  const woken = inbox.waitForWork(AbortSignal.timeout(1000), 1000, message.group).then(() => 'woken')
  expect(await Promise.race([woken, new Promise(setImmediate)])).toBe('woken')
})

it.each([
  ['needs no poll if its key has no other message', false],
  ['needs a poll if a message has arrived behind it', true],
])('a success %s', async (_, hasNext) => {
  const group = `keys-${String(hasNext)}`
  // Its time stands still, so that it forgets nothing on a slow machine.
  const clock = { ...systemClock, monotonic: () => 0 }
  await using storage = postgresStorage({ connection: databaseUrl(), schema, clock })
  const { inbox } = storage
  const message = { group, contractName: 'job', contractVersion: 1, body: Buffer.from('{}') }
  const append = () => inbox.append([{ ...message, id: uuidV7(), orderingKey: 'key' }])
  const poll = () =>
    inbox.lease({ group, owner: 'o', limit: 8, freeSlots: 8, leaseMs: 600_000, maxAttempts: 3 })
  const wait = (ms: number) => inbox.waitForWork(new AbortController().signal, ms, group)
  await append()
  const { envelopes } = await poll()
  expect(envelopes).toHaveLength(1)
  do await wait(20)
  while ((await poll()).isWatched !== true)
  if (hasNext) await append()
  const { isWatched = false } = await poll()
  expect(isWatched).toBe(!hasNext)
})

it.each([
  ['keys with one row each', ['a', 'b'], true],
  ['a run that is cut short', ['a', 'a', 'a'], false],
  ['a later batch, while a key has rows left', ['a', 'a', 'a', 'b'], false],
])('tells whether keys are caught up after %s', async (_, keys, expected) => {
  const group = `caught-up-${String(keys.length)}`
  const clock = { ...systemClock, monotonic: () => 0 }
  await using storage = postgresStorage({ connection: databaseUrl(), schema, clock })
  const { inbox } = storage
  const message = { group, contractName: 'job', contractVersion: 1, body: Buffer.from('{}') }
  const leaseAfter = async (orderingKeys: readonly string[]) => {
    await inbox.append(orderingKeys.map((orderingKey) => ({ ...message, id: uuidV7(), orderingKey })))
    return inbox.lease({ group, owner: 'o', limit: 8, maxPerKey: 2, leaseMs: 600_000, maxAttempts: 3 })
  }
  const first = await leaseAfter(keys.slice(0, 3))
  const last = keys.length > 3 ? await leaseAfter(keys.slice(3)) : first
  expect(last.keysAreCaughtUp).toBe(expected)
})
