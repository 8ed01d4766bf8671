import { expect, it } from '@jest/globals'
import { runHistory } from '../../../support/model/run-history.ts'
import { memoryWorld } from '../../../support/model/worlds.ts'

it.each([0, 1])('an erased request has no effect when it is repeated or redriven (%i)', async (on) => {
  const job = { send: 'job', key: 'k1', once: 'idempotency' } as const
  const broken = await runHistory(
    {
      broker: 'none',
      services: [{ instances: 1, handlers: [{ contract: 'job', group: 'mail', kind: 'transactional' }] }],
      commands: [
        { on, request: [job, { ...job, fails: ['reject'] }, job] },
        { on, waitMs: 1000 },
        { on, act: 'erase' },
        { on, repeatRequests: true },
        { on, request: [job] },
      ],
    },
    memoryWorld(),
  )
  expect(broken).toEqual([])
})
