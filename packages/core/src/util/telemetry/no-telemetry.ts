import type { Span, Telemetry } from '../../ports/runtime/telemetry.ts'
import { processWide } from '../process/process-wide.ts'

const idleSpan: Span = Object.freeze({
  setAttributes: () => undefined,
  fail: () => undefined,
  end: () => undefined,
})

/** Telemetry that records nothing: the default. */
export const noTelemetry: Telemetry = processWide('noTelemetry', () =>
  Object.freeze({
    count: () => undefined,
    record: () => undefined,
    observe: () => () => undefined,
    startSpan: () => idleSpan,
  }),
)
