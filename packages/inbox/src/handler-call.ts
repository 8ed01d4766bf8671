import type { LeasedEnvelope } from '@litebus/core/adapter'
import type { DispatchContext } from '@litebus/processing'
import type { RegisteredHandler, DecodedRow } from '@litebus/processing/internal'

/** A message that is about to reach its handler. */
export interface HandlerCall<TTransaction> {
  readonly handler: RegisteredHandler<TTransaction>
  readonly envelope: LeasedEnvelope
  readonly row: DecodedRow
  readonly dispatch: DispatchContext
  /** Whether its job may have stored output. */
  readonly hasOutput?: (() => boolean) | undefined
}
