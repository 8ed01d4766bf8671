import { triggerKeys } from '../history.ts'
import { hold, job, mail, on, request, scenario, transaction, wait } from './scenario.ts'

const plain = (contract: 'timer' | 'tick') => ({
  handlers: [{ contract, group: 'mail', kind: 'plain' }] as const,
})
const each = triggerKeys.map((schedule) => ({ schedule, afterMs: 0 }))
const delayed = each.map((one) => ({ ...one, afterMs: 20_000 }))
const uniqueKeys = ['unique', 'uniqueSend']
const soon = uniqueKeys.map((schedule) => ({ schedule, afterMs: 6000 }))

export const triggers = [
  scenario(
    'an open transaction with triggers holds up neither their callers nor their jobs',
    ['bursts', 'triggers'],
    { instances: 2 },
    [
      {
        on,
        block: [transaction(...each, hold)],
        meanwhile: [...triggerKeys.map((burst, on) => ({ on, burst, copies: 20 })), wait(30_000)],
      },
    ],
  ),
  scenario('a job that resumes gets a run for each of its triggers', ['triggers'], mail('plain'), [
    request({ ...job, fails: ['retry'], parts: [[transaction(...each)], [transaction(...each)]] }),
  ]),
  scenario('a trigger that follows an uncommitted cancel runs', ['triggers'], {}, [
    {
      on,
      block: [...soon, { sleepMs: 2000 }, transaction(...uniqueKeys.map((cancel) => ({ cancel })), hold)],
      meanwhile: [request(...soon)],
    },
  ]),
  scenario(
    'unique jobs do not wait for an unreachable broker',
    ['bursts'],
    {},
    [
      {
        on,
        outage: 'unreachable',
        meanwhile: [wait(3000), ...uniqueKeys.map((burst) => ({ on, burst, copies: 1 }))],
      },
    ],
    { broker: 'queues' },
  ),
  scenario('a failed job does not block its successor', ['bursts'], plain('timer'), [
    request(...each.map((one) => ({ ...one, fails: ['reject'] as const }))),
    wait(10_000),
    ...triggerKeys.map((burst) => ({ on, burst, copies: 1 })),
  ]),
  scenario(
    'a retry does not overwrite its successor, and triggers join a waiting job',
    ['successors', 'unique'],
    plain('timer'),
    [
      request(...each.map((one) => ({ ...one, fails: ['retry'] as const }))),
      wait(4000),
      request(...each),
      wait(20_000),
      request(...delayed, ...delayed),
    ],
  ),
  scenario('a slow series skips its overlaps, and continues after a failure', ['overlaps'], plain('tick'), [
    request({ schedule: 'series', afterMs: 0 }, { schedule: 'series', afterMs: 0, skipsOverlap: true }),
    wait(55_000),
    request({ cancel: 'series' }),
  ]),
]
