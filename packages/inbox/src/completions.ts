/* Takes what jobs and sagas have left in `Execution.completion` to the store. */
import type { HandlerContext } from '@litebus/core'
import type { Completion } from '@litebus/core/adapter'
import { executionOf } from '@litebus/core/internal'
import type { DispatchContext, DispatchOutcome } from '@litebus/processing'

/** For a message that the dispatcher completes itself. It has no context if its handler was skipped. */
export function completionOf(context: HandlerContext | undefined, dispatch: DispatchContext): Completion {
  return { ...(context && executionOf(context).completion), runMs: dispatch.runMs() }
}

/** For a message that the processor completes. */
export function withCompletion(context: HandlerContext, outcome: DispatchOutcome): DispatchOutcome {
  const completion = outcome.kind === 'succeeded' ? executionOf(context).completion : undefined
  return completion === undefined ? outcome : { kind: 'succeeded', completion }
}
