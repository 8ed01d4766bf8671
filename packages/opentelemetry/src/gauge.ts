import type { ObservableCallback } from '@opentelemetry/api'
import type { InstrumentId, TelemetryAttributes } from '@litebus/core/adapter'
import { axisInstruments } from '@litebus/core/internal'

/** All series of one observable instrument. */
export interface Gauge {
  /** The instrument. */
  readonly instrument: InstrumentId
  /** Reports the series to the SDK. */
  readonly callback: ObservableCallback
  /** Adds a series, and returns a function that removes it. */
  add(
    read: () => number | undefined,
    attributes: TelemetryAttributes | undefined,
    refresh?: () => Promise<void>,
  ): () => void
}

interface Series {
  readonly read: () => number | undefined
  readonly attributes: TelemetryAttributes | undefined
  readonly refresh: (() => Promise<void>) | undefined
  /** Equal for series with the same attributes, which the SDK treats as one. */
  readonly key: string
  wasShown: boolean
}

/** State gauges, for which 0 means "running": a removed series reports 3, "stopped". */
const states: ReadonlySet<string> = new Set([
  axisInstruments.inbox.state.name,
  axisInstruments.outbox.state.name,
])

/**
 * The SDK exports the last value of a series until the process exits, so a removed series reports 0 once. Otherwise the
 * lag of a reassigned partition, or the pause of a stopped consumer, would keep an alert firing.
 */
export function createGauge(instrument: InstrumentId): Gauge {
  const live = new Set<Series>()
  const ended: Series[] = []
  const endValue = states.has(instrument.name) ? 3 : 0
  return {
    instrument,
    async callback(result) {
      const refreshes = new Set([...live].flatMap(({ refresh }) => refresh ?? []))
      if (refreshes.size > 0) await Promise.allSettled([...refreshes].map((refresh) => refresh()))
      // A live series with the same attributes is observed later and overrides this value.
      for (const { attributes } of ended.splice(0)) result.observe(endValue, attributes)
      // Reports the highest value of live series with the same attributes. Otherwise the last would win, and a healthy
      // component could hide an unhealthy one.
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
    add(read, attributes, refresh) {
      const key = JSON.stringify(attributes ?? {}, Object.keys(attributes ?? {}).sort())
      const series: Series = { read, attributes, refresh, key, wasShown: false }
      live.add(series)
      return () => {
        if (live.delete(series) && series.wasShown) ended.push(series)
      }
    },
  }
}
