import { deepStrictEqual } from 'node:assert/strict'
import type { RetentionProgress } from '@litebus/core/adapter'
import { aMessage, leaseAll, succeeded } from '../../store/support.ts'
import { hourMs, type BusCase } from '../support.ts'

const concern = 'group retention'

/** Each handler group can have its own retention. */
export const groupRetentionCases: readonly BusCase[] = [
  {
    concern,
    title: 'deletes by group, and reads the messages of other groups only once',
    async run({ storage }) {
      const inbox = storage.inbox
      for (const group of ['audit', 'audit', 'audit', 'default', 'mail']) {
        await inbox.append([aMessage({ group })])
        await inbox.settle(succeeded(await leaseAll(inbox, { group })))
      }
      const retain = async (isExcluded: boolean, dedupRetentionMs: number): Promise<string[]> => {
        const request = { retentionMs: 0, dedupRetentionMs, limit: 2 }
        let progress: RetentionProgress | undefined
        for (let run = 0; run < 6; run += 1)
          progress = await inbox.runGroupRetention(request, {
            groups: ['audit'],
            isExcluded,
            after: progress?.next,
          })
        deepStrictEqual(progress?.examined, 0)
        return (await inbox.query({})).records.map(
          ({ message, payload }) => `${String(message.group)} ${payload}`,
        )
      }
      deepStrictEqual(await retain(true, 0), Array(3).fill('audit stored'))
      deepStrictEqual(await retain(false, hourMs), Array(3).fill('audit deleted'))
      deepStrictEqual(await retain(true, 0), Array(3).fill('audit deleted'))
      deepStrictEqual(await retain(false, 0), [])
    },
  },
]
