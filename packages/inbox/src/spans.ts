/* The span of each run of a handler. */
import type { Telemetry } from '@litebus/core'
import type { LeasedEnvelope, Span } from '@litebus/core/adapter'
import { errorType } from '@litebus/core/internal'
import type { DispatchOutcome } from '@litebus/processing'
import type { Outcome } from './dispatch-in-transaction.ts'

/** Runs the dispatch of a message in a span of its trace. */
export function inSpan(telemetry: Telemetry, envelope: LeasedEnvelope, dispatch: () => Outcome): Outcome {
  const span = startSpan(telemetry, envelope)
  try {
    const answer = span.run === undefined ? dispatch() : span.run(dispatch)
    if (!(answer instanceof Promise)) return ended([span], answer)
    return answer.then(
      (outcome) => ended([span], outcome),
      (error: unknown) => thrown([span], error),
    )
  } catch (error) {
    return thrown([span], error)
  }
}

/** Each message of a batch gets a span in its own trace. None is active in a batch handler, which runs for all of them. */
export function inSpans(
  telemetry: Telemetry,
  envelopes: readonly LeasedEnvelope[],
  dispatch: (spans: ReadonlyMap<LeasedEnvelope, Span>) => Promise<DispatchOutcome>,
): Promise<DispatchOutcome> {
  const spans = new Map(envelopes.map((envelope) => [envelope, startSpan(telemetry, envelope)]))
  return dispatch(spans).then(
    (outcome) => ended(spans.values(), outcome),
    (error: unknown) => thrown(spans.values(), error),
  )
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

function ended(spans: Iterable<Span>, outcome: DispatchOutcome): DispatchOutcome {
  for (const span of spans) {
    if (outcome.kind === 'failed' || outcome.kind === 'rejected') span.fail(outcome.failure.code)
    else if (outcome.kind === 'unavailable' && outcome.isPostponed === true)
      span.setAttributes({ 'litebus.postponed': true })
    else if (outcome.kind !== 'succeeded' && outcome.kind !== 'settled') span.fail(outcome.kind)
    span.end()
  }
  return outcome
}

function thrown(spans: Iterable<Span>, error: unknown): never {
  for (const span of spans) {
    span.fail(errorType(error))
    span.end()
  }
  throw error
}
