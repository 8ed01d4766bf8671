import type { BrokerAddress } from '../transports/broker-address.ts'

/** Settings of a recorded service. */
export interface RecordedSettings {
  readonly address: BrokerAddress
  readonly destination: string
  readonly source: string
  readonly databaseUrl: string
  /** Whether it has the OpenTelemetry instrumentations, with their defaults. */
  readonly instrumented: boolean
  /** Whether LiteBus is handed `openTelemetry()`. */
  readonly adapted: boolean
}

/** A span of such a service. */
export interface RecordedSpan {
  /** Who has recorded it: the last part of the name of its tracer. */
  readonly by: string
  readonly name: string
  /** Name of its parent, absent where it begins a trace. */
  readonly parent?: string
}
