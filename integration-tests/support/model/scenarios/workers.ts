import type { Command, Errand } from '../history.ts'
import {
  job,
  jobThat,
  keyed,
  mail,
  on,
  request,
  scenario,
  trigger,
  variantsOfFirst,
  wait,
} from './scenario.ts'

const errand = (errand: Errand): Command => ({ on, errand })
const idle = (idleMs: number): Command => ({ on, idleMs })
const runOnce = { on, invoke: 'runOnce', timeoutMs: 30_000 } as const
const briefly = { ...runOnce, timeoutMs: 8000 }

export const workers = [
  scenario(
    'an outage keeps to a written backoff and maxAttempts through a restart',
    ['outageDelays', 'strictAttempts'],
    { errands: true },
    [errand('lenient'), errand('strict'), wait(8000), { on, restart: true }],
  ),
  ...variantsOfFirst(
    (['runOnce', 'drain'] as const).map((invoke) =>
      scenario(
        `${invoke} does the due work and the housekeeping, and leaves a long backoff alone`,
        ['dueWork', 'housekeeping', 'explicitDelays'],
        { ...mail('transactional'), errands: true, jobs: true },
        [
          {
            on,
            shortLived: [
              request(
                jobThat({ schedule: 'k1', afterMs: 0 }, trigger),
                { ...keyed, fails: ['reject'] },
                keyed,
              ),
              request({ schedule: 'k2', afterMs: 60_000 }),
              errand('quick'),
              errand('patient'),
              { ...runOnce, invoke },
              idle(310_000),
              { ...runOnce, invoke },
              idle(90_000),
            ],
          },
        ],
      ),
    ),
  ),
  scenario(
    'a warm function reports a job that never fits, and rests between its runs',
    ['overruns', 'leftovers', 'idleFunctions'],
    { errands: true },
    [{ on, shortLived: [errand('endless'), errand('stuck'), briefly, request(job), wait(5000), briefly] }],
  ),
  scenario(
    'days later, a script keeps the outbox, and runs give up a message without a handler',
    ['scripts', 'orphans'],
    {},
    [
      request({ send: 'placed' }),
      wait(3000),
      {
        on,
        shortLived: [
          { on, daysLater: 'script' },
          { on, daysLater: 'orphan' },
        ],
      },
    ],
    { broker: 'log' },
  ),
]
