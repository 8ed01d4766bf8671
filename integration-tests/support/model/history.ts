/* The inputs of the model test: a system of services, and what happens to it. Indexes wrap around, so any list is valid. */

/** `placed` and `paid` are events of one stream, `command` goes to the next service, and the others stay in their own. */
export type ContractName = 'job' | 'newJob' | 'command' | 'placed' | 'paid' | 'timer' | 'tick'

/** What each handler does with a message. */
export interface Script {
  readonly followUps?: readonly Operation[]
  /** Further follow-ups, one list for each of its `fails` and one for the success: a retry resumes, or does different work. */
  readonly parts?: readonly (readonly Operation[])[]
  readonly busyMs?: number
  /** The results of its first runs. The next run succeeds. `rollback` ends the transaction by SQL. */
  readonly fails?: readonly ('throw' | 'retry' | 'postpone' | 'reject' | 'rollback')[]
  /** The result of all later runs, instead of a success. The operator purges the dead letter. */
  readonly failsForGood?: 'retry' | 'reject'
}

/** In a `block`, a brief hold lasts until the unrelated work starts, and a long one to the end. */
export type Hold = 'brief' | 'long'

export interface Send extends Script {
  readonly send: ContractName
  /** Without it, no two sends of a handler are equal. */
  readonly body?: string
  readonly key?: string
  readonly tenantId?: string
  readonly priority?: 'high' | 'low'
  /** The option by which the message is delayed. */
  readonly delay?: 'afterMs' | 'at'
  /** How a request identifies the message, so that it can be repeated. In a follow-up, either means `sendKey`. */
  readonly once?: 'idempotency' | 'messageId'
  /** Sends this many messages as one batch. Only the first follows the script. */
  readonly batchOf?: number
  /** In a transaction on PostgreSQL, it calls `enqueue`. Its service needs `fromSql`. */
  readonly fromSql?: true
}

/** `uniqueSend` and `uniqueBatch` are sent with `uniqueKey`. */
export const triggerKeys: readonly string[] = ['debounce', 'unique', 'uniqueSend', 'uniqueBatch']

export interface Schedule extends Pick<Send, 'priority' | 'fails'> {
  /** The key. `series` and the `triggerKeys` select that kind of timer. */
  readonly schedule: string
  readonly afterMs: number
  /** For a series, whose handler then takes longer than its interval. */
  readonly skipsOverlap?: true
}

export type Operation =
  | Send
  | Schedule
  | { readonly cancel: string }
  | { readonly sleepMs: number }
  | { readonly hold: Hold }
  /** Updates this application row in the current transaction. */
  | { readonly lock: number }
  | { readonly crash: true }
  | {
      readonly transaction: readonly Operation[]
      /** The operations are branches of `Promise.all`, and continue after a throw. */
      readonly parallel?: true
      readonly throws?: true
      readonly independent?: true
      /** Its very first try is rolled back, and the caller repeats it. */
      readonly retried?: true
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
  /** Moves the handlers of what the saga `loan` sends. */
  | { readonly hasMovedDesk: true }

export const actions = [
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

export type Outage = 'refusing' | 'unreachable'

/** `on` selects an instance, and thereby its service. */
export type Command = { readonly on: number } & (
  | {
      readonly request: readonly Operation[]
      /** This many such requests run at once. */
      readonly copies?: number
      /** The next commands do not wait for it. */
      readonly background?: true
      /** All concurrent work locks rows in ascending order. */
      readonly locksInOrder?: true
    }
  /** Once earlier work has finished, makes a request. It or its handler stays in a `hold` during the other commands. */
  | { readonly block: readonly Operation[]; readonly meanwhile: readonly Command[] }
  /** In a `block`: requests that share nothing with the blocked work. It waits until their messages are handled. */
  | { readonly unrelated: readonly Operation[] }
  /** In a `block`: this tenant, which is at its limit, has a long backlog during the other commands. */
  | { readonly flood: string; readonly meanwhile: readonly Command[] }
  /** Concurrent triggers of this key, every second one in a transaction. It waits for them, and for a run. */
  | { readonly burst: string; readonly copies: number }
  /** An urgent job after slow jobs with long keys, or a long key before a backlog that renews itself. */
  | { readonly overload: 'bulk' | 'steady' }
  /** Ends all faults, and waits until all work has finished. */
  | { readonly drain: true }
  /**
   * Delays each call of one storage method, or random writes to the database. With `outcome`, the next lease of the instance
   * ends after `ms`, and its outcomes arrive only after that.
   */
  | {
      readonly lag: 'settle' | 'lease' | 'renew' | 'saveInTransaction' | 'release' | 'wire' | 'outcome'
      readonly ms: number
    }
  /** More jobs than a few leases take, each with a key of its own or none. */
  | {
      readonly backlog: 'rising' | 'falling' | 'scattered'
      readonly tenants?: true
      readonly priorities?: true
    }
  | { readonly repeatRequests: true }
  /** Repeats the latest request this many times at once, in the background and without its transactions. */
  | { readonly duplicates: number }
  /** Send middleware gives a job and a timer the same idempotency key. */
  | { readonly conflictingTimer: true }
  | { readonly waitMs: number }
  | { readonly jumpMs: number }
  | { readonly freezeMs: number }
  | { readonly crashAfterCalls: number }
  | { readonly restart: true }
  /** On PostgreSQL, the next statement of the instance that claims a row commits, but its answer is lost. */
  | { readonly loseClaim: true }
  /** On PostgreSQL, starts an instance on the packages of the previous release of LiteBus. */
  | { readonly previousPackages: true }
  /** Restarts the instance with the next generation of keys. The others keep theirs until they restart. */
  | { readonly rotateKeys: true }
  | { readonly broker: 'loseAck' | 'loseConfirm' | 'disconnect' | 'redeliverAll' | 'forgetBindings' }
  /** During the other commands, the broker refuses all publishes, or all connections. */
  | { readonly outage: Outage; readonly meanwhile: readonly Command[] }
  | { readonly togglePause: string }
  | { readonly redrive: true }
  | { readonly job: 'wait' | 'cancel' }
  | { readonly saga: readonly SagaAction[] }
  | { readonly loan: readonly LoanAction[] }
  /** The application cancels a job of the saga `loan`, or an operator purges or cancels it. */
  | { readonly endLoanJob: 'cancel' | 'purge' | 'operator' }
  /** Starts an instance from before that saga, for which its job is a plain message. */
  | { readonly formerRelease: true }
  /** Starts an instance whose saga lacks one step, but which sends the messages for it. */
  | { readonly lacksLoanStep: true }
  /** The compensation of one instance of that saga is blocked while the timeout of another is due. */
  | { readonly blockCompensation: true }
  /** Another service answers that saga after its key has started again. */
  | { readonly lateReply: true }
  /** That saga gets deliveries whose encryption key cannot be fetched for this long. */
  /** The partition `west` of the service is down, while another service publishes for each tenant. */
  | { readonly partitionOutageMs: number }
  | { readonly keyOutageMs: number }
  | { readonly errand: Errand }
  | { readonly trip: TripAction }
  | { readonly survey: SurveyAction }
  /** Something goes wrong in two services with `visits`, and an operator follows the runbook. It must precede other work. */
  | { readonly incident: Incident }
  /** Stops all instances. During these commands, the service is a serverless function. */
  | { readonly shortLived: readonly Command[] }
  /** In `shortLived`: one invocation. */
  | { readonly invoke: 'runOnce' | 'drain'; readonly timeoutMs: number }
  /** In `shortLived`: after days, a script with default options drains, or runs meet a message without a handler. */
  | { readonly daysLater: 'script' | 'orphan' }
  /** In `shortLived`: this time passes at once. */
  | { readonly idleMs: number }
  /** `on` also selects the message or timer. */
  | { readonly act: OperatorAction }
  /** Starts one instance of a new release beside the old ones. */
  | { readonly deploy: Change }
  | { readonly rollout: 'finish' | 'rollBack' }
)

export const sagaActions = [
  'open',
  'open',
  'set',
  'clear',
  'job',
  'throw',
  'reject',
  'linger',
  'race',
  'end',
] as const
/**
 * What a message makes the step of a saga do. Two lack their business key: `linger` is postponed past a timeout, and `race`
 * is slow, so that other steps compete for the instance.
 */
export type SagaAction = (typeof sagaActions)[number]

export const loanActions = [
  'start',
  'start',
  'use',
  'ask',
  'job',
  'slowJob',
  'badJob',
  'badCommand',
  'slowBadCommand',
  'linger',
  'reject',
  'end',
] as const
/** A message for the saga `loan`. `ask` is a job with a result. What `badJob` and `badCommand` send fails, and is compensated. */
export type LoanAction = (typeof loanActions)[number]

export const errands = ['quick', 'lenient', 'strict', 'endless', 'stuck', 'patient'] as const
/**
 * Messages whose handlers have options of their own. Three time out: `patient` has a long fixed backoff, `lenient` three attempts, and
 * `strict` only one. In a serverless function, `endless` runs until it is aborted, and `stuck` ignores that in its transaction.
 */
export type Errand = (typeof errands)[number]

/**
 * Each booking of a `bumpy` trip fails once, and of a `stranded` one until it is a dead letter. A trip `abroad` begins with a slow
 * step under a `catch`, which loses its storage once and fails in each stop. Its history must have no crash.
 */
export type TripAction = 'smooth' | 'bumpy' | 'stranded' | 'abroad' | 'cancel'

/** Sends a workflow with limited steps, one of which may ask for a hold, or changes their limits as an operator. */
export type SurveyAction = 'plain' | 'holdGroup' | 'holdKey' | 'lower' | 'reset'

export type Incident = 'replay' | 'erasure' | 'lostKey' | 'restore' | 'rerun' | 'flood'

export interface ServiceSpec {
  readonly instances: number
  readonly handlers: readonly HandlerSpec[]
  readonly cronSeconds?: number
  /** Applies to the group `mail`, or to each tenant in all groups. */
  readonly limit?: 'concurrency' | 'rate' | 'tenantConcurrency' | 'tenantRate'
  /** The size of a concurrency limit. @defaultValue 1 */
  readonly slots?: number
  readonly middleware?: true
  readonly ignoreAll?: true
  /** The contract `job` has a result, and a reaction to its failure. */
  readonly jobs?: true
  readonly errands?: true
  readonly trips?: true
  readonly fromSql?: true
  /** It has the handlers for incidents; with `archived`, also a second group for their event. */
  readonly visits?: 'handled' | 'archived'
  readonly saga?: true
  /** It has the saga `loan`, with or without `restart`. A `former` release has only the handlers of what that sends. */
  readonly loans?: 'restart' | 'once' | 'former'
}

export interface History {
  /** On a `log`, as on Kafka, all services read a stream under the same source name. */
  readonly broker: 'none' | 'queues' | 'log'
  readonly services: readonly ServiceSpec[]
  readonly commands: readonly Command[]
  /** The first generation of encryption keys; with 0, the first rotation adopts encryption. */
  readonly keys?: number
}

/** Whether a service has the feature that a command uses. */
export function canRun(
  { saga, jobs, loans, errands, trips }: Omit<ServiceSpec, 'handlers'>,
  command: Command,
): boolean {
  if (
    [
      'loan',
      'endLoanJob',
      'formerRelease',
      'lacksLoanStep',
      'blockCompensation',
      'lateReply',
      'keyOutageMs',
    ].some((name) => name in command)
  )
    return loans === 'restart' || loans === 'once'
  if ('trip' in command || 'survey' in command) return trips === true
  if ('errand' in command) return errands === true
  return 'saga' in command ? saga === true : !('job' in command) || jobs === true
}
