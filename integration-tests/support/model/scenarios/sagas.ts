import { on, scenario, variantsOfFirst, wait } from './scenario.ts'

export const sagas = [
  scenario('concurrent steps of a saga lose no update', ['sagas'], { saga: true, instances: 2 }, [
    { on, saga: ['open'] },
    wait(1000),
    { on, saga: ['race', 'race', 'job', 'race', 'set'] },
    { on: 1, saga: ['race', 'race', 'open', 'race'] },
  ]),
  ...variantsOfFirst(
    [9, 3, 6, 12, 15, 18].map((crashAfterCalls) =>
      scenario(
        `a saga keeps its rules through a rollback, and a crash after ${String(crashAfterCalls)} calls`,
        ['sagas'],
        { saga: true },
        [
          { on, saga: ['throw', 'job', 'reject'] },
          { on, crashAfterCalls },
          { on, saga: ['open', 'set', 'open', 'job'] },
          wait(60_000),
          { on, saga: ['linger', 'set'] },
          wait(10_000),
          { on, deploy: { add: { contract: 'newJob', group: 'mail', kind: 'plain' } } },
          { on, rollout: 'finish' },
          { on, saga: ['open', 'set'] },
          { on, rollout: 'rollBack' },
          { on, saga: ['job', 'end', 'set'] },
          wait(90_000),
        ],
      ),
    ),
  ),
]
