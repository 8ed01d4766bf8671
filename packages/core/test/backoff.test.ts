import { describe, expect, it } from '@jest/globals'
import { describeSeeds } from '../../../integration-tests/support/random/describe-seeds.ts'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import type { BackoffOptions } from '../src/index.ts'
import { backoffDelayMs, maxTimerMs, resolveReconnect } from '../src/adapter.ts'
import { clampTimerMs } from '../src/util/time/system-clock.ts'

const anyNumber = fc.oneof(
  fc.double(),
  fc.integer(),
  fc.constantFrom(0, Infinity, -Infinity, Number.NaN, 1e308),
)
const options = fc.record<BackoffOptions>({
  kind: fc.constantFrom('exponential', 'fixed'),
  initialDelayMs: anyNumber,
  multiplier: anyNumber,
  maxDelayMs: anyNumber,
  jitter: fc.constantFrom('full', 'equal', 'none'),
}) as fc.Arbitrary<BackoffOptions>

describe('backoffDelayMs', () => {
  describeSeeds((seed) => {
    it('is finite, not negative and short enough for a timer, whatever it is given', async () => {
      await fc.assert(
        fc.property(
          anyNumber,
          options,
          fc.double({ min: 0, max: 0.999_999, noNaN: true }),
          (attempt, given, random) => {
            const delay = backoffDelayMs(attempt, given, () => random)
            expect(delay >= 0 && delay <= maxTimerMs).toBe(true)
          },
        ),
        { numRuns: 1000, seed },
      )
    })
  })

  it.each([
    [1, 1000],
    [2, 2000],
    [3, 4000],
    [9, 256_000],
    [10, 300_000],
    [5000, 300_000],
  ])(
    'doubles from one second up to five minutes: attempt %i waits %i ms without jitter',
    (attempt, delay) => {
      expect(backoffDelayMs(attempt, { jitter: 'none' }, () => 0.5)).toBe(delay)
    },
  )

  it('spreads full jitter over [0, delay] and equal jitter over [delay / 2, delay]', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 20 }),
        fc.double({ min: 0, max: 0.999_999, noNaN: true }),
        (attempt, random) => {
          const whole = backoffDelayMs(attempt, { jitter: 'none' }, () => random)
          expect(backoffDelayMs(attempt, {}, () => random)).toBeCloseTo(random * whole, 5)
          expect(backoffDelayMs(attempt, { jitter: 'equal' }, () => random)).toBeCloseTo(
            whole / 2 + (random * whole) / 2,
            5,
          )
        },
      ),
    )
  })

  it('stays at the initial delay when fixed, and at 0 when that is 0', () => {
    expect(backoffDelayMs(50, { kind: 'fixed', initialDelayMs: 70, jitter: 'none' }, () => 0)).toBe(70)
    expect(backoffDelayMs(5000, { initialDelayMs: 0, jitter: 'none' }, () => 0)).toBe(0)
  })
})

describe('clampTimerMs', () => {
  it.each([
    [Number.NaN, 0],
    [-5, 0],
    [0, 0],
    [1.5, 1.5],
    [Infinity, maxTimerMs],
    [2 ** 31, maxTimerMs],
  ])('clamps %p to a delay of %p', (given, expected) => {
    expect(clampTimerMs(given)).toBe(expected)
  })
})

describe('a default yields to an explicit option', () => {
  const hour = 3_600_000

  it.each<[BackoffOptions, number[]]>([
    [{ kind: 'fixed', initialDelayMs: hour }, [1, 1, 1]],
    [{ kind: 'fixed', initialDelayMs: hour, jitter: 'full' }, [0.5, 0.5, 0.5]],
    [{ initialDelayMs: hour, jitter: 'none' }, [1, 2, 16]],
    [{ initialDelayMs: hour }, [1, 1.5, 8.5]],
    [{ initialDelayMs: hour, maxDelayMs: 3 * hour, jitter: 'none' }, [1, 2, 3]],
    [resolveReconnect({ initialDelayMs: hour, jitter: 'none' }), [1, 1, 1]],
    [resolveReconnect({ kind: 'fixed', initialDelayMs: hour }), [1, 1, 1]],
  ])('%j waits %j hours', (given, hours) => {
    expect([1, 2, 50].map((attempt) => backoffDelayMs(attempt, given, () => 0.5) / hour)).toEqual(hours)
  })
})
