import { expect, it } from '@jest/globals'
import { afterCharge, tokensOf, type TokenBucket } from '../src/store-kit/stores/limit-counters.ts'

const hourMs = 3_600_000
const hourly = (max: number) => ({ max, perMs: hourMs, burst: max })
const common = { rateLimit: hourly(10), isProvisional: true }
const later = (bucket: TokenBucket, ms: number) => ({ ...bucket, chargedAgoMs: bucket.chargedAgoMs + ms })

/** Spends each token that the common limits allow, in steps of six minutes. */
function outage(start: TokenBucket, hours: number) {
  let [bucket, spent] = [start, 0]
  for (let step = 0; step <= 10 * hours; step++) {
    if (step > 0) bucket = later(bucket, hourMs / 10)
    for (; tokensOf(bucket, common.rateLimit) >= 1; spent++) bucket = afterCharge(bucket, common, 1) ?? bucket
  }
  return { bucket, spent }
}

it('gives a plan its own refill for the time in which it was unknown, less what was spent', () => {
  const { bucket, spent } = outage({ tokens: 50, chargedAgoMs: 0 }, 0.5)
  expect(spent).toBe(10 + 5)
  expect(tokensOf(bucket, hourly(200))).toBe(50 + 100 - 15)
  expect(tokensOf(later(bucket, hourMs), hourly(200))).toBe(200)
})

it.each([0, 4, Infinity])(
  'leaves no debt after days without a plan, if it is the common one and had %d tokens',
  (tokens) => {
    const { bucket, spent } = outage({ tokens, chargedAgoMs: 0 }, 72)
    expect(spent).toBe(Math.min(tokens, 10) + 720)
    expect(tokensOf(later(bucket, hourMs / 2), hourly(10))).toBe(5)
  },
)
