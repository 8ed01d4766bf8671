import type { Span, Telemetry } from '../../ports/telemetry.ts'

const idleSpan: Span = Object.freeze({
  setAttributes: () => undefined,
  fail: () => undefined,
  end: () => undefined,
})

/** Telemetry that records nothing: the default. */
export const noTelemetry: Telemetry = Object.freeze({
  count: () => undefined,
  record: () => undefined,
  observe: () => () => undefined,
  startSpan: () => idleSpan,
})
