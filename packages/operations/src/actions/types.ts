import type { Axis, Effects } from '@litebus/core/adapter'
import { type RedrivePace, type RedriveRequest } from '@litebus/redrive'
import type { LimitAction } from '../limits.ts'
import type { ReplayAction } from '../replay/types.ts'
import type { RerunRequest } from '../reruns.ts'
import type { SagaSelection } from '../sagas.ts'
import type { SendPlan, SendRequest, SendResult } from '../sends/types.ts'
import type { MessageSelection, WithContract } from '../service-types.ts'
import type { StepRerunRequest } from '../step-reruns/types.ts'
import type { SignalRequest, SignalSelection } from '../workflows/signals.ts'
import { type ActionApproval, type ActionPlan, type ActionResult } from './plan-types.ts'

/** What an operator can do. */
export type Action =
  | Change
  | LimitAction
  | ReplayAction
  | ({ readonly action: 'redrive' } & RedriveSelection)
  | ({ readonly action: 'rerun' } & (RerunRequest | StepRerunRequest))
  | ({ readonly action: 'signal' } & (SignalRequest | SignalSelection))
  | ({ readonly action: 'send' } & SendRequest)

/** A change to stored messages, a timer, a saga instance, a schedule or a subscription. */
export type Change =
  | ({
      readonly action: 'runNow' | 'cancel' | 'skip' | 'purge'
      /** Only for `cancel`. With false, workflows are cancelled without any cleanup. A begun one without `onCancel` needs that. @defaultValue true */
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

/** Selects the dead letters of a redrive, and sets its pace. It takes a skipped one only by id, and a cancelled message also by its state, reason or cause. */
export interface RedriveSelection
  extends MessageSelection, RedrivePace, Pick<RedriveRequest, 'alone' | 'maxRedrives'> {}

/** Plans and performs actions. */
export interface Actions {
  /** Validates a new job, and describes its rows. */
  preview(action: WithContract<{ readonly action: 'send' } & SendRequest>): Promise<SendPlan>
  /** Validates an action and plans it, without changing anything. */
  preview(action: WithContract<Action>): Promise<ActionPlan>
  /** Audits a new job without its payload, and stores it. */
  act(
    action: WithContract<{ readonly action: 'send' } & SendRequest>,
    approval: ActionApproval,
  ): Promise<SendResult>
  /**
   * Performs an action in audited batches. After an error, call it again with the same bounds to finish it.
   *
   * @throws RefusedActionError if its plan has a `refusal`, or its id was used with other fields.
   * @throws InvalidOperationError if its object does not exist.
   */
  act(action: WithContract<Action>, approval: ActionApproval): Promise<ActionResult>
  /** What the audit records of an action other than a new job; undefined if it has changed nothing. */
  effectsOf(actionId: string): Promise<Effects | undefined>
}
