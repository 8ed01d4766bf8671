import type { Clock } from '../../ports/runtime/clock.ts'
import type { Span, Telemetry, TelemetryAttributes } from '../../ports/runtime/telemetry.ts'
import { noTelemetry } from '../../util/telemetry/no-telemetry.ts'
import type { PublishOutcome, Transport, TransportPublisher } from '../../ports/transport/transport.ts'
import type { OutboundMessage } from '../../ports/transport/transport-message.ts'
import { checkHeaderBounds } from '../wire/header-bounds.ts'
import { wireHeaders } from '../wire/header-names.ts'
import { readTrace, writeTrace } from '../wire/trace-header.ts'
import { transportInstruments } from '../../util/telemetry/instruments.ts'
import { unrecorded } from '../../util/telemetry/unrecorded.ts'

/** Options of {@link recordedPublisher}. */
interface RecordedPublisherOptions {
  /** Value of `messaging.system`. */
  readonly system: string
  /** Its `sendAttributesOf` applies to spans. Metrics keep their labels. @defaultValue none */
  readonly transport?: Pick<Transport, 'sendAttributesOf'>
  /** Where spans and measurements go. */
  readonly telemetry: Telemetry
  /** Time source. */
  readonly clock: Clock
}

/**
 * Records a span and measurements for each message that is published, and writes the span's trace context into the
 * message's headers. Without telemetry the publisher is passed through.
 */
export function recordedPublisher(
  publisher: TransportPublisher,
  { system, transport, telemetry, clock }: RecordedPublisherOptions,
): TransportPublisher {
  if (telemetry === noTelemetry) return publisher
  const attributesOf = byDestination((destination) => ({
    'messaging.system': system,
    'messaging.destination.name': destination,
    'messaging.operation.name': 'send',
    'messaging.operation.type': 'send',
  }))
  const begin = (message: OutboundMessage): Span => {
    const trace = readTrace(message.headers)
    const attributes = {
      ...attributesOf(message.destination),
      ...transport?.sendAttributesOf?.(message.destination, message),
    }
    return telemetry.startSpan(`send ${String(attributes['messaging.destination.name'])}`, {
      scope: 'LiteBus.Transport',
      kind: 'producer',
      attributes: { ...attributes, 'messaging.message.id': message.messageId },
      ...(trace === undefined ? {} : { trace, traceparent: trace.traceparent }),
    })
  }
  const end = (message: OutboundMessage, span: Span | undefined, outcome: Recorded): void => {
    const known = attributesOf(message.destination)
    const attributes = outcome.error === undefined ? known : { ...known, 'error.type': outcome.error }
    if (outcome.error !== undefined) span?.fail(outcome.error)
    span?.end()
    telemetry.count(transportInstruments.sent, 1, attributes)
    telemetry.record(transportInstruments.operationDuration, outcome.seconds, attributes)
  }
  return {
    async publish(messages, options) {
      const startedMs = clock.monotonic()
      const spans = messages.map(begin)
      const sent = messages.map((message, index) => carrying(message, spans[index]))
      const ended = (outcomes: readonly (PublishOutcome | undefined)[]): void => {
        const seconds = (clock.monotonic() - startedMs) / 1000
        messages.forEach((message, index) => {
          end(message, spans[index], { seconds, error: errorOf(outcomes[index]) })
        })
      }
      const publish = (): ReturnType<TransportPublisher['publish']> => publisher.publish(sent, options)
      try {
        const outcomes = await unrecorded(telemetry, publish)
        ended(outcomes)
        return outcomes
      } catch (error) {
        ended([])
        throw error
      }
    },
  }
}

interface Recorded {
  readonly seconds: number
  readonly error: string | undefined
}

/** Caches attributes per destination. Bounded, since a service with a reply queue per caller has many destinations. */
function byDestination(
  make: (destination: string) => TelemetryAttributes,
): (destination: string) => TelemetryAttributes {
  const known = new Map<string, TelemetryAttributes>()
  return (destination) => {
    const attributes = known.get(destination) ?? make(destination)
    if (known.size >= 1000) known.clear()
    known.set(destination, attributes)
    return attributes
  }
}

function errorOf(outcome: PublishOutcome | undefined): string | undefined {
  if (outcome === undefined) return 'PUBLISH_UNANSWERED'
  return outcome.status === 'confirmed' ? undefined : outcome.failure.code
}

function carrying(message: OutboundMessage, span: Span | undefined): OutboundMessage {
  const trace = span?.trace?.()
  if (trace === undefined) return message
  const headers = { ...message.headers }
  Reflect.deleteProperty(headers, wireHeaders.tracestate)
  const baggage = trace.baggage ?? readTrace(message.headers)?.baggage
  writeTrace(baggage === undefined ? trace : { ...trace, baggage }, headers)
  return areHeadersInBounds(headers) ? { ...message, headers } : message
}

function areHeadersInBounds(headers: Readonly<Record<string, string>>): boolean {
  try {
    checkHeaderBounds(headers)
    return true
  } catch {
    return false
  }
}
