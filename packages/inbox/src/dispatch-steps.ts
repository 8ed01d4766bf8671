import type { HandlerContext, MessageContract, StoredMessage } from '@litebus/core'
import type { DecodedMessage, LeasedEnvelope } from '@litebus/core/adapter'
import type { DispatchContext, DispatchOutcome } from '@litebus/processing'

export type Outcome = DispatchOutcome | Promise<DispatchOutcome>

/** Checks that leased messages may start, and then calls `run` with a test for those that were cancelled. */
export type Admit = (
  envelopes: readonly [LeasedEnvelope, ...LeasedEnvelope[]],
  context: DispatchContext,
  run: (isCancelled: (envelope: LeasedEnvelope) => boolean) => Outcome,
) => Outcome

/** The steps of a dispatch that features supply, in order. `TRow` carries their data from one step to the next. */
export interface DispatchSteps<TRow extends DecodedMessage> {
  decode(message: StoredMessage): TRow | Promise<TRow>
  /** Whether the time that an asynchronous `decode` took does not count towards the handler's timeout. */
  restartsTimeout(row: TRow): boolean
  admissionOf(contract: MessageContract<unknown>): Admit
  afterHandler(context: HandlerContext, outcome: DispatchOutcome): Outcome
  /**
   * The outcome of an error after which the message waits without using an attempt. Only for a handler that has not run or
   * was rolled back: any other would repeat its effects without end.
   */
  waitAfter(error: unknown): DispatchOutcome | undefined
}
