/* What the application saw during a history. The model judges nothing else. */
import type { HandlerSpec, ServiceSpec } from './history.ts'
import { IncidentJournal } from './incidents/journal.ts'
import type { SagaMessage, Span } from './observations.ts'
import { TripJournal } from './trips/journal.ts'
import { LoanJournal } from './loans/journal.ts'
import { WorkerJournal } from './workers/journal.ts'

/** The codes of a script that fails for good. */
export const permanentCodes = ['REJECTED_FOR_GOOD', 'RETRIED_FOR_GOOD']
export const rawRollbackCode = 'INVALID_OPERATION'
/** The default of a worker. */
export const maxAttempts = 10

/** A `bus.transaction`, or the transaction of a handler. It writes its `start` as an application row. */
export interface Scope extends Span {
  /** The transaction that it should join. */
  readonly parent: Scope | undefined
  /** The last step of its work, before the commit. */
  workEnd?: number
  /** What the application was told; absent after a crash, and for a handler that returned. */
  result?: 'resolved' | 'rejected'
}

/** One call of the bus. Repeated requests and the attempts of a handler use the same label. */
export interface Call extends Span {
  readonly label: string
  readonly method: 'send' | 'schedule' | 'cancel'
  readonly contract: string
  readonly service: string
  readonly receivers: readonly string[]
  /** The ordering key, which is also the key of a timer. */
  readonly key: string | undefined
  readonly scope: Scope | undefined
  readonly priority?: string | undefined
  readonly tenantId?: string | undefined
  readonly skipsOverlap?: true | undefined
  endMs: number
  /** The outcome; `refused` if it reported no effect; absent after a crash. */
  answer?: string
}

/** A handler through all releases of its service. */
export interface Subscriber extends Pick<HandlerSpec, 'contract' | 'kind'> {
  readonly name: string
  readonly service: string
  /** It must get the messages sent after this step. Infinite until its release has started, and after its removal. */
  since: number
  /** The step of its first move to another group. */
  movedAt: number
}

/** One run of a handler on one message. If it joins the transaction of other runs, it writes its `start` as an application row. */
export interface Run extends Span {
  readonly label: string
  readonly subscriber: Subscriber
  readonly group: string
  readonly messageId: string
  readonly body: string
  readonly tenantId: string | undefined
  readonly timeMs: number
  /** When its message was stored, since the epoch. */
  readonly storedMs: number
  /** When it ended, since the epoch. */
  endedMs?: number
  readonly scope: Scope | undefined
  readonly attempt: number
  succeeded: boolean
  /** Whether its signal was aborted when it ended. */
  isAborted?: boolean
  /** The earliest time for which it has asked to run again. An operator can lift it. */
  againMs?: number
}

/** An operator's change to one row. It ends when the row is redriven. */
interface RowAction extends Span {
  readonly action: 'cancel' | 'skip' | 'purge' | 'correct' | 'erase'
  readonly id: string
  readonly messageId: string
  readonly label: string
}

/** The state of a service at one step, and what the operations API said about it. */
export interface Inspection {
  readonly step: number
  readonly paused: readonly string[]
  /** `group/contract` of each running handler. */
  readonly handled: readonly string[]
  readonly findings: readonly string[]
  /** The unfinished rows of the inbox, in the order in which they were stored. */
  readonly rows: readonly (Record<'id' | 'group' | 'contract' | 'state' | 'lane', string> & {
    isDue: boolean
    reason: string | undefined
  })[]
}

/** The receipt of a job with a result, and what callers were told about it. */
export interface SentJob extends Pick<Call, 'label' | 'service' | 'scope'> {
  readonly id: string
  /** `start` is infinite for the state at the end. */
  readonly answers: { start: number; state: string; result?: unknown }[]
  cancelledAt?: number
}

/** A step of a saga. It writes `step` as an application row. */
export interface SagaRun extends SagaMessage {
  readonly step: number
  readonly atMs: number
  readonly isLate?: boolean
}

export class Journal {
  /** The size of each service's concurrency limit. */
  readonly slots = new Map<string, number | undefined>()
  /** The messages in an outbox at the end of an outage. */
  readonly heldBack: { label: string; failures: number }[] = []
  readonly calls: Call[] = []
  /** The earliest start of each delayed message, by label. */
  readonly dueMs = new Map<string, number>()
  readonly runs: Run[] = []
  readonly jobs: SentJob[] = []
  /** Those whose send was confirmed. */
  readonly sagaMessages: (SagaMessage & { readonly step: number })[] = []
  readonly sagaRuns: SagaRun[] = []
  readonly sagaStates = new Map<string, readonly number[]>()
  readonly loans = new LoanJournal()
  readonly incidents = new IncidentJournal()
  readonly trips = new TripJournal()
  readonly workers = new WorkerJournal()
  readonly warnings: { text: string; fields: Readonly<Record<string, unknown>>; step: number }[] = []
  /** Runs of the reaction to a failed job. Each writes its step as an application row. */
  readonly reactions: { step: number; label: string }[] = []
  /** What the workers leased. */
  readonly batches: (Span & {
    owner: string
    startMs: number
    labels: readonly string[]
    messageIds: readonly string[]
    priorities: readonly (string | undefined)[]
  })[] = []
  /** The batches that were leased by primary key. */
  readonly claims: { group: string; startMs: number; labels: readonly string[] }[] = []
  /** For each row whose claim got no answer, the attempt of its next lease. */
  readonly lostClaims = new Map<string, number | undefined>()
  readonly actions: RowAction[] = []
  readonly inspections: Inspection[] = []
  readonly pendingTimers: { service: string; key: string; step: number; dueMs: number }[] = []
  /** The services that have a recurring timer at the end. */
  readonly remainingSeries = new Set<string>()
  /** When each instance with a schedule was running. */
  readonly schedules = new Map<
    object,
    { service: string; periodMs: number; fromMs: number; untilMs: number }
  >()
  readonly scopes: Scope[] = []
  readonly subscribers: Subscriber[] = []
  readonly pauses: { service: string; group: string; fromMs: number; untilMs: number }[] = []
  readonly limits = new Map<string, ServiceSpec['limit']>()
  readonly deadLetters: { label: string; code: string; attempt: number }[] = []
  /** The requests of each `unrelated` command, and the step at which the wait for them ended. */
  readonly unrelated: { label: string; end: number }[] = []
  /** Likewise for each `burst`. */
  readonly bursts: { label: string; end: number }[] = []
  /** The locks of a transaction after a large batch. */
  readonly lockCounts: { label: string; locks: number }[] = []
  readonly orderedRequests: { label: string; isVictim: boolean }[] = []
  /** The size and duration of a `flood`, and the lease calls of its group while it lasted. */
  flood: { rows: number; leaseCalls: number; ms: number } | undefined
  /** Messages whose first recorded lease was not their first: a crash has cut off the response to that one. */
  readonly leasedUnseen = new Set<string>()
  /** The lease calls of the group `mail`. */
  leaseCalls = 0
  /** The rows that a database has read from its inbox queues. */
  rowsRead: number | undefined
  /** The lost wake-ups, if the store has a repair pass. */
  repairs: number | undefined
  /** Whether a handler has ended its transaction by SQL. */
  hasRawRollback = false
  /** Errors that the history gave no reason for. */
  readonly errors: string[] = []
  /** Work that was left at the end. */
  unfinished: readonly string[] = []
  /** The application rows that exist at the end. */
  committed: ReadonlySet<number> = new Set()
  /** Whether no lease can have been lost. */
  isCalm = true
  /** Whether storage calls take no time, and instances were always running. */
  isInstant = true
  #steps = 0

  /** Whether rules can rely on exact times. */
  get isExact(): boolean {
    return this.isCalm && this.isInstant
  }

  step(): number {
    return (this.#steps += 1)
  }

  beginScope(parent?: Scope): Scope {
    const scope = { ...this.begin(), parent }
    this.scopes.push(scope)
    return scope
  }

  begin(): Span {
    return { start: this.step(), end: Infinity }
  }
}
