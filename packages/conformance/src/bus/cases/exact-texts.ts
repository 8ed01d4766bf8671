import { deepStrictEqual } from 'node:assert/strict'
import type { SagaRecord } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { similarTexts } from '../../store/similar-texts.ts'
import { aMessage } from '../../store/support.ts'
import { aLease, allOf, having, type BusCase } from '../support.ts'
import { aTimer, unchanged } from './timer-support.ts'

const concern = 'exact texts'

/** Names and keys that a collation can treat as equal stay apart, so that none replaces another. */
export const busExactTextCases: readonly BusCase[] = [
  {
    concern,
    title: 'similar contracts have a subscription each',
    async run({ storage }) {
      const { subscriptions } = storage
      for (const contract of similarTexts) await subscriptions.add([{ contract, group: 'mail' }])
      const stored = (await subscriptions.list()).map(({ contract }) => contract)
      deepStrictEqual(stored.sort(), similarTexts.toSorted())
    },
  },
  {
    concern,
    title: 'a timer does not replace that of a similar key or tenant',
    async run({ storage }) {
      const { timers } = storage
      for (const text of similarTexts) {
        await timers.set(aTimer({ key: text }))
        await timers.set(aTimer({ message: aMessage({ tenantId: text }) }))
      }
      let fired = 0
      for (let count; (count = await timers.fire(unchanged)) > 0 && fired <= 2 * similarTexts.length;)
        fired += count
      deepStrictEqual(fired, 2 * similarTexts.length)
    },
  },
  {
    concern,
    title: 'steps with similar names are all recorded',
    async run({ storage }) {
      const { steps } = storage.inbox
      const lease = await aLease(storage.inbox)
      for (const [index, name] of similarTexts.entries())
        await steps.save(lease, { name, kind: 'step', position: index + 1, startedAt: 1, endedAt: 2 })
      deepStrictEqual((await steps.read(lease.id)).map(({ name }) => name).sort(), similarTexts.toSorted())
    },
  },
  {
    concern,
    needs: allOf('transaction'),
    title: 'similar keys and tenants have a saga instance each',
    async run(fixture) {
      const storage = having(fixture.storage, 'transaction')
      const { sagas } = storage.inbox
      const keys = similarTexts.flatMap((text) => [{ key: text }, { key: 'k', tenantId: text }])
      for (const key of keys) {
        const record: SagaRecord = {
          ...key,
          saga: 'checkout',
          id: uuidV7(),
          status: 'running',
          correlationId: 'c',
          version: 1,
          body: Buffer.from('{}'),
          progress: { timeouts: {}, pendingJobs: 0, steps: [] },
        }
        await storage.transaction(async (transaction) => {
          deepStrictEqual(await sagas.lock(record, transaction), undefined)
          await sagas.save(record, [], transaction)
        })
      }
    },
  },
]
