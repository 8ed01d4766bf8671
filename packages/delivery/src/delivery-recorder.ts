import { noTelemetry, type Clock, type Telemetry, type Transport } from '@litebus/core'
import { transportInstruments, type Delivery } from '@litebus/core/adapter'
import { readTrace } from '@litebus/core/internal'
import type { SettlementTerminal } from './ledger.ts'

/** The telemetry of one delivery. */
export interface RecordedDelivery {
  /** Runs its handling within its span. */
  run<T>(work: () => T): T
  /** Ends the span and records the duration. */
  end(terminal: SettlementTerminal): void
}

/** Options of the delivery recorder. */
export interface DeliveryRecorderOptions {
  /** The broker. */
  readonly transport: Pick<Transport, 'system' | 'spanAttributesOf'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Where spans and measurements go. */
  readonly telemetry: Telemetry
  /** The clock. */
  readonly clock: Clock
}

/** Records a span and measurements for each delivery; undefined without telemetry, where they would cost time. */
export function createDeliveryRecorder({
  transport,
  source,
  telemetry,
  clock,
}: DeliveryRecorderOptions): ((delivery: Delivery) => RecordedDelivery) | undefined {
  if (telemetry === noTelemetry) return undefined
  const attributes = {
    'messaging.system': transport.system,
    'messaging.destination.name': source,
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
  }
  return (delivery) => {
    const { message } = delivery
    const startedMs = clock.monotonic()
    const trace = readTrace(message.headers)
    const { messageId } = message
    telemetry.count(transportInstruments.consumed, 1, attributes)
    const span = telemetry.startSpan(`process ${source}`, {
      scope: 'LiteBus.Transport',
      kind: 'consumer',
      attributes: {
        ...attributes,
        ...transport.spanAttributesOf?.(source, delivery),
        ...(messageId === undefined ? {} : { 'messaging.message.id': messageId }),
      },
      ...(trace === undefined ? {} : { trace, traceparent: trace.traceparent }),
    })
    return {
      run: (work) => (span.run === undefined ? work() : span.run(work)),
      end(terminal) {
        const failed = terminal === 'acked' ? undefined : { 'error.type': terminal }
        if (failed !== undefined) span.fail(terminal)
        span.end()
        const seconds = (clock.monotonic() - startedMs) / 1000
        telemetry.record(transportInstruments.processDuration, seconds, { ...attributes, ...failed })
      },
    }
  }
}
