/**
 * An error of an application callback. Whatever its class, it does not mean that the delivery is invalid. For example,
 * the ack policy treats a `SyntaxError` as an unparsable body, but here it may come from parsing another service's
 * error page.
 */
export class CallbackFault extends Error {
  /** Wraps what the callback threw. */
  constructor(callback: string, cause: unknown) {
    super(`${callback} failed`, { cause })
    this.name = 'CallbackFault'
  }
}
