import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, it } from '@jest/globals'
import { PoolReserve } from '../src/transaction/pool-reserve.ts'

const never = 600_000

/** A pool for a bus with this many transactional `groups`. Each letter of `ask` is a handler of the group with that name. */
function arrange(size: number, groups: number, { patienceMs = never, concurrency = 8 } = {}) {
  const reserve = new PoolReserve()
  const stop = new AbortController()
  const counts = { handlers: groups * concurrency, steps: 8, groups: { handlers: groups, steps: 1 } }
  reserve.addWorkers({ ...counts, signal: stop.signal })
  const turns: { readonly worker: string; readonly end: () => void }[] = []
  const running = async () => nextTurn().then(() => turns.map(({ worker }) => worker).join(''))
  return {
    reserve,
    ask(workers: string) {
      for (const worker of workers.match(/./gu) ?? [])
        reserve.take({ size, patienceMs, worker, onLast: () => undefined }, stop.signal).then(
          (end) => turns.push({ worker, end }),
          () => undefined,
        )
      return running()
    },
    endFirst() {
      turns.shift()?.end()
      return running()
    },
    [Symbol.dispose]() {
      stop.abort()
    },
  }
}

it.each([
  [1, 1, 8, 'aa', 'a'],
  [2, 2, 8, 'ab', 'a'],
  [2, 2, 1, 'ab', 'ab'],
  [2, 1, 2, 'aa', 'a'],
  [3, 3, 1, 'abc', 'ab'],
  [5, 1, 5, 'aaaaa', 'aaaa'],
  [5, 2, 8, 'aaaaa', 'aaa'],
  [5, 2, 8, 'aaaaabb', 'aaab'],
  [5, 2, 8, 'baaaaa', 'baaa'],
  [5, 3, 8, 'baaaaac', 'baac'],
])(
  'a pool of %i for %i groups with the concurrency %i answers %s with %s',
  async (size, groups, concurrency, asked, running) => {
    using pool = arrange(size, groups, { concurrency })
    expect(await pool.ask(asked)).toBe(running)
  },
)

it('gives a free connection to the group that holds the fewest', async () => {
  using pool = arrange(5, 2)
  await pool.ask('aaaaabb')
  expect(await pool.endFirst()).toBe('aabb')
})

it('keeps a connection for a group of workflows once a step has used a transaction', async () => {
  using pool = arrange(5, 1)
  pool.reserve.noteStep()
  expect(await pool.ask('aaaaa')).toBe('aaa')
})

it('gives the last connection only to a group that has none, and is then exhausted until a turn ends', async () => {
  using pool = arrange(3, 3, { patienceMs: 0 })
  expect([await pool.ask('abab'), pool.reserve.isExhausted]).toEqual(['ab', false])
  expect([await pool.ask('c'), pool.reserve.isExhausted]).toEqual(['abc', true])
  using quiet = arrange(1, 1, { patienceMs: 0 })
  await quiet.ask('a')
  expect([await quiet.endFirst(), quiet.reserve.isExhausted]).toEqual(['', false])
})

it('counts the workers of each bus once, until they stop', () => {
  const reserve = new PoolReserve()
  const [first, second] = [new AbortController(), new AbortController()]
  expect(reserve.demand).toBe(0)
  const ofFirst = { handlers: 2, steps: 8, signal: first.signal }
  reserve.addWorkers(ofFirst)
  reserve.addWorkers(ofFirst)
  reserve.addWorkers({ handlers: 3, steps: 0, signal: second.signal })
  expect(reserve.demand).toBe(5)
  reserve.noteStep()
  expect(reserve.demand).toBe(13)
  first.abort()
  expect(reserve.demand).toBe(3)
})
