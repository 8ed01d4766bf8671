import { deepStrictEqual, ok } from 'node:assert/strict'
import type { InboxStore } from '@litebus/core'
import type { RateBucket } from '@litebus/core/adapter'
import { leaseAll, messages } from '../../store/support.ts'
import { hourMs, type BusCase } from '../support.ts'

const concern = 'rates'

/** No token arrives while a case runs. */
const rateLimit = { max: 1, perMs: 24 * hourMs, burst: 3 }

const set = (inbox: InboxStore, group: string, values: Partial<RateBucket>): Promise<RateBucket> =>
  inbox.rates.change(group, (bucket, now) => ({
    bucket: { ...bucket, countedAt: now, ...values },
    result: bucket,
  }))

/** The token buckets that steps and holds share with lease calls. */
export const rateCases: readonly BusCase[] = [
  {
    concern,
    title: 'a change and a lease use the same tokens, and a lease keeps the turns and the hold',
    async run({ storage: { inbox } }) {
      await inbox.append(messages(5))
      const times = { nextTurnAt: 4e12, heldUntil: 3e12 }
      deepStrictEqual((await set(inbox, 'default', { tokens: -1, ...times })).tokens, Infinity)
      await set(inbox, 'other', { tokens: 3 })
      deepStrictEqual(await leaseAll(inbox, { rateLimit }), [])
      await set(inbox, 'default', { tokens: 2.5 })
      deepStrictEqual((await leaseAll(inbox, { rateLimit })).length, 2)
      const { tokens, nextTurnAt, heldUntil } = await set(inbox, 'default', {})
      ok(tokens >= 0.5 && tokens < 0.6, `expected half a token, found ${String(tokens)}`)
      deepStrictEqual({ nextTurnAt, heldUntil }, times)
    },
  },
  {
    concern,
    title: 'the changes of several processes do not overwrite each other',
    async run(fixture) {
      const inboxes = [fixture.storage.inbox, (await fixture.another()).inbox]
      const takeOne = (inbox: InboxStore): Promise<number> =>
        inbox.rates.change('ai', (bucket) => {
          const tokens = Math.min(bucket.tokens, 6) - 1
          return { bucket: { ...bucket, tokens }, result: tokens }
        })
      const left = await Promise.all(inboxes.flatMap((inbox) => [inbox, inbox, inbox]).map(takeOne))
      deepStrictEqual(left.sort(), [0, 1, 2, 3, 4, 5])
    },
  },
]
