import { describe, expect, it } from '@jest/globals'
import { LaneWalk } from '../src/lease/lane-walk.ts'

/** A store that marks what it leases and is asked to mark. */
function arrange(rowsPerLease = 32) {
  const walk = new LaneWalk()
  const marked = new Set<string>()
  let nowMs = 0
  const lease = (...lanes: readonly string[]): void => {
    const asked = walk.toMark
    for (const lane of lanes) if (asked.includes(lane)) marked.add(lane)
    walk.learn(new Map(lanes.map((lane) => [lane, rowsPerLease])), { asked, nowMs })
  }
  const wait = (ms: number): void => {
    nowMs += ms
  }
  return { walk, marked, lease, wait }
}

const lanes = (count: number, prefix = 'lane'): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${String(index)}`)

describe('the lanes that a lease is asked to mark', () => {
  it('are those that had many rows, with their next lease', () => {
    const { walk, marked, lease } = arrange()
    expect(walk.toMark).toEqual([])
    lease('a', 'b')
    expect(walk.toMark).toEqual(['a', 'b'])
    lease('a')
    expect([...marked]).toEqual(['a'])
    expect(walk.toMark).toEqual(['b'])
    lease('a')
    expect(walk.toMark).toEqual(['b'])
  })

  it('exclude a lane with a few messages, which would slow down every walk', () => {
    const { marked, lease } = arrange(1)
    for (let turn = 0; turn < 10; turn++) lease('order', 'hot')
    expect([...marked]).toEqual([])
    for (let turn = 0; turn < 30; turn++) lease('hot')
    expect([...marked]).toEqual(['hot'])
  })

  it('include all of a thousand lanes leased in turn, in any batch size', () => {
    const { walk, marked, lease } = arrange()
    const all = lanes(1000)
    for (const portion of [13, 250, 13, 250, 13, 250]) {
      for (let from = 0; from < all.length; from += portion) lease(...all.slice(from, from + portion))
      // Empty walks say nothing about the lanes that are to be marked.
      for (let idle = 0; idle < 10; idle++) walk.cameAround()
    }
    expect(marked.size).toBe(1000)
  })

  it.each([200, 1000, 9000])('are not crowded out by %i lanes that were leased only once', (count) => {
    const { walk, marked, lease } = arrange()
    for (let from = 0; from < count; from += 200) lease(...lanes(200, `once-${String(from)}`))
    for (let turn = 0; turn < 200; turn++) {
      lease('hot', 'other')
      walk.cameAround()
    }
    expect([...marked].toSorted()).toEqual(['hot', 'other'])
  })

  it('are marked again after their lane rows were deleted', () => {
    const { walk, marked, lease, wait } = arrange()
    for (let turn = 0; turn < 2; turn++) lease('daily')
    expect([...marked]).toEqual(['daily'])
    expect(walk.toMark).toEqual([])
    wait(3_600_000)
    lease('daily')
    expect(walk.toMark).toEqual(['daily'])
  })

  it('are evicted with the least recently leased lanes', () => {
    const { walk, lease } = arrange()
    lease('old')
    for (let turn = 0; turn < 51; turn++) lease(...lanes(200, `later-${String(turn)}`))
    expect(walk.toMark).not.toContain('old')
  })
})
