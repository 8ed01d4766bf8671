import { expect, it } from '@jest/globals'
import { runHistory } from '../../../support/model/run-history.ts'
import { memoryWorld } from '../../../support/model/worlds.ts'

it.each(['plain', 'transactional', 'sharedCommit'] as const)(
  'the jobs of a %s handler keep their rules through redrives and a move',
  async (kind) => {
    const broken = await runHistory(
      {
        broker: 'none',
        services: [{ instances: 2, jobs: true, handlers: [{ contract: 'job', group: 'mail', kind }] }],
        commands: [
          {
            on: 0,
            request: [
              { send: 'job', key: 'k1', fails: ['reject', 'reject'] },
              { send: 'job', key: 'k1' },
              { send: 'job', key: 'k1' },
            ],
          },
          { on: 0, waitMs: 1000 },
          { on: 0, job: 'wait' },
          { on: 1, job: 'cancel' },
          { on: 0, deploy: { move: 0, to: 'audit' } },
          { on: 2, job: 'wait' },
        ],
      },
      memoryWorld(),
    )
    expect(broken).toEqual([])
  },
)
