/** Selects the content to erase. All given fields must match. */
export interface ErasureSelection {
  /** The tenant; the empty string selects content without one. */
  readonly tenant?: string | undefined
  /** The ordering key of messages and timers, and the business key of sagas. */
  readonly orderingKey?: string | undefined
  /** The correlation id. A message without one matches by the id that its sender gave it. */
  readonly correlationId?: string | undefined
}

/** Numbers of rows with content. A kind without rows is absent. */
export interface ErasureCounts {
  /** Succeeded messages and cancelled jobs. */
  readonly finishedMessages?: number
  /** Dead letters of inbox and outbox. */
  readonly deadLetters?: number
  /** Instances that have ended, and wait for no job. */
  readonly finishedSagas?: number
  /** What is left of deleted payloads, such as digests. These rows have no key or correlation id, so they match any. */
  readonly remnants?: number
  /** Waiting, retrying and running messages. */
  readonly unfinishedMessages?: number
  /** Pending and recurring timers, except the timeouts of sagas. */
  readonly timers?: number
  /** Instances that run, wait for a job, or keep messages until their start. */
  readonly unfinishedSagas?: number
}

/** What to erase. */
export interface Erasure extends ErasureSelection {
  /** Whether unfinished messages, timers and sagas are cancelled and erased too. @defaultValue false */
  readonly cancelUnfinished?: boolean | undefined
}
