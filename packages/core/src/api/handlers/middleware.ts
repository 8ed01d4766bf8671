import { OptionsError } from '../errors/errors.ts'
import type { HandlerContext } from './handler-context.ts'
import { copyHandler } from './handler-faults.ts'
import { resultOfReturned, type HandlerResult } from './handler-result.ts'
import type { AnyMessageHandler, HandlerReturn } from './message-handler.ts'

/**
 * Runs around a handler, inside the handler's transaction if there is one. Unless the middleware returns `retry`, `postpone`
 * or `reject`, the result or error of `next` applies. If the middleware does not call `next`, the message is completed without
 * its handler.
 */
export type HandlerMiddleware<TTransaction = unknown> = (
  context: HandlerContext<TTransaction>,
  next: () => Promise<HandlerResult>,
  message: unknown,
) => HandlerReturn

/**
 * Wraps a handler in middleware. The first middleware of the list is the outermost.
 *
 * @throws OptionsError for a batch handler without `skipMiddleware`.
 */
export function withMiddleware<TTransaction>(
  handler: AnyMessageHandler<TTransaction>,
  middleware: readonly HandlerMiddleware<TTransaction>[],
): AnyMessageHandler<TTransaction> {
  if (middleware.length === 0 || handler.batch?.skipMiddleware === true) return handler
  if (handler.batch !== undefined) {
    throw new OptionsError('handlers', [
      `expected no middleware around the batch handler of ${handler.contract.name}, found some: middleware wraps one message, and a batch can mix tenants. Do its work in the handler and set skipMiddleware: true`,
    ])
  }
  const run = async (
    index: number,
    message: never,
    context: HandlerContext<TTransaction>,
  ): Promise<HandlerResult> => {
    const current = middleware[index]
    if (current === undefined) return resultOfReturned(await handler.handle(message, context))
    let inner: Promise<HandlerResult> | undefined
    let settled: Promise<unknown> | undefined
    const next = (): Promise<HandlerResult> => {
      inner = run(index + 1, message, context)
      settled = inner.catch(() => undefined)
      return inner
    }
    try {
      return resultOfReturned(await current(context, next, message)) ?? (await inner)
    } finally {
      // Waits for the handler even if the middleware has not awaited `next`. Otherwise the next message of the
      // ordering key could start while this handler is still running.
      await settled
    }
  }
  return { ...copyHandler(handler), handle: (message, context) => run(0, message, context) }
}
