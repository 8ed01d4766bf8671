import type { Command } from '../history.ts'
import {
  drain,
  hold,
  job,
  jobThat,
  keyed,
  mail,
  on,
  request,
  scenario,
  times,
  transaction,
  wait,
} from './scenario.ts'

/** More requests than a pool has connections. */
const crowd = 12
const unrelated: Command = {
  on,
  unrelated: [
    { send: 'command' },
    { ...job, key: 'unrelated', once: 'idempotency', batchOf: 2 },
    transaction({ send: 'command' }),
    { schedule: 'unrelated', afterMs: 0 },
  ],
}

const timer = { schedule: 'k1', afterMs: 0 }
const timers = Array.from({ length: crowd }, (_, index) => ({ schedule: `t${String(index)}`, afterMs: 0 }))

export const twoLevels = scenario(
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
)

export const contention = [
  scenario('the callers of many locked timers stop no other work', ['isolation'], mail('transactional'), [
    {
      on,
      block: [transaction(...timers, hold)],
      meanwhile: [
        ...timers.map((one): Command => ({ ...request(one), background: true })),
        wait(1000),
        unrelated,
      ],
    },
  ]),
  scenario(
    'the callers of a timer that a long handler has locked stop no other work',
    ['isolation', 'renewals'],
    mail('transactional'),
    [
      {
        on,
        block: [jobThat(timer, hold)],
        meanwhile: [
          { ...request(timer), copies: crowd, background: true },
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
  scenario('plain handlers that wait in transactions stop no request', ['isolation'], mail('plain'), [
    {
      on,
      block: times(crowd, jobThat(transaction({ lock: 0 }, hold))),
      meanwhile: [wait(1000), { on, unrelated: [transaction({ send: 'command' })] }],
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
  twoLevels,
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
