/** What a publish fault does. */
export interface PublishFault {
  /** The outcome that the publisher sees. */
  readonly status: 'rejected' | 'ambiguous' | 'unavailable'
  /** For `ambiguous`: the message arrived all the same. @defaultValue false */
  readonly stored?: boolean
  /** Number of publishes affected. @defaultValue 1 */
  readonly times?: number
}

/** What a settlement fault does. */
export interface SettlementFault {
  /** What the settlement call answers. */
  readonly result: 'notSent' | 'unknown'
  /** For `unknown`: the broker got it all the same. @defaultValue false, the message is delivered again */
  readonly arrived?: boolean
  /** Number of settlements affected. @defaultValue 1 */
  readonly times?: number
}

/** Injects broker faults on demand. */
export interface MemoryFaults {
  /** Cuts every connection: deliveries held are revoked and come back, publishes without an answer are ambiguous. */
  dropConnections(): void
  /** With false, refuses new connections until called with true. */
  setReachable(reachable: boolean): void
  /** With true, blocks publishes until called with false; publishers wait. */
  setBlocked(blocked: boolean): void
  /** Fails the next publishes with this fault. */
  failNextPublish(fault: PublishFault): void
  /** Withholds confirms; messages are still stored at once. Returns a function that releases the confirms. */
  holdConfirms(): () => void
  /** Fails the next settlements with this fault. */
  failNextSettlement(fault: SettlementFault): void
  /** Closes the channels that consume a queue: what they hold is delivered again. */
  redeliver(queue: string): void
  /** Cancels the consumers of a queue from the side of the broker. */
  cancelConsumers(queue: string): void
}

/** A fault injected into a given number of upcoming calls. */
export interface Countdown<T> {
  /** The fault of this call, if one is left. */
  next(): T | undefined
  /** Adds a fault for the next `times` calls. */
  add(fault: T, times: number): void
}

/** Creates an empty countdown. */
export function createCountdown<T>(): Countdown<T> {
  const pending: T[] = []
  return {
    next: () => pending.shift(),
    add(fault, times) {
      for (let index = 0; index < times; index += 1) pending.push(fault)
    },
  }
}
