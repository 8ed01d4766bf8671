import type { Command, LoanAction } from '../history.ts'
import { on, scenario, variantsOfFirst, wait } from './scenario.ts'

const loan = (...actions: LoanAction[]): Command => ({ on, loan: actions })

export const loans = [
  ...(['restart', 'once'] as const).map((loans) =>
    scenario(
      `each message for a recurring key has a visible outcome, with the start option ${loans}`,
      [
        'starts',
        'ignoredMessages',
        'sagaResults',
        'stuckSagas',
        ...(loans === 'once' ? [] : ['restarts' as const]),
      ],
      { loans },
      [
        loan('use', 'start', 'start', 'ask', 'slowJob', 'end', 'use', 'ask', 'start', 'start', 'use', 'ask'),
        { on: 1, loan: ['ask', 'start', 'reject', 'ask'] },
      ],
    ),
  ),
  scenario(
    'a saga hears of each end, and compensates, through a move of its handlers',
    ['reports', 'compensations'],
    { loans: 'once' },
    [
      loan('start', 'badCommand', 'badJob', 'job', 'slowJob', 'slowJob', 'slowJob', 'slowJob'),
      wait(3000),
      ...(['cancel', 'purge', 'operator'] as const).map((endLoanJob) => ({ on, endLoanJob })),
      { on, togglePause: 'desk' },
      wait(3000),
      loan('badCommand', 'badJob'),
      wait(1000),
      { on, deploy: { hasMovedDesk: true } },
      { on, rollout: 'finish' },
    ],
  ),
  scenario('a job reports if a release without the saga runs it', ['reports'], { loans: 'once' }, [
    loan('start', 'slowJob'),
    wait(3000),
    { on, formerRelease: true },
    { on, freezeMs: 30_000 },
    wait(30_000),
  ]),
  scenario('a late failure does not reach the next instance', ['compensations'], { loans: 'restart' }, [
    loan('start', 'slowBadCommand', 'end', 'start', 'badCommand'),
  ]),
  scenario(
    'a late reply does not reach the next instance',
    ['replies'],
    { loans: 'restart' },
    [{ on, lateReply: true }],
    { broker: 'queues' },
  ),
  scenario(
    'a release that lacks one step keeps the order of a saga',
    ['ignoredMessages', 'sagaResults'],
    { loans: 'restart' },
    [
      { on, lacksLoanStep: true },
      { on: 1, loan: ['start', 'linger', 'ask', 'end', 'start', 'use', 'ask'] },
      { on, rollout: 'finish' },
    ],
  ),
  scenario(
    'a blocked compensation holds no timeout of another instance',
    ['sagaIsolation'],
    { loans: 'once' },
    [{ on, blockCompensation: true }],
  ),
  ...variantsOfFirst(
    [90_000, 5000, 45_000].map((keyOutageMs) =>
      scenario(
        `a key outage of ${String(keyOutageMs)} ms does not reorder a saga`,
        ['keyOutages'],
        { loans: 'once' },
        [{ on, keyOutageMs }],
        { broker: 'queues', keys: 1 },
      ),
    ),
  ),
]
