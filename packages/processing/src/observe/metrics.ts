import { noTelemetry, type Telemetry } from '@litebus/core'
import type { Axis, InstrumentId } from '@litebus/core/adapter'
import { axisInstruments, defaultGroup, groupTimingInstruments } from '@litebus/core/internal'
import type { PassSummary } from '../held-work.ts'

/** The metrics of one processor. Their names depend on whether it works on an inbox or an outbox. */
export interface ProcessorMetrics {
  /**
   * Counts a finished pass, that is, one leased batch whose rows have all ended, and the outcomes of those
   * rows.
   */
  passed(summary: PassSummary): void
  /** Counts a failed attempt of a workflow's step. */
  stepFailed(): void
  /** Counts an error in the polling loop, which leases messages. */
  readonly loopError: () => void
  /** Records the duration of one dispatch in milliseconds. */
  dispatched(durationMs: number, contract: string): void
}

/** The value of the gauge for a processor's state: 0 is running, 1 is paused, and 2 is draining. */
export type ProcessorStateGauge = 0 | 1 | 2

/**
 * The maximum number of distinct contract names in metric attributes. A sender can use any contract name, so without a
 * limit the number of time series could grow without bound.
 */
const maxContracts = 100

/**
 * Creates the metrics of a processor of an inbox or outbox. The gauge for the processor's state calls
 * `readState`, until `dispose` is called.
 */
export function createProcessorMetrics(
  axis: Axis,
  telemetry: Telemetry,
  readState: () => ProcessorStateGauge | undefined,
  group: string = defaultGroup,
): ProcessorMetrics & { readonly dispose: () => void } {
  const instruments = axisInstruments[axis]
  const contracts = new Set<string>()
  const count = (id: InstrumentId, value: number): void => {
    if (value > 0) telemetry.count(id, value)
  }
  return {
    passed(summary) {
      if (telemetry === noTelemetry) return
      count(instruments.passes, 1)
      count(instruments.leasesAcquired, summary.leased)
      count(instruments.succeeded, summary.succeeded)
      count(instruments.failed, summary.failed)
      count(instruments.deadLettered, summary.deadLettered)
      count(instruments.leaseLost, summary.leaseLost)
      // These two counters always get the same value: the number of messages that ran, but lost their lease before
      // their outcome was stored.
      count(instruments.persistSkipped, summary.outcomeLost)
      count(instruments.persistRejected, summary.outcomeLost)
      count(instruments.persistFailed, summary.persistFailed)
    },
    stepFailed() {
      count(instruments.failed, 1)
    },
    loopError() {
      count(instruments.loopErrors, 1)
    },
    dispatched(durationMs, contract) {
      if (telemetry === noTelemetry) return
      if (contracts.size < maxContracts) contracts.add(contract)
      telemetry.record(instruments.dispatchDuration, durationMs, {
        'litebus.contract': contracts.has(contract) ? contract : '_OTHER',
      })
      if (axis === 'inbox')
        telemetry.record(groupTimingInstruments.runMs, durationMs, { 'litebus.group': group })
    },
    dispose: telemetry.observe(instruments.state, readState),
  }
}

/** State of a processor. */
export type ProcessorState = 'idle' | 'running' | 'paused' | 'draining' | 'stopped'

/** The value that the gauge reports for each state of a processor. With `undefined`, it reports nothing. */
export const gaugeOf: Readonly<Record<ProcessorState, ProcessorStateGauge | undefined>> = {
  idle: undefined,
  running: 0,
  paused: 1,
  draining: 2,
  stopped: undefined,
}
