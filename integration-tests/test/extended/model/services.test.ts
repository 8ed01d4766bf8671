import { expect, it } from '@jest/globals'
import { testHistories } from '../../../support/model/generated-histories.ts'
import { cooldowns } from '../../../support/model/scenarios/claims.ts'
import { describeMemory, describePostgres, timeoutMs } from '../../../support/model/suites.ts'

describeMemory(testHistories)
describePostgres('partitions', ['a', 'b'], (store) => {
  testHistories(store)
  it(
    'cooldowns among partitions lose and reorder nothing',
    async () => {
      const { broken, judged } = await store.run(cooldowns.history)
      expect({ broken, judged }).toEqual({ broken: [], judged: expect.arrayContaining(['effects', 'order']) })
    },
    timeoutMs,
  )
  it(
    'the outage of one partition stops no other, and reorders nothing',
    async () => {
      const handlers = [{ contract: 'placed', group: 'mail', kind: 'transactional' }] as const
      const { broken, judged } = await store.run({
        broker: 'queues',
        services: [2, 1].map((instances) => ({ instances, handlers })),
        commands: [2000, 25_000].map((partitionOutageMs) => ({ on: 0, partitionOutageMs })),
      })
      expect({ broken, judged }).toEqual({ broken: [], judged: expect.arrayContaining(['effects', 'order']) })
    },
    timeoutMs,
  )
})
