import { ArgumentError, type SendReceipt } from '@litebus/core'
import type { OutgoingMessage, SendMiddleware } from '../bus-options.ts'
import type { Slotted } from './write-rounds.ts'

/** A message in the send pipeline. */
export type Outgoing<TTransaction> = Slotted<OutgoingMessage<TTransaction>> & {
  /** With a partitioned storage, set after the middleware. */
  readonly partition?: string
  /** Set by a rerun: it gets the id that a retry would give it, but is not stored. */
  readonly isWithheld?: true
}

/** Stores an outgoing message. */
export type Write<TTransaction> = (outgoing: Outgoing<TTransaction>) => Promise<SendReceipt>

/** Chooses the write of a message that has passed all steps. */
export type Route<TTransaction> = (outgoing: Outgoing<TTransaction>) => Write<TTransaction>

/**
 * Returns the message for the next step. To act on the receipt, it calls `next` instead and returns a promise. It must
 * await nothing before that call: the caller may not await the send, and its transaction could end first.
 */
export type SendStep<TTransaction> = (
  outgoing: Outgoing<TTransaction>,
  next: Write<TTransaction>,
) => Outgoing<TTransaction> | Promise<SendReceipt>

/** Passes a message through the steps, and writes it where `route` says. */
export type SendPipeline<TTransaction> = (
  outgoing: Outgoing<TTransaction>,
  route: Route<TTransaction>,
) => Promise<SendReceipt>

/** Joins steps in a loop, so that only those that call `next` appear in a stack trace. */
export function pipelineOf<TTransaction>(
  steps: readonly SendStep<TTransaction>[],
): SendPipeline<TTransaction> {
  const runSteps = async (
    outgoing: Outgoing<TTransaction>,
    route: Route<TTransaction>,
    remaining = steps,
  ): Promise<SendReceipt> => {
    for (const [index, step] of remaining.entries()) {
      const result = step(outgoing, (changed) => runSteps(changed, route, remaining.slice(index + 1)))
      if ('then' in result) return result
      outgoing = result
    }
    return route(outgoing)(outgoing)
  }
  return runSteps
}

/** Makes a step of send middleware. */
export function middlewareStep<TTransaction>(
  middleware: SendMiddleware<TTransaction>,
): SendStep<TTransaction> {
  return async (outgoing, next) => {
    const { options } = outgoing
    let inner: Promise<SendReceipt> | undefined
    const receipt = (await middleware(outgoing, (more = {}) => {
      const headers = more.headers === undefined ? {} : { headers: { ...options.headers, ...more.headers } }
      inner = next({ ...outgoing, options: { ...options, ...more, ...headers } })
      inner.catch(() => undefined)
      return inner
    })) as SendReceipt | undefined
    const result = receipt ?? inner
    if (result !== undefined) return result
    throw new ArgumentError(
      'expected send middleware to return next(), found that it did not call it; nothing was written',
    )
  }
}
