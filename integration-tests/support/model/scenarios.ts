/* Histories for the states that generated commands rarely reach. Each runs on both stores. */
import type { Command, HandlerSpec, History, Operation, Send, ServiceSpec } from './history.ts'
import type { RuleName } from './model.ts'

export interface Scenario {
  readonly name: string
  /** The rules that must have a case to judge. */
  readonly judges: readonly RuleName[]
  readonly history: History
  /** It differs little from another one, so PostgreSQL runs it only in `test:long`. */
  readonly isVariant?: boolean
}

function scenario(
  name: string,
  judges: readonly RuleName[],
  service: Partial<ServiceSpec>,
  commands: readonly Command[],
): Scenario {
  return {
    name,
    judges,
    history: { broker: 'none', services: [{ instances: 1, handlers: [], ...service }], commands },
  }
}

const variantsOfFirst = (all: readonly Scenario[]): Scenario[] =>
  all.map((one, index) => ({ ...one, isVariant: index > 0 }))

const on = 0
const job = { send: 'job' } as const
const keyed = { ...job, key: 'k1' } as const
const hold = { hold: 'long' } as const
const drain = { on, drain: true } as const
const redrive = { on, redrive: true } as const
const crash = { on, crashAfterCalls: 0 }
const wait = (waitMs: number): Command => ({ on, waitMs })
const request = (...operations: Operation[]) => ({ on, request: operations })
const transaction = (...operations: Operation[]) => ({ transaction: operations })
const jobThat = (...followUps: Operation[]): Send => ({ ...job, followUps })
const times = <T>(length: number, item: T): T[] => Array.from({ length }, () => item)
/** Jobs run in the group `mail`, and all other messages in `default`. */
const mail = (kind: HandlerSpec['kind']) => ({
  handlers: [{ contract: 'job', group: 'mail', kind }] as const,
})
/** More requests than a pool has connections. */
const crowd = 12
const trigger = { schedule: 'unique', afterMs: 0 }
const tenants = ['1', '2', '3']
const unrelated: Command = {
  on,
  unrelated: [
    { send: 'command' },
    { ...job, key: 'unrelated', once: 'idempotency', batchOf: 2 },
    transaction({ send: 'command' }),
    { schedule: 'unrelated', afterMs: 0 },
  ],
}

const contention = [
  scenario(
    'the callers of a timer that a long handler has locked stop no other work',
    ['isolation', 'renewals', 'unique'],
    mail('transactional'),
    [
      {
        on,
        block: [jobThat(trigger, hold)],
        meanwhile: [
          { ...request(trigger), copies: crowd, background: true },
          wait(1000),
          unrelated,
          wait(80_000),
        ],
      },
    ],
  ),
  scenario(
    'an open transaction with a due timer, a key and a row stops no other work',
    ['isolation'],
    mail('transactional'),
    [
      {
        on,
        block: [
          { schedule: 'k2', afterMs: 2000 },
          transaction({ schedule: 'k2', afterMs: 0 }, keyed, { lock: 0 }, hold),
        ],
        meanwhile: [
          request(jobThat({ lock: 0 }), jobThat({ lock: 0 })),
          { ...request({ cancel: 'k2' }), copies: crowd, background: true },
          wait(3000),
          unrelated,
        ],
      },
    ],
  ),
  scenario('the duplicates of an uncommitted message stop no other work', ['isolation'], mail('plain'), [
    {
      on,
      block: [transaction({ ...job, once: 'idempotency' }, hold)],
      meanwhile: [{ on, duplicates: crowd }, wait(1000), unrelated],
    },
  ]),
  scenario('handlers that fill their group stop no other group', ['isolation'], mail('transactional'), [
    {
      on,
      block: times(crowd, jobThat({ lock: 0 }, hold)),
      meanwhile: [wait(1000), { on, unrelated: [{ send: 'command' }, transaction({ send: 'command' })] }],
    },
  ]),
  scenario('more requests than connections each open an independent transaction', ['transactions'], {}, [
    {
      ...request(transaction({ sleepMs: 100 }, { ...transaction(job), independent: true }, transaction(job))),
      copies: crowd,
    },
  ]),
  scenario('concurrent duplicates on two instances make one message', ['receipts'], { instances: 2 }, [
    { on, lag: 'wire', ms: 20 },
    {
      ...request(
        { ...job, once: 'idempotency' },
        { ...keyed, once: 'messageId' },
        { ...job, once: 'idempotency', batchOf: 2 },
      ),
      background: true,
    },
    { on: 1, duplicates: 3 },
    drain,
    { on, deploy: { move: 0, to: 'mail' } },
    { on: 2, repeatRequests: true },
  ]),
  scenario('a fan-out fits the lock table, and stops no other work', ['lockTable', 'isolation'], {}, [
    {
      on,
      block: [{ ...jobThat(...times(3, { ...job, batchOf: 300 }), hold), failsForGood: 'reject' }],
      meanwhile: [unrelated],
    },
  ]),
  scenario(
    'more requests than connections each open two levels of independent transactions',
    ['transactions'],
    {},
    [
      {
        ...request(
          transaction(
            { sleepMs: 100 },
            { ...transaction({ ...transaction(job), independent: true }), independent: true },
          ),
        ),
        copies: crowd,
      },
    ],
  ),
  scenario(
    'requests open independent transactions while handlers fill the pool',
    ['isolation'],
    mail('transactional'),
    [
      {
        on,
        block: times(crowd, jobThat(hold)),
        meanwhile: [
          wait(1000),
          {
            on,
            unrelated: times(3, transaction({ ...transaction({ send: 'command' }), independent: true })),
          },
        ],
      },
    ],
  ),
  scenario(
    'shared commits do not keep deadlocking requests that lock in order',
    ['deadlocks'],
    mail('sharedCommit'),
    times<Command>(3, {
      on,
      block: [transaction(jobThat({ lock: 1 }, hold, { sleepMs: 100 }), jobThat({ lock: 0 }))],
      meanwhile: [
        { ...request(transaction({ lock: 0 }, hold, { lock: 1 })), background: true, locksInOrder: true },
        wait(100),
      ],
    }),
  ),
  scenario(
    'the backlog of a tenant is not reread beside an open transaction',
    ['rereads', 'isolation'],
    { ...mail('transactional'), limit: 'tenantConcurrency' },
    [
      {
        on,
        block: [{ ...jobThat(hold), tenantId: '0' }],
        meanwhile: [{ on, flood: '0', meanwhile: times(40, { on, unrelated: [{ ...job, tenantId: '1' }] }) }],
      },
    ],
  ),
]

const failures = [
  scenario(
    'a crash beside a slow settlement keeps the last effect of a key',
    ['order', 'lastEffects'],
    {
      handlers: [
        { contract: 'placed', group: 'mail', kind: 'plain' },
        { contract: 'paid', group: 'mail', kind: 'transactional' },
      ],
    },
    [
      { on, lag: 'settle', ms: 5000 },
      request(
        transaction(
          { send: 'placed', key: 'k1' },
          { send: 'paid', key: 'k1' },
          { send: 'placed', key: 'k1', followUps: [{ crash: true }] },
        ),
      ),
      wait(10_000),
    ],
  ),
  ...(['paused', 'resumed'] as const).map((state) =>
    scenario(
      `a cancelled run does not commit after a correction and a redrive, with its group ${state}`,
      ['changes'],
      mail('transactional'),
      [
        {
          on,
          block: [jobThat(hold), { ...job, fails: ['retry'] }],
          meanwhile: [
            wait(1000),
            { on, togglePause: 'mail' },
            wait(9000),
            { on, act: 'cancel' },
            { on, act: 'correct' },
            redrive,
            ...(state === 'resumed' ? [{ on, togglePause: 'mail' }, wait(3000)] : []),
          ],
        },
      ],
    ),
  ),
  scenario(
    'the long job of a suspect stops no other tenant',
    ['isolation'],
    { ...mail('plain'), limit: 'tenantConcurrency' },
    [
      {
        on,
        block: [
          { ...jobThat(hold), tenantId: '0' },
          ...tenants.map((tenantId) => ({ ...jobThat({ hold: 'brief' }), tenantId })),
        ],
        meanwhile: [
          wait(1000),
          crash,
          wait(65_000),
          crash,
          wait(65_000),
          { on, unrelated: tenants.map((tenantId) => ({ ...job, tenantId })) },
        ],
      },
    ],
  ),
  scenario(
    'a message that fails for good has no effect, and its purge frees its key',
    ['attempts', 'wakeUps', 'effects', 'progress'],
    {},
    [
      request(
        transaction(
          { ...keyed, failsForGood: 'retry', followUps: [job, { schedule: 'k2', afterMs: 0 }] },
          { ...keyed, failsForGood: 'reject' },
          keyed,
          keyed,
        ),
      ),
      wait(10_000),
    ],
  ),
  ...(['plain', 'transactional', 'batch'] as const).map((kind) =>
    scenario(
      `a key of a ${kind} handler waits for delays, retries and dead letters`,
      ['order', 'delays', 'identity'],
      { ...mail(kind), instances: 2 },
      [
        request(
          transaction(
            { ...keyed, fails: ['reject'] },
            keyed,
            { ...keyed, fails: ['throw', 'postpone'] },
            keyed,
          ),
          { ...job, delay: 'at' },
          { ...job, delay: 'afterMs', batchOf: 2 },
          { ...keyed, delay: 'afterMs' },
        ),
      ],
    ),
  ),
  scenario(
    'a handler that repeats its own transaction sends its follow-up once',
    ['receipts'],
    mail('plain'),
    [request({ ...jobThat({ ...transaction({ send: 'command' }), retried: true }), fails: ['throw'] })],
  ),
  scenario('no write escapes a ROLLBACK in a shared commit', ['transactions'], mail('sharedCommit'), [
    request(transaction(job, { ...job, fails: ['rollback'] }, job, job)),
  ]),
  scenario(
    'a frozen instance loses its keys to another',
    ['lastEffects'],
    { ...mail('transactional'), limit: 'concurrency' },
    [
      {
        on,
        block: [transaction({ ...keyed, followUps: [hold] }, keyed)],
        meanwhile: [{ on, freezeMs: 70_000 }, { on, deploy: { dropMovedFrom: true } }, wait(65_000)],
      },
      wait(6000),
    ],
  ),
]

const backlog = { on, backlog: 'scattered', tenants: true, priorities: true } as const
const backlogs = [
  ...(['concurrency', 'rate', 'tenantConcurrency', 'tenantRate'] as const).map((limit) =>
    scenario(
      `a backlog keeps the limit ${limit}`,
      ['turns', /rate/iu.test(limit) ? 'rates' : 'concurrency'],
      { ...mail('plain'), limit, instances: 2 },
      [backlog],
    ),
  ),
  scenario(
    'a backlog keeps its priorities',
    ['turns', 'priorities'],
    { ...mail('plain'), limit: 'concurrency' },
    [backlog],
  ),
  ...variantsOfFirst(
    (['tenantConcurrency', 'concurrency', 'tenantRate'] as const).map((limit) =>
      scenario(
        `a backlog under the limit ${limit} keeps its priorities in a move`,
        ['effects'],
        { ...mail('plain'), limit },
        [backlog, { on, deploy: { move: 0, to: 'audit' } }, { on, rollout: 'finish' }],
      ),
    ),
  ),
  scenario('an urgent job does not wait for long keys', ['urgency'], mail('plain'), [
    { on, overload: 'bulk' },
  ]),
  scenario(
    'a key in a limited group does not wait for a backlog per message',
    ['seniority'],
    { ...mail('plain'), limit: 'concurrency' },
    [{ on, overload: 'steady' }],
  ),
]

const once = { ...keyed, once: 'idempotency' } as const
const audit = { group: 'audit', kind: 'transactional' } as const
const debounce = { schedule: 'debounce', afterMs: 8000 }
const features = [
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
    ['timers', 'maxWait', 'unique', 'series', 'ticks', 'pauses'],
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

const sagas = [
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

export const scenarios = { contention, failures, backlogs, features, sagas }
