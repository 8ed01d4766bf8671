import { expect, it } from '@jest/globals'
import type { LeaseBatch, LeasedEnvelope } from '@litebus/core/adapter'
import { pollDelay } from '../src/lease/loop.ts'

const found = { envelopes: [{} as LeasedEnvelope], keysAreCaughtUp: true }
const holding = { holdsMessages: true }
const shared = { pollingShare: () => 30 }

it.each<[string, Partial<LeaseBatch>, object, number[] | undefined]>([
  ['an empty poll', {}, {}, [0, 1000]],
  ['an empty poll while messages are held', {}, holding, [12, 1000]],
  ['a very slow one', {}, { ...holding, tookMs: 900 }, [1000, 1000]],
  ['one that knows a due time', { nextDueInMs: 50 }, holding, [12, 38]],
  ['one at a limit', { limitedBy: 'rateLimit', nextDueInMs: 50 }, holding, [0, 50]],
  ['a full batch', { ...found, more: true }, shared, undefined],
  ['twenty empty polls that report more', { more: true }, { emptyPolls: 20 }, [0, 10]],
  ['a small batch', found, holding, [0, 1000]],
  ['a small batch beside busy partitions', found, shared, [30, 1000]],
  ['the same while a key has a backlog', { ...found, keysAreCaughtUp: false }, shared, [0, 1000]],
])('the cooldown and the wait after %s', (_, batch, state, expected) => {
  const poll = { tookMs: 4, emptyPolls: 0, holdsMessages: false, pollMs: 1000, ...state }
  const delay = pollDelay({ ...poll, batch: { envelopes: [], parked: 0, more: false, ...batch } })
  expect(delay && [delay.cooldownMs, delay.waitMs]).toEqual(expected)
})
