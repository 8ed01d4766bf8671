import { expect, it } from '@jest/globals'
import { cipherOf } from '@litebus/processing/internal'
import { keyIdsOf } from '@litebus/core/internal'
import { partitionFixture, placed, storeOf, task } from './partition-fixture.ts'

const outage = { duringOutage: 'keepInHome' } as const
const group = 'litebus-unplaced'
const keysWithout = (revoked: ReadonlySet<string>) => ({
  keys: (id: string) => Promise.resolve(revoked.has(id) ? undefined : Buffer.alloc(32, id)),
  currentKey: (tenantId = 'shared') => tenantId,
  identityKey: 'identity',
})

async function arrange(options: object = {}) {
  const f = partitionFixture()
  const bus = await f.start({ outage, ...options })
  const peer = await f.startPeer({ handlers: [], publishes: [placed] })
  const rowsIn = async (partition: string) =>
    (await storeOf(bus, partition).inbox.query({ limit: 1000 })).records.map(({ message }) => message)
  return { ...f, bus, peer, rowsIn }
}

it('forwards oldest first, whatever the keys and instances, and keeps no copy', async () => {
  await using f = await arrange()
  await f.start({ outage })
  const restore = f.interrupt('b', 'refuses')
  const numbers = Array.from({ length: 90 }, (_, n) => n)
  for (const n of numbers) {
    if (n === 70) restore()
    await f.peer.publish(placed, n, { tenantId: 'b1', ...(n % 3 === 0 && { orderingKey: String(n % 4) }) })
    await f.clock.advance(370)
  }
  await f.clock.advance(5000)
  expect((await f.rowsIn('b')).map(({ body }) => Number(Buffer.from(body)))).toEqual(numbers)
  expect(await f.rowsIn('a')).toEqual([])
})

it('forwards a backlog of several rounds in order', async () => {
  await using f = await arrange({ worker: { concurrency: 1 } })
  const restore = f.interrupt('b', 'refuses')
  const entries = Array.from({ length: 1200 }, (_, message) => ({ message }))
  await f.peer.publishBatch(placed, entries, { tenantId: 'b1', orderingKey: 'k' })
  await f.clock.advance(30_000)
  restore()
  await f.clock.advance(30_000)
  expect(f.handled).toEqual(entries.map(({ message }) => `b b1 ${String(message)}`))
})

it('keeps a payload encrypted, and forwards it without its key', async () => {
  const revoked = new Set(['b2'])
  await using f = await arrange({ encryption: keysWithout(revoked) })
  const restore = f.interrupt('b', 'refuses')
  await f.peer.publish(placed, 7, { tenantId: 'b2' })
  await f.clock.advance(20_000)
  expect((await f.rowsIn('a')).map(keyIdsOf)).toEqual([['b2']])
  restore()
  await f.bus.schedule(task, 0, { key: 'timeout', afterMs: 1000, tenantId: 'b1' })
  await f.clock.advance(30_000)
  expect([f.handled, await f.rowsIn('a')]).toEqual([['b b1 0'], []])
  revoked.clear()
  await f.clock.advance(120_000)
  expect(f.handled).toEqual(['b b1 0', 'b b2 7'])
})

it('forwards what an earlier release has kept, where a missing key delays only its tenant', async () => {
  const revoked = new Set(['b2'])
  await using f = await arrange({ encryption: keysWithout(revoked) })
  const restore = f.interrupt('b', 'refuses')
  for (const tenantId of ['b1', 'b2']) {
    const body = Buffer.from('{"contract":{"name":"placed","version":1},"body":"MQ==","identity":{}}')
    const row = {
      id: crypto.randomUUID(),
      contractName: 'litebus.unplaced',
      contractVersion: 1,
      body,
      group,
      tenantId,
      orderingKey: 'k',
    }
    await storeOf(f.bus, 'a').inbox.append([
      await cipherOf(keysWithout(new Set())).encryptMessage(row, 'full'),
    ])
    await f.peer.publish(placed, 2, { tenantId, orderingKey: 'k' })
  }
  await f.clock.advance(20_000)
  restore()
  await f.bus.schedule(task, 0, { key: 'timeout', afterMs: 1000, tenantId: 'b1' })
  await f.clock.advance(30_000)
  expect(f.handled.splice(0)).toEqual(['b b1 1', 'b b1 2', 'b b1 0'])
  revoked.clear()
  await f.clock.advance(120_000)
  expect([f.handled, await f.rowsIn('a')]).toEqual([['b b2 1', 'b b2 2'], []])
})
