import type { Clock, Logger } from '@litebus/core'
import type { RedriveAudit } from '@litebus/core/adapter'
import type { RedrivePace, RedriveRequest } from './arguments.ts'
import type { DeadLetter, DeadLetterFilter } from './dead-letter.ts'
import type { GroupReport } from './execute.ts'
import type { DeadLetterGroup } from './groups.ts'
import type { Approval, Credentials } from './guard.ts'
import type { DeadLetterPlace } from './place.ts'
import type { RedrivePlan } from './plan.ts'

/** Options of {@link createRedrive}. */
export interface RedriveOptions {
  /** The places that store dead letters. */
  readonly places: readonly DeadLetterPlace[]
  /** Records each step. Any process that reads the same audit can resume a redrive. */
  readonly audit: RedriveAudit
  /**
   * The application's users, which may read dead letters but not change them.
   * @defaultValue nobody may change anything
   */
  readonly credentials?: Credentials
  /**
   * How long the audit is kept, in milliseconds: each redrive and purge deletes older records first. If a log such as
   * Kafka retains dead letters for longer, redriven ones are listed again.
   * @defaultValue 365 days
   */
  readonly auditRetentionMs?: number
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** The clock. @defaultValue the clock of the machine */
  readonly clock?: Clock
}

/** What was found in all places. */
export interface DeadLetterOverview {
  /** The largest group first. */
  readonly groups: readonly DeadLetterGroup[]
  /** Names of places that have, or may have, more dead letters than were read. */
  readonly cutOff: readonly string[]
  /** The places in `cutOff` that only may have more, since they show one dead letter of each ordering key at a time; absent if there are none. */
  readonly uncertain?: readonly string[]
  /** For the places in `cutOff`, the number of messages that their broker reports, whatever the filter. */
  readonly totals?: Readonly<Record<string, number>>
  /** Names of places that could not be read; the notes say why. */
  readonly unread: readonly string[]
  /** Notes for the operator, such as the side effects of reading. */
  readonly notes: readonly string[]
}

/** How a plan is executed. */
export interface ExecuteOptions extends RedrivePace {
  /** The approval for this operation. */
  readonly approval: Approval
  /** Ends the redrive after its current batch. `execute` then rejects with the signal's reason. */
  readonly signal?: AbortSignal
  /** Called after each batch with the progress of its group. */
  readonly onProgress?: (report: GroupReport) => void
}

/** How the letters of a plan are deleted. */
export interface PurgeOptions {
  /** The approval for this operation. */
  readonly approval: Approval
  /** Called after each batch with the number deleted so far. */
  readonly onProgress?: (purged: number) => void
}

/** What a redrive has done. */
export interface RedriveReport {
  /** Its id. */
  readonly redriveId: string
  /** The result for each group. */
  readonly groups: readonly GroupReport[]
}

/** Dead letters of several places in one list. */
export interface Redrive {
  /** Groups by cause. Stores count all their dead letters; from a broker, at most `limit` are read. */
  groups(filter?: DeadLetterFilter & { readonly limit?: number }): Promise<DeadLetterOverview>
  /** Letters one by one, at most `limit` (default 100). */
  list(filter?: DeadLetterFilter & { readonly limit?: number }): Promise<readonly DeadLetter[]>
  /** Plans what a redrive would do; needs no approval. */
  plan(request?: RedriveRequest): Promise<RedrivePlan>
  /**
   * Redrives the dead letters of a plan, each group in its own stages. Dead letters of one ordering key keep their order.
   * A resumed redrive also completes the audit of the interrupted batch, even if its plan is empty.
   *
   * @throws InvalidOperationError when the guard refuses a batch; earlier batches are complete, and a plan with the
   * same id resumes the redrive.
   */
  execute(plan: RedrivePlan, options: ExecuteOptions): Promise<RedriveReport>
  /**
   * Deletes the dead letters of a plan.
   *
   * @throws InvalidOperationError as `execute` does.
   */
  purge(plan: RedrivePlan, options: PurgeOptions): Promise<number>
}
