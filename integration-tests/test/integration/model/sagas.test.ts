import { expect, it } from '@jest/globals'
import { runHistory } from '../../../support/model/run-history.ts'
import { memoryWorld } from '../../../support/model/worlds.ts'

it.each([3, 6, 9, 12, 15, 18])(
  'a saga keeps its rules through a rollback, and a crash after %i calls',
  async (crashAfterCalls) => {
    const broken = await runHistory(
      {
        broker: 'none',
        services: [{ instances: 1, saga: true, handlers: [] }],
        commands: [
          { on: 0, saga: ['throw', 'job', 'reject'] },
          { on: 0, crashAfterCalls },
          { on: 0, saga: ['open', 'set', 'open', 'job'] },
          { on: 0, waitMs: 60_000 },
          { on: 0, saga: ['linger', 'set'] },
          { on: 0, waitMs: 10_000 },
          { on: 0, deploy: { add: { contract: 'newJob', group: 'mail', kind: 'plain' } } },
          { on: 0, rollout: 'finish' },
          { on: 0, saga: ['open', 'set'] },
          { on: 0, rollout: 'rollBack' },
          { on: 0, saga: ['job', 'end', 'set'] },
          { on: 0, waitMs: 90_000 },
        ],
      },
      memoryWorld(),
    )
    expect(broken).toEqual([])
  },
)
