/* The spans and counters of the calls of workflows. */
import {
  noTelemetry,
  type Failure,
  type HandlerContext,
  type Telemetry,
  type TraceContext,
} from '@litebus/core'
import { isolateTelemetry, type Span, type TelemetryAttributes } from '@litebus/core/adapter'
import { stepInstruments } from '@litebus/core/internal'

/** Records the calls of one job. */
export interface StepTelemetry {
  /** Starts the span of an attempt. The caller has to end the span. */
  startAttempt(step: string, attempt: number): Span
  /** Marks the span of an attempt as failed, and counts the failure. */
  failAttempt(span: Span, step: string, failure: Failure): void
  /** Records that a `receive` has got a signal, in a span that links to the span of the sender. */
  received(step: string, sender: TraceContext | undefined): void
  /** Counts a wait for a signal or for children that has reached its timeout. */
  timedOut(step: string): void
}

/**
 * The number of different step names per contract that appear in metric labels and span names. A step name
 * can contain an id, so without a limit there could be any number of time series.
 */
const maxNames = 50

/** Returns a function that creates the {@link StepTelemetry} for one job, given the job's handler context. */
export function createStepTelemetry(
  given: Telemetry = noTelemetry,
): (context: Pick<HandlerContext, 'contract' | 'messageId'>) => StepTelemetry {
  const telemetry = isolateTelemetry(given)
  // Span names and metric labels each have their own limit of `maxNames` step names. Every step gets a span,
  // but only a step that fails or times out gets a metric label. With one shared limit, the names of successful
  // steps could use it up, and failures would then be counted under the label `_OTHER`.
  const [isSpanName, isLabel] = [createNameLimit(), createNameLimit()]
  return ({ contract: { name: contract }, messageId }) => {
    const labelsOf = (step: string): TelemetryAttributes => ({
      'litebus.contract': contract,
      'litebus.step': isLabel(contract, step) ? step : '_OTHER',
    })
    const startSpan = (kind: string, step: string, more: TelemetryAttributes, link?: TraceContext): Span =>
      telemetry.startSpan(isSpanName(contract, step) ? `${kind} ${step}` : kind, {
        scope: 'LiteBus.Inbox',
        kind: 'producer',
        isInternal: true,
        attributes: {
          'litebus.contract': contract,
          'litebus.step': step,
          'messaging.message.id': messageId,
          ...more,
        },
        ...(link && { link }),
      })
    return {
      startAttempt: (step, attempt) => startSpan('step', step, { 'litebus.attempt': attempt }),
      failAttempt(span, step, { code, category }) {
        span.fail(code)
        telemetry.count(stepInstruments.failed, 1, {
          ...labelsOf(step),
          'litebus.failure.category': category,
        })
      },
      received(step, sender) {
        startSpan('receive', step, {}, sender).end()
      },
      timedOut(step) {
        telemetry.count(stepInstruments.timedOut, 1, labelsOf(step))
      },
    }
  }
}

/**
 * Returns a function that tells whether a step name is among the first `maxNames` names seen for its
 * contract.
 */
function createNameLimit(): (contract: string, name: string) => boolean {
  const byContract = new Map<string, Set<string>>()
  return (contract, name) => {
    const names = byContract.get(contract) ?? new Set()
    if (names.size < maxNames) byContract.set(contract, names.add(name))
    return names.has(name)
  }
}
