import {
  hold,
  job,
  jobThat,
  keyed,
  mail,
  on,
  redrive,
  request,
  scenario,
  times,
  transaction,
  wait,
} from './scenario.ts'

const crash = { on, crashAfterCalls: 0 }
const booking = transaction({ send: 'command', body: 'seat' })
const tenants = ['1', '2', '3']

export const failures = [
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
      ['order', 'delays', 'identity', ...(kind === 'batch' ? [] : ['backoffs' as const])],
      { ...mail(kind), instances: 2 },
      [
        request(
          transaction(
            { ...keyed, fails: ['reject'] },
            keyed,
            { ...keyed, fails: ['throw', 'retry', 'postpone'] },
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
  scenario(
    'a retry that rolls back its finished work sends the equal follow-ups of the rest',
    ['effects'],
    mail('plain'),
    [
      request({
        ...job,
        fails: ['throw'],
        parts: [[booking], [{ ...booking, throws: true }, booking, booking]],
      }),
    ],
  ),
  scenario(
    'messages wait for a refusing destination',
    ['outages', 'order'],
    { handlers: [{ contract: 'placed', group: 'default', kind: 'transactional' }] },
    [
      {
        on,
        outage: 'refusing',
        meanwhile: [request(...times(2, { send: 'placed', key: 'k1' } as const)), wait(30_000)],
      },
    ],
    { broker: 'queues' },
  ),
  scenario('no write escapes a ROLLBACK in a shared commit', ['transactions'], mail('sharedCommit'), [
    request(transaction(job, { ...job, fails: ['rollback'] }, job, job)),
  ]),
  scenario('a dead letter that is written after its lease blocks its key', ['order'], mail('plain'), [
    { on, lag: 'outcome', ms: 500 },
    request(transaction({ ...keyed, fails: ['reject'] }, keyed)),
    wait(20_000),
    redrive,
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
