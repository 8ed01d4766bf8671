import type { ObservableCallback } from '@opentelemetry/api'
import { axisInstruments, type InstrumentId, type TelemetryAttributes } from '@litebus/core/adapter'

/** All series of one observable instrument. */
export interface Gauge {
  /** The instrument. */
  readonly instrument: InstrumentId
  /** Reports them to the SDK. */
  readonly callback: ObservableCallback
  /** Adds a series, and returns what ends it. */
  add(read: () => number | undefined, attributes: TelemetryAttributes | undefined): () => void
}

interface Series {
  readonly read: () => number | undefined
  readonly attributes: TelemetryAttributes | undefined
  /** The same for all series that the SDK cannot tell apart. */
  readonly key: string
  wasShown: boolean
}

/** For these, 0 means "running". */
const states: ReadonlySet<string> = new Set([
  axisInstruments.inbox.state.name,
  axisInstruments.outbox.state.name,
])

/**
 * The SDK exports the last value of a series until the process ends, so a series that ends reports 0 once: otherwise the lag
 * of a partition that went to another instance, or the pause of a stopped consumer, would keep an alert firing.
 */
export function createGauge(instrument: InstrumentId): Gauge {
  const live = new Set<Series>()
  const ended: Series[] = []
  return {
    instrument,
    callback(result) {
      // A live series with the same attributes comes later, and wins.
      for (const { attributes } of ended.splice(0)) result.observe(0, attributes)
      // Of live ones the last would win too, and a part that is well would hide one that is not.
      const highest = new Map<string, number>()
      for (const series of live) {
        const value = series.read()
        if (value === undefined) continue
        series.wasShown = true
        if (value <= (highest.get(series.key) ?? Number.NEGATIVE_INFINITY)) continue
        highest.set(series.key, value)
        result.observe(value, series.attributes)
      }
    },
    add(read, attributes) {
      const key = JSON.stringify(attributes ?? {}, Object.keys(attributes ?? {}).sort())
      const series: Series = { read, attributes, key, wasShown: false }
      live.add(series)
      return () => {
        if (live.delete(series) && series.wasShown && !states.has(instrument.name)) ended.push(series)
      }
    },
  }
}
