/* The state of a message, as SQL on its queue row `q` and its dead letter `x`. */

/** Whether a queue row is leased. With `now()`, the clock is not read for each row. */
export const isHeld = 'coalesce(q.lease_expires_at > now(), false)'

/** The state of a queue row. */
export const queuedState: string = `case when ${isHeld} then 'leased' when q.attempts > 0 then 'retryScheduled' else 'awaiting' end`

/** The state of a message. */
export const stateOfMessage: string = `case when q.seq is not null then ${queuedState} when x.seq is not null then 'parked' else 'succeeded' end`
