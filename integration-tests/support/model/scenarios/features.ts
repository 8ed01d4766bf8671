import {
  job,
  keyed,
  mail,
  on,
  redrive,
  request,
  scenario,
  times,
  transaction,
  trigger,
  wait,
} from './scenario.ts'

const once = { ...keyed, once: 'idempotency' } as const
const audit = { group: 'audit', kind: 'transactional' } as const
const debounce = { schedule: 'debounce', afterMs: 8000 }

const fromSql = transaction(...times(4, { ...job, key: 'sql', fromSql: true } as const))

export const features = [
  scenario(
    'messages from SQL take effect once and in order through a rollback, a crash and a deployment',
    ['effects', 'order'],
    { ...mail('transactional'), instances: 2, fromSql: true },
    [
      { on: 1, crashAfterCalls: 5 },
      request(fromSql, { ...fromSql, throws: true }, fromSql),
      { on, deploy: { add: { contract: 'job', ...audit } } },
      { ...request(fromSql), copies: 3 },
      { on, rollout: 'finish' },
      request(fromSql),
      request(transaction(...times(4, { ...once, priority: 'low', fromSql: true } as const))),
    ],
  ),
  ...[0, 1].map((index) =>
    scenario(
      `an erased request has no effect when it is repeated or redriven (${String(index)})`,
      ['changes'],
      mail('transactional'),
      [
        request(once, { ...once, fails: ['reject'] }, once),
        wait(1000),
        { on: index, act: 'erase' },
        { on, repeatRequests: true },
        request(once),
      ],
    ),
  ),
  ...(['plain', 'transactional', 'sharedCommit'] as const).map((kind) =>
    scenario(
      `the jobs of a ${kind} handler keep their rules through redrives and a move`,
      ['results', 'cancellations', 'reactions'],
      { ...mail(kind), instances: 2, jobs: true },
      [
        request({ ...keyed, fails: ['reject', 'reject'] }),
        wait(1000),
        request(keyed, keyed),
        wait(1000),
        { on, job: 'wait' },
        { on: 1, job: 'cancel' },
        { on, deploy: { move: 0, to: 'audit' } },
        { on: 2, job: 'wait' },
      ],
    ),
  ),
  scenario(
    'timers keep their rules through a pause',
    ['timers', 'maxWait', 'triggers', 'series', 'ticks', 'pauses'],
    { cronSeconds: 15 },
    [
      request(
        debounce,
        trigger,
        { schedule: 'series', afterMs: 0 },
        { schedule: 'k1', afterMs: 20_000 },
        { schedule: 'k2', afterMs: 20_000 },
      ),
      wait(1000),
      { on, togglePause: 'default' },
      request(debounce, trigger, trigger, { schedule: 'k1', afterMs: 2000 }, { cancel: 'k2' }),
      wait(5000),
      request({ cancel: 'k1' }),
      { on, togglePause: 'default' },
      wait(30_000),
      request({ cancel: 'series' }),
    ],
  ),
  scenario(
    'a group that returns gets the events of instances that still remove it',
    ['effects'],
    { handlers: [{ ...audit, contract: 'paid' }] },
    [
      { on, deploy: { remove: 0 } },
      { on, deploy: { add: { ...audit, contract: 'placed' } } },
      request({ send: 'placed' }),
    ],
  ),
  scenario(
    'a message that a stopping instance has just released is not stalled',
    ['reasons', 'effects'],
    {},
    [
      request({ ...keyed, batchOf: 2, busyMs: 100, fails: ['reject'] }, job),
      { on, deploy: { add: { ...audit, contract: 'placed', group: 'default' } } },
      { on, deploy: { add: { ...audit, contract: 'placed' } } },
      redrive,
      { on, rollout: 'finish' },
      wait(10),
    ],
  ),
]
