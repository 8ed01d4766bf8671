/* Generates histories. */
import { inspect } from 'node:util'
import { fc } from '../random/fast-check.ts'
import {
  actions,
  canRun,
  errands,
  loanActions,
  sagaActions,
  triggerKeys,
  type Change,
  type Command,
  type ContractName,
  type HandlerSpec,
  type History,
  type Operation,
  type Schedule,
  type Send,
  type ServiceSpec,
} from './history.ts'
import { scenarios } from './scenarios/index.ts'

const yes = fc.constant(true as const)
const index = fc.nat(11)
const group = fc.constantFrom('default', 'mail', 'audit')
const key = fc.constantFrom('k1', 'k2')
const cronSeconds = fc.constantFrom(20, 15, 30)
const list = <T>(item: fc.Arbitrary<T>, maxLength: number, minLength = 0) =>
  fc.array(item, { minLength, maxLength, size: 'max' })
const weighted = <T>(...choices: [number, fc.Arbitrary<T>][]) =>
  fc.oneof({ withCrossShrink: true }, ...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })))
const maybe = <T>(arbitrary: fc.Arbitrary<T>, oneIn = 2) =>
  weighted<T | undefined>([oneIn - 1, fc.constant(undefined)], [1, arbitrary])
/** A record without its undefined members, so that a history prints only what matters. */
const record = <T>(model: { [Name in keyof T]-?: fc.Arbitrary<T[Name] | undefined> }) =>
  fc
    .record(model as Record<string, fc.Arbitrary<unknown>>)
    .map((all) => Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined)) as T)

const priority = maybe(fc.constantFrom('high', 'low'), 4)

/** The weight of each feature. A history that stresses a few features reaches states that an even mix rarely does. */
type Mix = Readonly<Record<'timers' | 'transactions' | 'faults' | 'releases' | 'contention', number>>
const mixes: readonly Mix[] = [
  { timers: 1, transactions: 1, faults: 1, releases: 1, contention: 1 },
  { timers: 1, transactions: 3, faults: 0, releases: 0, contention: 2 },
  { timers: 0, transactions: 2, faults: 2, releases: 0, contention: 2 },
  { timers: 1, transactions: 2, faults: 0, releases: 0, contention: 0 },
  { timers: 4, transactions: 0, faults: 0, releases: 0, contention: 0 },
  { timers: 3, transactions: 1, faults: 2, releases: 0, contention: 0 },
  { timers: 0, transactions: 0, faults: 0, releases: 2, contention: 0 },
  { timers: 0, transactions: 0, faults: 2, releases: 2, contention: 0 },
]

/** The work of one attempt. Other timers would need a `sendKey`. */
const part = list(
  fc.oneof(
    record<Pick<Send, 'send' | 'once'>>({
      send: fc.constantFrom('job', 'placed'),
      once: maybe(fc.constant('idempotency')),
    }),
    record<Pick<Schedule, 'schedule' | 'afterMs'>>({
      schedule: fc.constantFrom(...triggerKeys),
      afterMs: fc.constant(0),
    }),
  ),
  2,
  1,
)

function operation(mix: Mix, depth: number): fc.Arbitrary<Operation> {
  const inner: fc.Arbitrary<readonly Operation[]> =
    depth === 0 ? fc.constant([]) : list(operation(mix, depth - 1), 3, 1)
  const send = record<Omit<Send, 'tenantId' | 'fromSql' | 'body'>>({
    send: fc.constantFrom('job', 'placed', 'paid', 'command', 'newJob'),
    key: maybe(key),
    priority,
    delay: maybe(fc.constantFrom('afterMs', 'at'), 6),
    once: maybe(fc.constantFrom('idempotency', 'messageId')),
    batchOf: maybe(fc.constantFrom(2, 3), 5),
    followUps: depth === 0 ? fc.constant(undefined) : maybe(inner, 3),
    parts: depth === 0 ? fc.constant(undefined) : maybe(list(part, 3, 2), 4),
    busyMs: maybe(fc.constantFrom(100, 3000, ...(depth === 2 ? [20_000] : [])), 4),
    fails: maybe(list(fc.constantFrom('throw', 'retry', 'postpone', 'reject'), 2, 1), 3),
    failsForGood: maybe(fc.constantFrom('reject', 'retry'), 12),
  })
  const transaction = record<Extract<Operation, { transaction: unknown }>>({
    transaction: inner,
    parallel: maybe(yes, 3),
    throws: maybe(yes, 3),
    independent: maybe(yes, 5),
    retried: maybe(yes, 5),
  })
  return weighted<Operation>(
    [8, send],
    [depth < 2 ? mix.contention : 0, record({ sleepMs: fc.constantFrom(100, 3000) })],
    [depth < 2 ? 2 * mix.contention : 0, record({ lock: fc.nat(1) })],
    [2 * mix.timers, record({ schedule: key, afterMs: fc.constantFrom(0, 2000, 20_000), priority })],
    [2 * mix.timers, record({ cancel: key })],
    [
      4 * mix.timers,
      record<Omit<Schedule, 'skipsOverlap'>>({
        schedule: fc.constantFrom(...triggerKeys),
        afterMs: fc.constantFrom(0, 8000),
        priority,
        fails: maybe(list(fc.constantFrom('throw', 'retry', 'reject'), 2, 1), 3),
      }),
    ],
    [
      mix.timers,
      record({ schedule: fc.constant('series'), afterMs: fc.constant(0), skipsOverlap: maybe(yes) }),
    ],
    [mix.timers, record({ cancel: fc.constant('series') })],
    [depth === 0 ? 0 : 3 * mix.transactions, transaction],
  )
}

const handler = (...contracts: ContractName[]) =>
  record<HandlerSpec>({
    contract: fc.constantFrom(...contracts),
    group,
    kind: fc.constantFrom('transactional', 'plain', 'batch', 'sharedCommit'),
  })

const change = weighted<Change>(
  [4, record({ add: handler('placed', 'paid', 'newJob') })],
  [6, record({ move: index, to: group })],
  [2, record({ remove: index })],
  [1, record({ cronSeconds })],
  [1, record({ dropMovedFrom: yes })],
  [2, record({ hasMovedDesk: yes })],
)

const saga = record({ on: index, saga: list(fc.constantFrom(...sagaActions), 6, 1) })
const loan = record({ on: index, loan: list(fc.constantFrom(...loanActions), 8, 1) })
const errand = record({ on: index, errand: fc.constantFrom(...errands) })

const commandOfFunction = (mix: Mix) =>
  weighted<Command>(
    [
      6,
      record({
        on: index,
        invoke: fc.constantFrom('runOnce', 'runOnce', 'drain'),
        timeoutMs: fc.constantFrom(60_000, 8000),
      }),
    ],
    [4, record({ on: index, request: list(operation(mix, 2), 3, 1) })],
    [2, record({ on: index, idleMs: fc.constantFrom(5000, 90_000) })],
    [1, record({ on: index, waitMs: fc.constant(5000) })],
    [3, errand],
    [1, saga],
    [1, loan],
  )

const command = (mix: Mix) =>
  weighted<Command>(
    [5, record({ on: index, waitMs: fc.constantFrom(10, 1000, 5000) })],
    [16, record({ on: index, request: list(operation(mix, 2), 3, 1) })],
    [
      4 * mix.contention,
      record({
        on: index,
        request: list(operation(mix, 2), 2, 1),
        copies: fc.constantFrom(1, 2, 3),
        background: yes,
      }),
    ],
    [
      mix.contention,
      record({
        on: index,
        request: list(operation({ ...mix, timers: 0, contention: 0 }, 1), 1, 1),
        copies: fc.constant(12),
      }),
    ],
    [
      2 * mix.contention,
      record({
        on: index,
        lag: fc.constantFrom('wire', 'settle', 'lease', 'renew', 'release', 'outcome'),
        ms: fc.constantFrom(20, 500),
      }),
    ],
    [
      1,
      record({
        on: index,
        backlog: fc.constantFrom('rising', 'falling', 'scattered'),
        tenants: maybe(yes),
        priorities: maybe(yes),
      }),
    ],
    [2, record({ on: index, repeatRequests: yes })],
    [Math.min(1, mix.timers), record({ on: index, conflictingTimer: yes })],
    [mix.faults, record({ on: index, jumpMs: fc.constantFrom(5000, 90_000, 3_600_000) })],
    [2 * mix.faults, record({ on: index, freezeMs: fc.constantFrom(10_000, 70_000) })],
    [2 * mix.faults, record({ on: index, crashAfterCalls: fc.nat(30) })],
    [1, record({ on: index, restart: yes })],
    [4, record({ on: index, rotateKeys: yes })],
    [
      3,
      record({ on: index, broker: fc.constantFrom('redeliverAll', 'loseAck', 'loseConfirm', 'disconnect') }),
    ],
    [mix.faults, record({ on: index, broker: fc.constant('forgetBindings') })],
    [2, record({ on: index, togglePause: group })],
    [1, record({ on: index, redrive: yes })],
    [8, saga],
    [10, loan],
    [2, record({ on: index, endLoanJob: fc.constantFrom('cancel', 'purge', 'operator') })],
    [mix.releases, record({ on: index, formerRelease: yes })],
    [mix.releases, record({ on: index, lacksLoanStep: yes })],
    [2, record({ on: index, keyOutageMs: fc.constantFrom(5000, 90_000) })],
    [3, errand],
    [2, record({ on: index, shortLived: list(commandOfFunction(mix), 8, 3) })],
    [5, record({ on: index, job: fc.constantFrom('wait', 'cancel') })],
    [6, record({ on: index, act: fc.constantFrom(...actions) })],
    [4 * mix.releases, record({ on: index, deploy: change })],
    [3 * mix.releases, record({ on: index, rollout: fc.constantFrom('finish', 'rollBack') })],
  )

const service = record<Omit<ServiceSpec, 'visits' | 'fromSql' | 'trips'>>({
  instances: fc.integer({ min: 1, max: 2 }),
  handlers: list(handler('placed', 'paid', 'job', 'command', 'timer'), 6),
  cronSeconds: maybe(cronSeconds, 3),
  slots: maybe(fc.constant(3)),
  limit: maybe(fc.constantFrom('concurrency', 'rate', 'tenantConcurrency', 'tenantRate')),
  middleware: maybe(yes, 3),
  ignoreAll: maybe(yes, 4),
  jobs: maybe(yes),
  errands: maybe(yes, 3),
  saga: maybe(yes),
  loans: maybe(fc.constantFrom('restart', 'once'), 3),
})

/** Whether a command can have an effect in its system, after the earlier commands. */
function applies(one: Command, earlier: readonly Command[], { services, broker, keys }: History): boolean {
  if (!services.some((spec) => canRun(spec, one))) return false
  if ('keyOutageMs' in one) return keys !== undefined
  if ('broker' in one) return broker !== 'none'
  if ('rotateKeys' in one) return keys !== undefined
  if ('rollout' in one) return earlier.some((other) => 'deploy' in other)
  const needsMessages = ['job', 'act', 'redrive', 'repeatRequests'].some((name) => name in one)
  return !needsMessages || earlier.some((other) => 'request' in other || 'backlog' in other)
}

/** A failure prints the history as a literal that `runHistory` accepts. */
function finish(raw: History): History {
  const history = {
    ...raw,
    commands: raw.commands.filter((one, at, all) => applies(one, all.slice(0, at), raw)),
  }
  const print = () => inspect(history, { depth: null, breakLength: 140, compact: 10 })
  return { ...history, ...{ [fc.toStringMethod]: print } }
}

const keys = fc.constantFrom(undefined, 0, 1)

const trip = fc.oneof(
  record({ on: index, trip: fc.constantFrom('smooth', 'bumpy', 'stranded', 'cancel') }),
  record({ on: index, survey: fc.constantFrom('plain', 'holdGroup', 'holdKey', 'lower', 'reset') }),
)

/** Inserts each trip at its position. */
function withTrips(history: History, trips: readonly (readonly [number, Command])[]): History {
  if (trips.length === 0) return history
  return {
    ...history,
    services: history.services.map((spec) => ({ ...spec, trips: true })),
    commands: trips.reduce((all, [at, one]) => all.toSpliced(at % all.length, 0, one), history.commands),
  }
}

export const historiesOf = (maxCommands: number): fc.Arbitrary<History> =>
  fc
    .tuple(
      record<History>({
        commands: fc.oneof(...mixes.map((mix) => list(command(mix), maxCommands, 1))),
        services: list(service, 2, 1),
        broker: fc.constantFrom('none', 'queues', 'log'),
        keys,
      }),
      list(fc.tuple(fc.nat(maxCommands), trip), 5),
    )
    .map((parts) => finish(withTrips(...parts)))

/** A scenario with a delay on the wire, followed by generated commands. */
export const variations: fc.Arbitrary<History> = fc
  .tuple(
    fc.constantFrom(...Object.values(scenarios).flat()),
    fc.constantFrom(0, 20),
    keys,
    fc.oneof(...mixes.map((mix) => list(command(mix), 8))),
  )
  .map(([{ history }, ms, keys, more]) =>
    finish({
      ...history,
      ...(keys !== undefined && !history.services.some(({ fromSql }) => fromSql) && { keys }),
      commands: [{ on: 0, lag: 'wire', ms }, ...history.commands, ...more],
    }),
  )
