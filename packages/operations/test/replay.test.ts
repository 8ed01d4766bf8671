import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { Clock } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createOperations } from '../src/index.ts'

const by = { actor: 'ada', reason: 'lost' }
const request = { ...by, toAll: true }

/** Published events, and a clock that jumps over each wait after the relay has had a turn. */
async function arrange(count: number) {
  const world = { now: 0, hasRelay: true, published: [] as { id: string; at: number }[] }
  const clock: Clock = {
    now: () => world.now,
    monotonic: () => world.now,
    schedule(ms, wake) {
      void relay().then(() => {
        world.now += ms
        wake()
      })
      return { cancel: () => undefined }
    },
  }
  const storage = memoryStorage({ clock })
  async function relay(): Promise<void> {
    if (!world.hasRelay) return
    const { envelopes } = await storage.outbox.lease({
      owner: 'w',
      limit: count,
      leaseMs: 1000,
      maxAttempts: 9,
    })
    await storage.outbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    world.published.push(...envelopes.map(({ message }) => ({ id: message.id, at: world.now })))
  }
  const ids = Array.from({ length: count }, () => uuidV7())
  const event = { contractName: 'placed', contractVersion: 1, topic: 'stream:orders', body: Buffer.from('1') }
  await storage.outbox.append(ids.map((id) => ({ id, ...event })))
  await relay()
  world.published = []
  return { world, ids, storage, operations: createOperations({ storage, clock }) }
}

it('keeps its rate, and leaves an audit entry', async () => {
  const { operations, world } = await arrange(50)
  const { id } = await operations.replay({ ...request, ratePerSecond: 20 })
  const seconds = Map.groupBy(world.published, ({ at }) => Math.floor(at / 1000))
  expect([...seconds.values()].map(({ length }) => length)).toEqual([20, 20, 10])
  expect((await operations.auditTrail()).items).toMatchObject([
    { ...by, action: 'replay', redriveId: id, count: 50 },
  ])
})

it('stops filling the outbox while nothing is published, and resumes without a gap or a repeat', async () => {
  const { operations, world, ids } = await arrange(2500)
  world.hasRelay = false
  const stalled = await operations.replay({ ...request, idleTimeoutMs: 200 })
  expect(stalled).toMatchObject({ queued: 2000, pending: 2000, isFinished: false })
  world.hasRelay = true
  expect(await operations.resumeReplay(stalled.id)).toMatchObject({ queued: 2500, isFinished: true })
  expect(world.published.map(({ id }) => id)).toEqual(ids)
})

it('queues nothing after its signal has aborted', async () => {
  const { operations } = await arrange(5)
  const stop = new AbortController()
  const options = {
    ratePerSecond: 20,
    signal: stop.signal,
    onProgress: () => {
      stop.abort()
    },
  }
  expect(await operations.replay({ ...request, ...options })).toMatchObject({ queued: 2, isFinished: false })
})

it('warns of deleted messages, of duplicates, and of a missing relay', async () => {
  const { operations, storage, world } = await arrange(3)
  const warnings = async (from: number) =>
    (await operations.planReplay({ from: new Date(from) })).warnings.join()
  expect(await warnings(0)).toMatch(/^Consumers without an inbox get duplicates.*No running instance/u)
  world.now += 10
  await storage.outbox.runRetention({ retentionMs: 1, dedupRetentionMs: 1000, limit: 2 })
  expect(await warnings(-1)).toMatch(/deleted 2 messages.*no record of published messages before 1970/u)
})

it('does not call the inbox empty if only the receiving group has messages', async () => {
  const { operations, storage } = await arrange(1)
  await storage.inbox.append([
    { id: uuidV7(), contractName: 'job', contractVersion: 1, body: Buffer.from('1') },
  ])
  const { warnings } = await operations.planReplay({ group: 'default' })
  expect(warnings.join()).toContain('other than default. The inbox has no record of their messages')
})

it.each<object>([
  { stream: 'orders' },
  { streams: 'orders' },
  { streams: undefined },
  { to: undefined },
  { from: undefined },
  { to: 'billing' },
  { streams: [] },
  { contracts: ['\0'] },
  { from: 'yesterday' },
  { from: new Date(2), before: new Date(1) },
  { ratePerSecond: 0 },
  { reason: ' ' },
])('rejects %o, and records nothing', async (wrong) => {
  const { operations } = await arrange(1)
  await expect(operations.replay({ ...request, ...wrong })).rejects.toMatchObject({
    code: 'ARGUMENT_INVALID',
  })
  expect((await operations.auditTrail()).items).toEqual([])
})

it('refuses a replay without a receiver, or to a name that only resembles a known one', async () => {
  const { operations } = await arrange(1)
  const replay = (more: object) =>
    operations.replay({ ...request, toAll: false, services: ['billing'], ...more })
  await expect(replay({})).rejects.toThrow('Who should get the replay?')
  for (const to of ['biling', 'billnig', 'billings', 'billong'])
    await expect(replay({ to })).rejects.toThrow(`${to} is not known, and resembles billing`)
  expect((await operations.auditTrail()).items).toEqual([])
  expect((await operations.planReplay({ to: 'search' })).warnings[0]).toContain('search cannot be checked')
  for (const more of [{ to: 'billing' }, { to: 'search' }, { to: 'billings', asTyped: true }])
    expect(await replay(more)).toMatchObject({ queued: 1 })
})
