import type { Command } from '../history.ts'
import { job, jobThat, keyed, mail, on, request, scenario, times, transaction, wait } from './scenario.ts'

/** Only a processor that has been idle claims rows. */
const rest = wait(3000)
const apart = (...commands: Command[]): Command[] => commands.flatMap((command) => [rest, command])
/** Claims begin once a poll has found work. */
const warmUp = [request(job), rest]
const twoInstances = { ...mail('transactional'), instances: 2 }
const slow = { ...keyed, busyMs: 8000 }
const second = (command: Command): Command => ({ ...command, on: 1 })

export const keysOfClaims = scenario(
  'a new row waits for the run, the retry and the dead letter of its key',
  ['claims', 'order'],
  twoInstances,
  [
    slow,
    { ...keyed, key: 'k2', fails: ['retry', 'postpone'] },
    { ...keyed, key: 'k3', fails: ['reject'] },
  ].flatMap((first) => [
    wait(15_000),
    request(first as typeof keyed),
    wait(200),
    second(request(transaction({ ...keyed, key: first.key }))),
    request({ ...keyed, key: first.key }),
  ]),
)

/** A cooldown is a multiple of the duration of a lease call, which is otherwise close to nothing on this clock. */
export const cooldowns = scenario(
  'cooldowns after slow polls lose and reorder nothing',
  ['order', 'effects'],
  twoInstances,
  [
    ...[0, 1].map((instance) => ({ on: instance, lag: 'lease', ms: 40 }) as const),
    ...times(3, [{ ...request({ ...keyed, busyMs: 300 }, job, keyed), copies: 6 }, wait(150)]).flat(),
  ],
)

export const claims = [
  keysOfClaims,
  cooldowns,
  scenario(
    'a claim takes nothing that a savepoint or a rollback has undone',
    ['claims', 'effects', 'transactions'],
    twoInstances,
    apart(
      request(transaction(job, { ...transaction(keyed), throws: true })),
      request(transaction({ ...transaction(keyed), retried: true })),
      request({ ...transaction(job), throws: true }),
      request(jobThat(keyed, { ...transaction(job), throws: true })),
      request({ ...jobThat(keyed), fails: ['throw', 'rollback'] }),
    ),
  ),
  scenario(
    'a commit of unknown outcome costs its follow-up no attempt',
    ['unknownCommits', 'effects'],
    mail('transactional'),
    // A priority keeps the request itself from being claimed.
    times(3, [
      rest,
      { on, loseClaim: true } as const,
      request({ ...jobThat(keyed), priority: 'high' }),
      rest,
    ]).flat(),
  ),
  scenario('a paused group claims nothing', ['claims', 'effects'], twoInstances, [
    ...apart(request(job), request(keyed), { on, togglePause: 'mail' }),
    wait(25_000),
    ...apart(request(job), request(transaction(keyed))),
  ]),
  scenario(
    'the previous release works beside claims',
    ['claims', 'order', 'effects'],
    mail('transactional'),
    [
      ...warmUp,
      { on, previousPackages: true },
      ...apart(request(slow), second(request(keyed)), request(keyed), wait(9000)),
      ...apart(second(request(slow)), request(transaction(keyed)), wait(9000)),
      ...apart(request(slow), second(request(keyed)), { on, crashAfterCalls: 0 }, wait(90_000)),
    ],
  ),
]
