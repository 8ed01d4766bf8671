import { noTelemetry, type Telemetry } from '@litebus/core'
import { errorType, type Span } from '@litebus/core/adapter'
import type { Dispatcher, DispatchOutcome } from '@litebus/processing'

/** Records a span for each run of a handler, which then sends within it. Without telemetry the dispatcher is passed through. */
export function recordedDispatcher(dispatcher: Dispatcher, telemetry: Telemetry): Dispatcher {
  if (telemetry === noTelemetry) return dispatcher
  return {
    ...dispatcher,
    dispatch(envelope, context) {
      const { id, contractName, trace } = envelope.message
      const span = telemetry.startSpan(`process ${contractName}`, {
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
