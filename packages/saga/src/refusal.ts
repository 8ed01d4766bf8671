import { postpone, type HandlerResult } from '@litebus/core'
import type { Hold } from '@litebus/core/adapter'
import { deploymentDelayMs } from '@litebus/processing/internal'

/** Ends a step. Its message becomes a dead letter, and nothing that the step has written remains. */
export class Refusal extends Error {
  readonly code: string
  /** The age until which the message waits instead, because another release may be able to handle it. */
  readonly releaseWaitMs: number | undefined

  constructor(code: string, reason: string, { releaseWaitMs }: { readonly releaseWaitMs?: number } = {}) {
    super(reason)
    this.code = code
    this.releaseWaitMs = releaseWaitMs
  }
}

/** Refuses a start whose key is taken. Its instance has not failed, so no `failureOf` reaction runs. */
export class RepeatedStart extends Refusal {}

/** Postpones a message with a reason for operators. The older it is, the longer the delay. */
export function holdBack(createdAt: Date, now: number, hold: Hold): HandlerResult {
  return { ...postpone({ afterMs: deploymentDelayMs(createdAt, now) }), hold }
}
