import { noTelemetry, type Telemetry } from '@litebus/core'
import { errorType, type LeasedEnvelope, type Span } from '@litebus/core/adapter'
import type { BatchDispatcher, Dispatcher, DispatchOutcome } from '@litebus/processing'
import type { HandlerBatches } from './batching.ts'

/** Records a span for each run of a handler, which then sends within it. Without telemetry the dispatcher is passed through. */
export function recordedDispatcher(dispatcher: Dispatcher, telemetry: Telemetry): Dispatcher {
  if (telemetry === noTelemetry) return dispatcher
  return {
    ...dispatcher,
    ...(dispatcher.batches && { batches: recordedBatches(dispatcher.batches, telemetry) }),
    dispatch(envelope, context) {
      const span = startSpan(telemetry, envelope)
      const dispatch = (): ReturnType<Dispatcher['dispatch']> => dispatcher.dispatch(envelope, context)
      try {
        const answer = span.run === undefined ? dispatch() : span.run(dispatch)
        if (!(answer instanceof Promise)) return ended(span, answer)
        return answer.then(
          (outcome) => ended(span, outcome),
          (error: unknown) => thrown(span, error),
        )
      } catch (error) {
        return thrown(span, error)
      }
    },
  }
}

function startSpan(telemetry: Telemetry, envelope: LeasedEnvelope): Span {
  const { id, contractName, trace } = envelope.message
  return telemetry.startSpan(`process ${contractName}`, {
    scope: 'LiteBus.Inbox',
    kind: 'consumer',
    attributes: {
      'messaging.system': 'litebus',
      'messaging.destination.name': contractName,
      'messaging.operation.name': 'process',
      'messaging.operation.type': 'process',
      'messaging.message.id': id,
      'litebus.attempt': envelope.attempt,
    },
    ...(trace === undefined ? {} : { trace, traceparent: trace.traceparent }),
  })
}

/** Each message gets a span in its own trace. None is active in a batch handler, which runs for all of them. */
function recordedBatches(batches: HandlerBatches, telemetry: Telemetry): BatchDispatcher {
  return {
    ...batches,
    async dispatch(envelopes, context) {
      const spans = new Map(envelopes.map((envelope) => [envelope, startSpan(telemetry, envelope)]))
      try {
        const outcome = await batches.dispatch(envelopes, context, spans)
        for (const span of spans.values()) ended(span, outcome)
        return outcome
      } catch (error) {
        for (const span of spans.values()) {
          span.fail(errorType(error))
          span.end()
        }
        throw error
      }
    },
  }
}

function ended(span: Span, outcome: DispatchOutcome): DispatchOutcome {
  if (outcome.kind === 'failed' || outcome.kind === 'rejected') span.fail(outcome.failure.code)
  else if (outcome.kind === 'unavailable' && outcome.isPostponed === true)
    span.setAttributes({ 'litebus.postponed': true })
  else if (outcome.kind !== 'succeeded' && outcome.kind !== 'settled') span.fail(outcome.kind)
  span.end()
  return outcome
}

function thrown(span: Span, error: unknown): never {
  span.fail(errorType(error))
  span.end()
  throw error
}
