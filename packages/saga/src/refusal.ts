import { postpone, type HandlerResult } from '@litebus/core'
import { deploymentDelayMs, type Hold } from '@litebus/core/adapter'

/** Ends a step. Its message becomes a dead letter, and nothing that the step has written remains. */
export class Refusal extends Error {
  readonly code: string
  /** Whether another release may be able to handle the message, so that it waits first. */
  readonly needsOtherRelease: boolean

  constructor(
    code: string,
    reason: string,
    { needsOtherRelease = false }: { readonly needsOtherRelease?: boolean } = {},
  ) {
    super(reason)
    this.code = code
    this.needsOtherRelease = needsOtherRelease
  }
}

/** Postpones a message with a reason for operators. The older it is, the longer the delay. */
export function holdBack(createdAt: Date, now: number, hold: Hold): HandlerResult {
  return { ...postpone({ afterMs: deploymentDelayMs(createdAt, now) }), hold }
}
