/** The token bucket of a group's `rateLimit`. Its times are by the clock of the store, in milliseconds since the epoch. */
export interface RateBucket {
  /** The tokens at `countedAt`, or `Infinity` if the bucket is unused. A negative number is a debt. */
  readonly tokens: number
  /** When they were counted. */
  readonly countedAt: number
  /** The earliest time that the next waiting step can be given, or 0. */
  readonly nextTurnAt: number
  /** When the last hold ends, or 0. */
  readonly heldUntil: number
}

/** Lets steps and holds use the buckets from which `MessageStore.lease` takes its tokens. */
export interface RateStore {
  /**
   * Replaces the bucket of a group with the `bucket` that `change` returns, and resolves with its `result`. Meanwhile no lease
   * takes a token. It uses no transaction of the application, and may call `change` again after a conflict.
   */
  change<T>(
    group: string,
    change: (bucket: RateBucket, now: number) => { readonly bucket: RateBucket; readonly result: T },
  ): Promise<T>
}
