import { deepStrictEqual } from 'node:assert/strict'
import { aMessage, deadLettered, leaseAll, only, type StoreCase } from '../support.ts'

const delayed = { visibility: { afterMs: 1 } }

/** Cases for the age of the oldest due message while a dead letter blocks a key. */
export const blockedAgeCases: readonly StoreCase[] = (
  [
    ['no age for the messages of a blocked key', undefined],
    ['the age of a ready message beside a blocked key', {}],
    ['the age of a once delayed message beside a blocked key', delayed],
  ] as const
).map(([title, other]) => ({
  concern: 'administration',
  title: `reports ${title}`,
  needs: { capability: 'unblockedAge', met: ({ unblockedAge }) => unblockedAge === true },
  async run(fixture) {
    const { inbox } = fixture
    const key = { orderingKey: 'blocked' }
    await inbox.append([aMessage(key)])
    await inbox.settle([deadLettered(only(await leaseAll(inbox)))])
    await inbox.append([aMessage(key), aMessage({ ...key, ...delayed })])
    if (other !== undefined) await inbox.append([aMessage({ ...other, orderingKey: 'free' })])
    await fixture.pass(25)
    for (const includeBlocked of [false, true]) {
      const counts = await inbox.statusCounts({ includeBlocked })
      const statistics = (await inbox.queueStatistics({ includeBlocked })) ?? counts
      for (const { oldestDueAgeMs } of [counts, statistics])
        deepStrictEqual(oldestDueAgeMs !== undefined, includeBlocked || other !== undefined)
    }
  },
}))
