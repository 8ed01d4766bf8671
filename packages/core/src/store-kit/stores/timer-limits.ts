/** Limits that every `TimerStore` applies. */
export const timerLimits = {
  /** Timers per call of `fire`. */
  batchSize: 200,
  /** How long a fired timer is remembered, in milliseconds. */
  firedMs: 604_800_000,
  /** How long the call of a handler is remembered, in milliseconds. */
  callMs: 2_592_000_000,
  /** How long an expression has to be overdue to count as replaced, in milliseconds. */
  replacedMs: 3_600_000,
} as const
