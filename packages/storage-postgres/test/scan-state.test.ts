import { describe, expect, it } from '@jest/globals'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import type { DecodedLease } from '../src/lease/decode-leased.ts'
import { ScanState } from '../src/lease/scan-state.ts'

/** A lease of 100 rows up to a sequence, with the database clock at the same value and no other writers. */
function leased(sequence: number): DecodedLease {
  return {
    envelopes: Array.from({ length: 100 }, () => ({}) as LeasedEnvelope),
    dueCount: 0,
    dueMax: 0,
    readyMax: sequence,
    server: 'one',
    unreadable: [],
    header: {
      generation: 1,
      sequence,
      now: sequence,
      xid: String(sequence),
      xmin: String(sequence),
      full: true,
    },
  }
}

/** A state whose scan positions are far advanced. */
function afterScans(): ScanState {
  const state = new ScanState()
  for (let sequence = 100; sequence <= 1000; sequence += 100) state.learn(state.begin(100), leased(sequence))
  expect(state.begin(100).ready.start).toBeGreaterThan(500)
  return state
}

describe('the range that scans have passed', () => {
  it.each([
    { name: 'a sequence that has gone back, as after a failover', header: { sequence: 900, now: 2000 } },
    { name: 'a clock that was set back', header: { sequence: 2000, now: 900 } },
  ])('is rescanned after $name', ({ header }) => {
    const state = afterScans()
    const lease = leased(2000)
    state.learn(state.begin(100), { ...lease, header: { ...lease.header, ...header } })
    const { ready, due } = state.begin(100)
    expect([ready.start, due.start]).toEqual([0, 0])
  })

  it('is rescanned on another server, whose clock and sequence may be ahead', () => {
    const state = afterScans()
    state.learn(state.begin(100), { ...leased(2000), server: 'another' })
    expect([state.begin(100).ready.start, state.passed.low.value]).toEqual([0, 0])
  })

  it('is not restored by a scan that began before the reset', () => {
    const state = afterScans()
    const before = state.begin(100)
    state.learn(state.begin(100), leased(10))
    state.learn(before, leased(1100))
    state.learn(state.begin(100), leased(20))
    expect(state.begin(100).ready.start).toBe(0)
  })

  it('is kept when concurrent scans return out of order', () => {
    const state = afterScans()
    const [first, second] = [state.begin(100), state.begin(100)]
    state.learn(second, leased(1200))
    state.learn(first, leased(1100))
    expect(state.begin(100).ready.start).toBeGreaterThan(500)
  })

  it('ends before the first due row that was left, since the search for suspects stopped there', () => {
    const state = afterScans()
    const lease = leased(1100)
    const header = { ...lease.header, dueTo: 700 }
    for (const sequence of [1100, 1200, 1300]) {
      state.learn(state.begin(100), {
        ...leased(sequence),
        header: { ...header, xid: String(sequence), xmin: String(sequence) },
      })
    }
    expect(state.begin(100).due.start).toBeLessThanOrEqual(1000)
    expect(state.passed.due.reached).toBeLessThanOrEqual(1000)
  })
})
