import type { Timeout } from '@litebus/core/adapter'
import { abortableRequest } from './abortable-request.ts'
import { UnsentRequest } from './errors.ts'

type Middleware = <Args, Result>(next: (args: Args) => Result) => (args: Args) => Result

type Position = { readonly step: 'initialize'; readonly priority: 'high' } | { readonly step: 'deserialize' }

/** A command of the SQS or SNS client. Middleware on its stack does not affect the client, which may be the user's. */
interface SdkCommand {
  readonly middlewareStack: { add(middleware: Middleware, position: Position): void }
}

/**
 * Sends a command with a timeout, and throws `UnsentRequest` if it failed or timed out inside the client.
 *
 * The SDK passes on the error of a credential provider unchanged, so a refusal by STS has a name and an HTTP status like
 * one by SQS. Only the progress of the request tells them apart. The client gets its credentials and signs before the
 * step `deserialize`, which surrounds the HTTP call. A replaced `send`, as in a mock, runs no step, and its errors count
 * as those of the service.
 */
export async function sendCommand<Output>(
  command: SdkCommand,
  send: (abortSignal: AbortSignal) => Promise<Output>,
  timeout: Timeout,
): Promise<Output> {
  const request = { isInClient: false }
  const marking =
    (isInClient: boolean): Middleware =>
    (next) =>
    (args) => {
      request.isInClient = isInClient
      return next(args)
    }
  command.middlewareStack.add(marking(true), { step: 'initialize', priority: 'high' })
  command.middlewareStack.add(marking(false), { step: 'deserialize' })
  try {
    return await abortableRequest(send, timeout)
  } catch (error) {
    throw request.isInClient ? new UnsentRequest(error) : error
  }
}
