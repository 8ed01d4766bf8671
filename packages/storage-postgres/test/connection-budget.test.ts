import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import pg from 'pg'
import { ConnectionBudget } from '../src/database/connection-budget.ts'

/** A budget of four slots, with work that holds its slot until it is ended. */
function arrange() {
  const clock = manualClock()
  const budget = ConnectionBudget.of(
    Object.defineProperty(new pg.Pool({ max: 5 }), 'waitingCount', { value: 1 }),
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
