import type { Telemetry } from '@litebus/core'
import { axisInstruments, type Axis, type InstrumentId } from '@litebus/core/adapter'
import { defaultGroup, groupTimingInstruments } from '@litebus/core/internal'
import type { PassSummary } from '../held-work.ts'

/** Measurements of one processor under the names of its axis. */
export interface ProcessorMetrics {
  /** Counts a finished pass. */
  passed(summary: PassSummary): void
  /** Counts a failed attempt of a workflow's step. */
  stepFailed(): void
  /** Counts a fault of the loop. */
  readonly loopError: () => void
  /** Records the duration of one dispatch in milliseconds. */
  dispatched(durationMs: number, contract: string): void
}

/** 0 running, 1 paused, 2 draining. */
export type ProcessorStateGauge = 0 | 1 | 2

/** Bounds the number of series, since senders choose the names of unknown contracts. */
const maxContracts = 100

/** Binds the instruments of an axis; `readState` feeds the state gauge until `dispose`. */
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
      count(instruments.passes, 1)
      count(instruments.leasesAcquired, summary.leased)
      count(instruments.succeeded, summary.succeeded)
      count(instruments.failed, summary.failed)
      count(instruments.deadLettered, summary.deadLettered)
      count(instruments.leaseLost, summary.leaseLost)
      // A terminal settle that is skipped because the lease is gone counts under both names.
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

/** What the state gauge shows. */
export const gaugeOf: Readonly<Record<ProcessorState, ProcessorStateGauge | undefined>> = {
  idle: undefined,
  running: 0,
  paused: 1,
  draining: 2,
  stopped: undefined,
}
