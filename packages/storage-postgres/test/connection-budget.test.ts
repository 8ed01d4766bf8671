import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import pg from 'pg'
import { ConnectionBudget, requestsGroup } from '../src/pool/connection-budget.ts'
import { PoolGate } from '../src/pool/pool-gate.ts'

/** A budget of four slots by default, with work that holds its slot until it is ended. */
function arrange(max = 5) {
  const clock = manualClock()
  const budget = ConnectionBudget.of(
    Object.defineProperty(new pg.Pool({ max }), 'waitingCount', { value: 1 }),
  )
  const patience = { clock, limitMs: 1000 }
  const used = { now: 0, most: 0 }
  const within = async (group: string, work: (recalled?: AbortSignal) => Promise<unknown>) => {
    const slot = await budget.forTransaction(group, patience)
    if (slot === undefined) throw new Error('no slot')
    used.most = Math.max(used.most, (used.now += 1))
    await slot.run(() => work(slot.recalled))
    used.now -= 1
    slot.release()
  }
  const started: { readonly group: string; readonly end: () => void }[] = []
  const request = async (group: string, count: number): Promise<string> => {
    for (let index = 0; index < count; index += 1)
      void within(group, () => new Promise<void>((end) => started.push({ group, end })))
    await clock.advance(1)
    return started.map((work) => work.group).join('')
  }
  return { budget, clock, patience, started, request, used, within }
}

it('keeps a slot for an idle group', async () => {
  const { budget, request } = arrange()
  budget.expectGroup('b')
  expect(await request('a', 9)).toBe('aaa')
  expect(await request('b', 9)).toBe('aaab')
})

it('gives a single group all slots, and freed ones to the group with the fewest', async () => {
  const { started, request } = arrange()
  expect(await request('a', 9)).toBe('aaaa')
  await request('b', 9)
  for (const { end } of started.slice(0, 3)) end()
  expect(await request('b', 0)).toBe('aaaabba')
})

it.each([1, 2, 3])('serves inner transactions of depth %i, and then keeps slots for them', async (depth) => {
  const { used, within } = arrange()
  const nest = (left: number): Promise<void> =>
    within('a', () => (left === 0 ? Promise.resolve() : nest(left - 1)))
  const burst = (levels: number) => Promise.all(Array.from({ length: 20 }, () => nest(levels)))
  for (let levels = 1; levels <= depth; levels++) await burst(levels)
  used.most = 0
  await burst(depth)
  expect(used).toEqual({ now: 0, most: 4 })
})

it("recalls the store's connection from an inner transaction that keeps it", async () => {
  const { clock, request, within } = arrange()
  await request('a', 3)
  let signal: AbortSignal | undefined
  void within('a', () => within('a', (recalled) => new Promise(() => (signal = recalled))))
  await clock.advance(1999)
  expect(signal?.aborted).toBe(false)
  await clock.advance(2)
  expect(String(signal?.reason)).toContain('raise max of the pool')
})

it('lets a quarter of the slots wait for locks, and none beyond the budget', async () => {
  const { budget, patience, request } = arrange()
  const tryWait = () => budget.forLockWait({ ...patience, limitMs: 0 })
  const first = await tryWait()
  expect(await tryWait()).toBeUndefined()
  expect(await request('a', 9)).toBe('aaa')
  first?.release()
  expect(await request('a', 0)).toBe('aaaa')
  expect(await tryWait()).toBeUndefined()
})

it.each([2, 3])(
  "with a max of %i, requests borrow the store's connection rather than time out",
  async (max) => {
    const { clock, request, used, within } = arrange(max)
    for (const group of ['a', 'b'].slice(0, max - 1)) await request(group, 1)
    const serve = () => within(requestsGroup, () => Promise.resolve())
    const served = Promise.all([serve(), serve(), serve()])
    await clock.advance(800)
    expect(used.most).toBe(max - 1)
    await Promise.all([served, clock.advance(1000)])
    // Later ones do not wait.
    await serve()
    expect(used.most).toBe(max)
  },
)

it.each([
  ['a full server', 700, 8, 2],
  ['a full server', 2500, 1, 2],
  ['a server with room', 700, 6, Infinity],
])('on %s, a burst of requests of %i ms gets %i slots', async (_, takesMs, served, limit) => {
  const clock = manualClock()
  const pool = new pg.Pool({ max: 5 })
  PoolGate.of(pool).limit = limit
  const slots = Array.from({ length: 20 }, async () => {
    const slot = await ConnectionBudget.of(pool).forTransaction(requestsGroup, { clock, limitMs: 1000 })
    clock.schedule(takesMs, () => slot?.release())
    return slot ?? []
  })
  for (let step = 0; step < 60; step++) await clock.advance(100)
  expect((await Promise.all(slots)).flat()).toHaveLength(served)
})

it('lets requests wait again once the handlers that starved them have ended', async () => {
  const { clock, request, started, within } = arrange(2)
  await request('a', 1)
  await Promise.all([within(requestsGroup, () => Promise.resolve()), clock.advance(950)])
  started[0]?.end()
  await clock.advance(1)
  await request('a', 1)
  expect(await request(requestsGroup, 1)).toBe('aa')
})
