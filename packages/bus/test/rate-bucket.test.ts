import { expect, it } from '@jest/globals'
import type { RateBucket } from '@litebus/core/adapter'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { hold, take } from '../src/features/rates/bucket.ts'

const rates = fc.record({
  max: fc.integer({ min: 1, max: 10 }),
  perMs: fc.constant(1000),
  burst: fc.integer({ min: 1, max: 3 }),
})
const calls = fc.array(
  fc.record({
    afterMs: fc.integer({ min: 0, max: 300 }),
    cost: fc.integer({ min: 1, max: 3 }),
    standing: fc.constantFrom(...(['new', 'hasTurn', 'hasLingered'] as const)),
    holdMs: fc.oneof(
      { weight: 20, arbitrary: fc.constant(0) },
      { weight: 1, arbitrary: fc.integer({ min: 1, max: 3000 }) },
    ),
  }),
  { minLength: 30, maxLength: 100 },
)

it('a bucket starts at most max + burst attempts in a period, and none during a hold', async () => {
  await fc.assert(
    fc.property(rates, calls, (rate, all) => {
      let bucket: RateBucket = { tokens: rate.burst, countedAt: 0, nextTurnAt: 0, heldUntil: 0 }
      let [now, heldUntil] = [0, 0]
      const starts: number[] = []
      for (const { afterMs, holdMs, ...claim } of all) {
        now += afterMs
        const answer = (holdMs > 0 ? hold(rate, holdMs) : take(rate, claim))(bucket, now)
        bucket = answer.bucket
        heldUntil = Math.max(heldUntil, now + holdMs)
        if (holdMs > 0 || answer.result !== undefined) continue
        expect(heldUntil).toBe(now)
        starts.push(now)
        expect(starts.filter((at) => at > now - rate.perMs).length).toBeLessThanOrEqual(rate.max + rate.burst)
      }
    }),
  )
})
