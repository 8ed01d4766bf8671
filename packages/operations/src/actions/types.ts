import type { Axis, WorkCount } from '@litebus/core/adapter'
import type { RerunRequest } from '../reruns.ts'
import type { SagaSelection } from '../sagas.ts'
import type { SendPlan, SendRequest, SendResult } from '../sends/types.ts'
import type { MessageSelection } from '../service-types.ts'
import type { PlannedStep, StepRerunRequest } from '../step-reruns/types.ts'
import type { SignalRequest, SignalSelection } from '../workflows/signals.ts'

/** What an operator can do. */
export type Action =
  | Change
  | ({ readonly action: 'rerun' } & (RerunRequest | StepRerunRequest))
  | ({ readonly action: 'signal' } & (SignalRequest | SignalSelection))
  | ({ readonly action: 'send' } & SendRequest)

/** A change to stored messages, a timer, a saga instance, a schedule or a subscription. */
export type Change =
  | ({
      readonly action: 'runNow' | 'cancel' | 'skip' | 'purge'
      /** Only for `cancel`. With false, workflows are set aside like other messages. A begun one without `onCancel` needs that. @defaultValue true */
      readonly cleanup?: boolean | undefined
    } & MessageSelection)
  | {
      readonly action: 'correct'
      readonly axis?: Axis | undefined
      readonly id: string
      readonly body: Uint8Array | string
    }
  | ({ readonly contract: string; readonly key: string; readonly tenant?: string | undefined } & (
      { readonly action: 'cancelTimer' } | { readonly action: 'moveTimer'; readonly to: Date }
    ))
  | ({
      readonly action: 'endSaga'
      /** Lets the next start replace the instance, also if it is aborted already. @defaultValue false */
      readonly freeKey?: boolean | undefined
    } & SagaSelection)
  | {
      readonly action: 'runSchedule'
      readonly name: string
      /** Requests the run although the schedule has run within 24 hours, or is about to. @defaultValue false */
      readonly again?: boolean | undefined
    }
  | { readonly action: 'unsubscribe'; readonly contract: string; readonly group: string }

/** Who acts, and how far. */
export interface ActionApproval {
  /** Who acts, for the audit. */
  readonly actor: string
  /** Why, for the audit. */
  readonly reason: string
  /** The most messages to change, such as a confirmed `count`. @defaultValue those that match at the start */
  readonly limit?: number | undefined
  /** Leaves the messages that were stored after this time, such as `countedAt` of a preview. @defaultValue the start */
  readonly storedBy?: Date | undefined
}

/** What an action would do, or has done. */
export interface ActionResult {
  /** The number of messages. A timer, a saga or a run of a schedule counts as one. */
  readonly count: number
  /** The child jobs that change with them; absent if there are none. */
  readonly relatives?: number
  /** Those of `count` whose cancellation is stored, and that run again to clean up; absent if there are none. */
  readonly cleaningUp?: number
  /** Consequences that the operator should know. */
  readonly notes: readonly string[]
}

/** What an action would do. */
export interface ActionPlan extends ActionResult {
  /** When it was made. */
  readonly countedAt: Date
  /** Why `act` would refuse it. */
  readonly refusal?: string
  /** Those of the given `ids` that it would leave unchanged; absent if there are none. */
  readonly unmatchedIds?: readonly string[]
  /** For a rerun: what its messages have sent before, by contract, as far as it is retained. */
  readonly sent?: readonly WorkCount[]
  /** For a rerun from a step: that step and the later ones. */
  readonly steps?: readonly PlannedStep[]
  /** For a signal: the step that would receive it. Empty if the workflows wait in different steps, or keep it for a later one. */
  readonly step?: string
}

/** Plans and performs actions. */
export interface Actions {
  /** Validates a new job, and describes its rows. */
  preview(action: { readonly action: 'send' } & SendRequest): Promise<SendPlan>
  /** Validates an action and counts its messages, without changing anything. */
  preview(action: Action): Promise<ActionPlan>
  /** Audits a new job without its payload, and stores it. */
  act(action: { readonly action: 'send' } & SendRequest, approval: ActionApproval): Promise<SendResult>
  /**
   * Performs an action. Messages are changed in batches, each of which is audited in its own transaction.
   *
   * @throws InvalidOperationError if its object does not exist or does not allow it, or its plan has a `refusal`.
   */
  act(action: Action, approval: ActionApproval): Promise<ActionResult>
}

/** The two halves of one kind of action. */
export interface Planner<TRequest, TPlan = ActionPlan, TResult = ActionResult> {
  preview(request: TRequest): Promise<TPlan>
  act(request: TRequest, approval: ActionApproval): Promise<TResult>
}
