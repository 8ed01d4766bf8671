import { describe, expect, it } from '@jest/globals'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import type { DecodedLease } from '../src/lease/decode-leased.ts'
import { ScanState } from '../src/lease/scan-state.ts'

/** A lease of 100 rows up to a sequence, with the database clock at the same value and no other writers. */
function leased(sequence: number): DecodedLease {
  return {
    envelopes: Array.from({ length: 100 }, () => ({}) as LeasedEnvelope),
    server: 'one',
    snapshot: { xmax: sequence, open: [] },
    unreadable: [],
    header: {
      generation: 1,
      sequence,
      now: sequence,
      front: sequence,
      unscopedFront: null,
      nextDue: null,
      parked: 0,
      tenant: null,
      suspects: null,
      xid: sequence,
      firstWakeUp: null,
      more: true,
      isFull: true,
      bytesLeft: 1,
      hasPriorities: false,
      hasWaiting: false,
      visits: null,
    },
  }
}

/** A state whose scan positions are far advanced. */
function afterScans(): ScanState {
  const state = new ScanState()
  for (let sequence = 100; sequence <= 1000; sequence += 100) state.learn(state.begin(), leased(sequence))
  expect(state.begin().line.start).toBeGreaterThan(500)
  return state
}

describe('the range that scans have passed', () => {
  it.each([
    { name: 'a sequence that has gone back, as after a failover', header: { sequence: 900, now: 2000 } },
    { name: 'a clock that was set back', header: { sequence: 2000, now: 900 } },
  ])('is rescanned after $name', ({ header }) => {
    const state = afterScans()
    const lease = leased(2000)
    state.learn(state.begin(), { ...lease, header: { ...lease.header, ...header } })
    const { line, unscoped } = state.begin()
    expect([line.start, unscoped.start]).toEqual([0, 0])
  })

  it('is rescanned on another server, whose clock and sequence may be ahead', () => {
    const state = afterScans()
    state.learn(state.begin(), { ...leased(2000), server: 'another' })
    expect([state.begin().line.start, state.passed.low.begin().start]).toEqual([0, 0])
  })

  it('is not restored by a scan that began before the reset', () => {
    const state = afterScans()
    const before = state.begin()
    state.learn(state.begin(), leased(10))
    state.learn(before, leased(1100))
    state.learn(state.begin(), leased(20))
    expect(state.begin().line.start).toBe(0)
  })

  it('is kept when concurrent scans return out of order', () => {
    const state = afterScans()
    const [first, second] = [state.begin(), state.begin()]
    state.learn(second, leased(1200))
    state.learn(first, leased(1100))
    expect(state.begin().line.start).toBeGreaterThan(500)
  })

  it('follows what others lease while one transaction stays open', () => {
    const state = new ScanState()
    for (let sequence = 1000; sequence <= 100_000; sequence += 1000) {
      const lease = leased(sequence)
      state.learn(state.begin(), { ...lease, envelopes: [], snapshot: { xmax: sequence, open: [5] } })
    }
    expect(state.begin().line.start).toBeGreaterThan(75_000)
  })
})
