/* The functions through which packages up to 1.2 use an `Execution`. */
import type { HandlerIdentity } from '../api/handlers/handler-context.ts'
import type { DataKey } from '../engine-kit/encryption/data-key.ts'
import { executionOf, type SagaCause } from '../execution/execution.ts'

/** Records the key of the handled message. */
export function withHandlerKey<T extends HandlerIdentity>(context: T, key: DataKey | undefined): T {
  executionOf(context).key = key
  return context
}

/** The key of the message that a handler runs for. */
export function handlerKeyOf({ sent }: HandlerIdentity): DataKey | undefined {
  return executionOf({ sent }).key
}

/** Records what the sends of a handler inherit. */
export function setSagaCause({ sent }: HandlerIdentity, cause: SagaCause): void {
  executionOf({ sent }).sagaCause = cause
}

/** Records how to list the failed steps of a handler. */
export function announceFailedSteps({ sent }: HandlerIdentity, list: () => HandlerIdentity[]): void {
  executionOf({ sent }).failedSteps = list
}
