import { describe, expect, it } from '@jest/globals'
import { createDemand } from '../src/lease/demand.ts'

describe('the demand for another batch', () => {
  it.each([
    ['nothing is held', [0, 0, 0], true],
    ['one row per worker is queued', [8, 8, 0], true],
    ['more rows are queued than slow handlers can start soon', [9, 8, 0], false],
    ['just under three finished batches are unsettled', [0, 0, 299], true],
    ['three finished batches are unsettled', [0, 0, 300], false],
  ] as const)(
    'depends on the buffered and unsettled rows: %s',
    (_name, [startable, running, settling], expected) => {
      const demand = createDemand({ concurrency: 8, batchSize: 100, maxPerKey: 100 })
      expect(demand.hasRoom(startable, running, settling)).toBe(expected)
    },
  )

  it('keeps as many rows as there are workers running, and one batch waiting', () => {
    const demand = createDemand({ concurrency: 1000, batchSize: 100, maxPerKey: 100 })
    expect(demand.hasRoom(0, 1000, 0)).toBe(true)
    expect(demand.hasRoom(1, 1000, 0)).toBe(false)
  })

  it('prefetches as many rows as fast handlers finish during a lease call, at most a batch', () => {
    const demand = createDemand({ concurrency: 8, batchSize: 100, maxPerKey: 100 })
    demand.observe(100, 40)
    expect([demand.hasRoom(50, 8, 0), demand.hasRoom(51, 8, 0)]).toEqual([true, false])
    for (let pass = 0; pass < 20; pass += 1) demand.observe(100, 1)
    expect([demand.hasRoom(100, 8, 0), demand.hasRoom(101, 8, 0)]).toEqual([true, false])
  })

  it('leases one row per slot at first, and more while batches are consumed quickly', () => {
    const demand = createDemand({ concurrency: 8, batchSize: 100, maxPerKey: 100 })
    const limits = (everyMs: number, more: boolean): number[] =>
      Array.from({ length: 6 }, () => {
        const limit = demand.limit((nowMs += everyMs))
        demand.leased(more ? limit / 2 : 1, more)
        return limit
      })
    let nowMs = 0
    expect(limits(10, true)).toEqual([8, 16, 32, 64, 100, 100])
    // A batch that was not full says nothing about handler speed.
    limits(10, false)
    expect(limits(5000, false)).toEqual([100, 100, 100, 100, 100, 100])
    limits(10, true)
    expect(limits(5000, true)).toEqual([20, 8, 8, 8, 8, 8])
    // A failed lease call, and one that scanned only some of many keys and found few rows.
    demand.limit((nowMs += 10))
    expect(demand.limit((nowMs += 10))).toBe(16)
    demand.leased(1, true)
    expect([demand.limit((nowMs += 10)), demand.limit((nowMs += 10))]).toEqual([16, 16])
  })

  it('leases fewer rows per key as more rows wait behind their key, down to one', () => {
    const demand = createDemand({ concurrency: 8, batchSize: 100, maxPerKey: 20 })
    expect([0, 100, 160, 200, 1000].map((behind) => demand.mostPerKey(behind))).toEqual([20, 20, 10, 1, 1])
  })
})
