/* The inputs of the model test: a system of services, and what happens to it. Indexes wrap around, so any list is valid. */
import { inspect } from 'node:util'
import { fc } from '../random/fast-check.ts'

/** `placed` and `paid` are events of one stream, `command` goes to the next service, and the others stay in their own. */
export type ContractName = 'job' | 'newJob' | 'command' | 'placed' | 'paid' | 'timer' | 'tick'

/** What each handler does with a message. */
export interface Script {
  readonly followUps?: readonly Operation[]
  readonly busyMs?: number
  /** The results of its first runs. The next run succeeds. */
  readonly fails?: readonly ('throw' | 'retry' | 'postpone' | 'reject')[]
}

export interface Send extends Script {
  readonly send: ContractName
  readonly key?: string
  readonly tenantId?: string
  readonly priority?: 'high' | 'low'
  /** The option by which the message is delayed. */
  readonly delay?: 'afterMs' | 'at'
  /** How a request identifies the message, so that it can be repeated. In a follow-up, either means `sendKey`. */
  readonly once?: 'idempotency' | 'messageId'
  /** Sends this many messages as one batch. Only the first follows the script. */
  readonly batchOf?: number
}

export type Operation =
  | Send
  /** The keys `debounce`, `unique` and `series` select that kind of timer. */
  | { readonly schedule: string; readonly afterMs: number; readonly priority?: Send['priority'] }
  | { readonly cancel: string }
  | {
      readonly transaction: readonly Operation[]
      /** The operations are branches of `Promise.all`, and continue after a throw. */
      readonly parallel?: true
      readonly throws?: true
      readonly independent?: true
    }

export interface HandlerSpec {
  readonly contract: ContractName
  readonly group: string
  readonly kind: 'plain' | 'transactional' | 'batch' | 'sharedCommit'
}

export type Change =
  | { readonly add: HandlerSpec }
  | { readonly move: number; readonly to: string }
  | { readonly remove: number }
  | { readonly cronSeconds: number }
  | { readonly dropMovedFrom: true }

const actions = [
  'runNow',
  'cancel',
  'skip',
  'purge',
  'erase',
  'correct',
  'moveTimer',
  'cancelTimer',
  'runSchedule',
  'unsubscribe',
  'replay',
] as const
export type OperatorAction = (typeof actions)[number]

/** `on` selects an instance, and thereby its service. */
export type Command = { readonly on: number } & (
  | { readonly request: readonly Operation[] }
  /** More jobs than a few leases take, each with a key of its own or none. */
  | {
      readonly backlog: 'rising' | 'falling' | 'scattered'
      readonly tenants?: true
      readonly priorities?: true
    }
  | { readonly repeatRequests: true }
  /** Send middleware gives a job and a timer the same idempotency key. */
  | { readonly conflictingTimer: true }
  | { readonly waitMs: number }
  | { readonly jumpMs: number }
  | { readonly freezeMs: number }
  | { readonly crashAfterCalls: number }
  | { readonly restart: true }
  /** Restarts the instance with the next generation of keys. The others keep theirs until they restart. */
  | { readonly rotateKeys: true }
  | { readonly broker: 'loseAck' | 'loseConfirm' | 'disconnect' | 'redeliverAll' | 'forgetBindings' }
  | { readonly togglePause: string }
  | { readonly redrive: true }
  | { readonly job: 'wait' | 'cancel' }
  | { readonly saga: readonly SagaAction[] }
  /** `on` also selects the message or timer. */
  | { readonly act: OperatorAction }
  /** Starts one instance of a new release beside the old ones. */
  | { readonly deploy: Change }
  | { readonly rollout: 'finish' | 'rollBack' }
)

const sagaActions = ['open', 'open', 'set', 'clear', 'job', 'throw', 'reject', 'linger', 'end'] as const
/** What a message makes the step of a saga do. One that lingers lacks its business key, and is postponed past a timeout. */
export type SagaAction = (typeof sagaActions)[number]

export interface ServiceSpec {
  readonly instances: number
  readonly handlers: readonly HandlerSpec[]
  readonly cronSeconds?: number
  /** Applies to the group `mail`, or to each tenant in all groups. */
  readonly limit?: 'concurrency' | 'rate' | 'tenantConcurrency' | 'tenantRate'
  readonly middleware?: true
  readonly ignoreAll?: true
  /** The contract `job` has a result, and a reaction to its failure. */
  readonly jobs?: true
  readonly saga?: true
}

export interface History {
  /** On a `log`, as on Kafka, all services read a stream under the same source name. */
  readonly broker: 'none' | 'queues' | 'log'
  readonly services: readonly ServiceSpec[]
  readonly commands: readonly Command[]
  /** The first generation of encryption keys; with 0, the first rotation adopts encryption. */
  readonly keys?: number
}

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
type Mix = Readonly<Record<'timers' | 'transactions' | 'faults' | 'releases', number>>
const mixes: readonly Mix[] = [
  { timers: 1, transactions: 1, faults: 1, releases: 1 },
  { timers: 1, transactions: 2, faults: 0, releases: 0 },
  { timers: 4, transactions: 0, faults: 0, releases: 0 },
  { timers: 3, transactions: 1, faults: 2, releases: 0 },
  { timers: 0, transactions: 0, faults: 0, releases: 2 },
  { timers: 0, transactions: 0, faults: 2, releases: 2 },
]

function operation(mix: Mix, depth: number): fc.Arbitrary<Operation> {
  const inner: fc.Arbitrary<readonly Operation[]> =
    depth === 0 ? fc.constant([]) : list(operation(mix, depth - 1), 3, 1)
  const send = record<Omit<Send, 'tenantId'>>({
    send: fc.constantFrom('job', 'placed', 'paid', 'command', 'newJob'),
    key: maybe(key),
    priority,
    delay: maybe(fc.constantFrom('afterMs', 'at'), 6),
    once: maybe(fc.constantFrom('idempotency', 'messageId')),
    batchOf: maybe(fc.constantFrom(2, 3), 5),
    followUps: depth === 0 ? fc.constant(undefined) : maybe(inner, 3),
    busyMs: maybe(fc.constantFrom(100, 3000), 4),
    fails: maybe(list(fc.constantFrom('throw', 'retry', 'postpone', 'reject'), 2, 1), 3),
  })
  const transaction = record<Extract<Operation, { transaction: unknown }>>({
    transaction: inner,
    parallel: maybe(yes, 3),
    throws: maybe(yes, 3),
    independent: maybe(yes, 5),
  })
  return weighted<Operation>(
    [8, send],
    [2 * mix.timers, record({ schedule: key, afterMs: fc.constantFrom(0, 2000, 20_000), priority })],
    [2 * mix.timers, record({ cancel: key })],
    [
      4 * mix.timers,
      record({
        schedule: fc.constantFrom('debounce', 'unique', 'series'),
        afterMs: fc.constantFrom(0, 8000),
      }),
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
)

const command = (mix: Mix) =>
  weighted<Command>(
    [5, record({ on: index, waitMs: fc.constantFrom(10, 1000, 5000) })],
    [16, record({ on: index, request: list(operation(mix, 2), 3, 1) })],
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
    [
      8,
      record({ on: index, saga: fc.array(fc.constantFrom(...sagaActions), { minLength: 1, maxLength: 6 }) }),
    ],
    [5, record({ on: index, job: fc.constantFrom('wait', 'cancel') })],
    [6, record({ on: index, act: fc.constantFrom(...actions) })],
    [4 * mix.releases, record({ on: index, deploy: change })],
    [3 * mix.releases, record({ on: index, rollout: fc.constantFrom('finish', 'rollBack') })],
  )

const service = record<ServiceSpec>({
  instances: fc.integer({ min: 1, max: 2 }),
  handlers: list(handler('placed', 'paid', 'job', 'command', 'timer'), 6),
  cronSeconds: maybe(cronSeconds, 3),
  limit: maybe(fc.constantFrom('concurrency', 'rate', 'tenantConcurrency', 'tenantRate')),
  middleware: maybe(yes, 3),
  ignoreAll: maybe(yes, 4),
  jobs: maybe(yes),
  saga: maybe(yes),
})

/** A failure prints the history as a literal that `runHistory` accepts. */
export const histories: fc.Arbitrary<History> = record<History>({
  commands: fc.oneof(...mixes.map((mix) => list(command(mix), 30, 1))),
  services: list(service, 2, 1),
  broker: fc.constantFrom('none', 'queues', 'log'),
  keys: fc.constantFrom(undefined, 0, 1),
}).map((history) => ({
  ...history,
  [fc.toStringMethod]: () => inspect(history, { depth: null, breakLength: 140, compact: 10 }),
}))
