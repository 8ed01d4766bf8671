import { expect, it } from '@jest/globals'
import { systemClock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { createOperations, type Operations } from '../src/index.ts'
import { followMessage } from '../src/trail.ts'

function arrange(options = {}) {
  const storage = memoryStorage()
  const operations = createOperations({ storage, ...options })
  const add = async (more = {}) => {
    const id = uuidV7()
    await storage.inbox.append([
      { id, contractName: 'job', contractVersion: 1, body: Buffer.from('1'), ...more },
    ])
    return id
  }
  const lease = async () =>
    (await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9 })).envelopes
  const fail = async (outcome: { kind: 'deadLettered' } | { kind: 'retry'; delayMs: number }, more = {}) => {
    const id = await add(more)
    await storage.inbox.settle(
      (await lease()).map((leased) => ({ ...outcome, lease: leased.lease, category: 'UNKNOWN', code: 'X' })),
    )
    return id
  }
  return { storage, operations, add, lease, fail }
}

const approval = {
  approver: 'on-call',
  reason: 'obsolete',
  scope: ['inbox'],
  expiresAt: new Date('2090-01-01'),
}

it('gives each unfinished message its reason', async () => {
  const { storage, operations, add, lease, fail } = arrange()
  await storage.instances.announce(
    {
      id: uuidV7(),
      groups: ['default'],
      leases: [{ group: 'default', name: 'job' }],
      handles: ['job'],
      sources: [],
      sends: [],
    },
    60_000,
  )
  const expected = [
    ['deadLettered', await fail({ kind: 'deadLettered' }, { orderingKey: 'a' })],
    ['retry', await fail({ kind: 'retry', delayMs: 60_000 }, { orderingKey: 'b' })],
    ['running', await add().finally(() => void lease())],
    ['blocked', await add({ orderingKey: 'a' })],
    ['behind', await add({ orderingKey: 'b' })],
    ['delayed', await add({ visibility: { afterMs: 60_000 } })],
    ['queued', await add()],
    ['noWorker', await add({ group: 'gone' })],
    ['noWorker', await add({ contractName: 'unknown' })],
    ['paused', await add({ group: 'mail' })],
  ] as const
  await operations.pause({ group: 'mail', actor: 'on-call', reason: 'outage' })
  for (const [code, id] of expected) expect((await operations.message('inbox', id))?.reason?.code).toBe(code)
})

it('does not report the idle worker of a paused group as missing', async () => {
  const { storage, operations, add } = arrange()
  await storage.instances.announce(
    { id: uuidV7(), groups: ['mail'], handles: [], sources: [], sends: [] },
    60_000,
  )
  await add()
  await operations.pause({ actor: 'on-call', reason: 'outage' })
  expect(await operations.doctor()).toMatchObject([{ problem: expect.stringContaining('paused') }])
})

it('returns body and headers only from payload()', async () => {
  const { operations, add } = arrange()
  const id = await add({ headers: { token: 'hidden' } })
  expect(JSON.stringify(await operations.message('inbox', id))).not.toContain('hidden')
  expect(await operations.payload('inbox', id)).toMatchObject({
    body: { length: 1 },
    headers: { token: 'hidden' },
  })
  expect([await operations.payload('outbox', id), await operations.message('inbox', 'no id')]).toEqual([
    undefined,
    undefined,
  ])
})

it('pages through an audit that is kept in memory', async () => {
  const { operations, fail } = arrange({ principal: 'operator', credentials: { application: ['app'] } })
  for (const count of [1, 2, 3]) {
    for (let index = 0; index < count; index++) await fail({ kind: 'deadLettered' })
    await operations.deadLetters.purge(await operations.deadLetters.plan({ forPurge: true }), { approval })
  }
  const { items, next } = await operations.auditTrail({ limit: 2 })
  expect(items).toMatchObject([{ action: 'purge', count: 3 }, { count: 2 }])
  expect(await operations.auditTrail({ after: next })).toEqual({
    items: [expect.objectContaining({ count: 1 })],
  })
})

it.each([
  [{}, 'set principal'],
  [{ principal: 'operator' }, 'no running instance'],
  [{ principal: 'app', credentials: { application: ['app'] } }, "the application's role app"],
])('changes no dead letter with %j', async (options, text) => {
  const { operations, fail } = arrange(options)
  await fail({ kind: 'deadLettered' })
  expect(await operations.redriveRefusal()).toContain(text)
  await expect(
    operations.deadLetters.purge(await operations.deadLetters.plan(), { approval }),
  ).rejects.toThrow(text)
  expect((await operations.overview()).inbox.parked).toBe(1)
})

it.each<[string, (operations: Operations) => Promise<unknown>]>([
  ['text', (operations) => operations.find('a\0')],
  ['text', (operations) => operations.find('a'.repeat(1001))],
  ['text', (operations) => operations.find(undefined as never)],
  ['by', (operations) => operations.find('a', { by: ['body' as never] })],
  ['limit', (operations) => operations.blockedKeys({ limit: 1001 })],
  ['after', (operations) => operations.auditTrail({ after: 'x' })],
  ['after', (operations) => operations.timers({ after: Buffer.from('[["1 day"]]').toString('base64url') })],
  ['axis', (operations) => operations.message(undefined as never, 'a')],
  ['windowMs', (operations) => operations.activity('inbox', Infinity)],
  ['reason', (operations) => operations.pause({ actor: 'a', reason: ' ' })],
  ['groups', (operations) => operations.pause({ actor: 'a', reason: 'b', groups: 'mail' } as never)],
])('rejects an invalid %s (%#)', async (name, call) => {
  await expect(call(arrange().operations)).rejects.toMatchObject({
    code: 'ARGUMENT_INVALID',
    message: expect.stringContaining(name),
  })
})

it('draws the newest part of a loop as one chain through both services', async () => {
  let now = 0
  const clock = { ...systemClock, now: () => now }
  const [a, b] = [memoryStorage({ clock }), memoryStorage({ clock })]
  let id = uuidV7()
  for (let hop = 0; hop < 500; hop += 1) {
    const message = {
      causationId: id,
      id: (id = uuidV7()),
      correlationId: 'loop',
      ...(hop % 2 === 0 && { orderingKey: 'k' }),
    }
    await (hop % 2 === 0 ? a : b).inbox.append([
      { ...message, contractName: 'echo', contractVersion: 1, body: Buffer.from('1') },
    ])
    now += 5
  }
  const { steps } = await followMessage(
    { a: createOperations({ storage: a }), b: createOperations({ storage: b }) },
    'k',
  )
  expect(steps.map(({ service }) => service).join('')).toBe('ab'.repeat(100))
  expect(steps.at(-1)).toMatchObject({ message: { id }, parent: 198, afterMs: 5 })
})
