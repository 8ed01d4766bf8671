import {
  metrics,
  type Counter,
  type Histogram,
  type MeterProvider,
  type ObservableGauge,
} from '@opentelemetry/api'
import type { Telemetry } from '@litebus/core'
import type { InstrumentId } from '@litebus/core/adapter'
import { createGauge, type Gauge } from './gauge.ts'

/** Boundaries in seconds, up to the default time limit of a handler. */
const longBoundaries = [30, 60, 120, 300, 900]

/** Histogram bucket boundaries by unit. Up to 10 s, they are those of the semantic conventions and of the SDK. */
const boundaries: Readonly<Record<string, number[]>> = {
  s: [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10].concat(longBoundaries),
  ms: [0, 5, 10, 25, 50, 75, 100, 250, 500, 750, 1000, 2500, 5000, 7500, 10_000].concat(
    longBoundaries.map((seconds) => seconds * 1000),
  ),
}

/** The instruments of one provider, each created once. */
interface Made {
  readonly provider: MeterProvider
  readonly counterOf: (instrument: InstrumentId) => Counter
  readonly histogramOf: (instrument: InstrumentId) => Histogram
  readonly gaugeOf: (instrument: InstrumentId) => ObservableGauge
}

/**
 * Records metrics through a meter provider. The global provider may be registered after the first measurement, and the
 * API does not forward existing instruments to it, so they are recreated whenever the provider changes.
 */
export function createMeters(
  given: MeterProvider | undefined,
): Pick<Telemetry, 'count' | 'record' | 'observe'> {
  const gauges: Gauge[] = []
  let made: Made | undefined

  const current = (): Made => {
    const provider = given ?? metrics.getMeterProvider()
    if (made?.provider === provider) return made
    made = instrumentsOf(provider)
    for (const gauge of gauges) made.gaugeOf(gauge.instrument).addCallback(gauge.callback)
    return made
  }
  const gaugeOf = cached((instrument) => {
    const gauge = createGauge(instrument)
    current().gaugeOf(instrument).addCallback(gauge.callback)
    gauges.push(gauge)
    return gauge
  })
  return {
    count(instrument, value, attributes) {
      current().counterOf(instrument).add(value, attributes)
    },
    record(instrument, value, attributes) {
      current().histogramOf(instrument).record(value, attributes)
    },
    observe(instrument, read, attributes, refresh) {
      current()
      return gaugeOf(instrument).add(read, attributes, refresh)
    },
  }
}

function instrumentsOf(provider: MeterProvider): Made {
  return {
    provider,
    counterOf: cached((id) => provider.getMeter(id.scope).createCounter(id.name, optionsOf(id))),
    histogramOf: cached((id) => {
      const explicitBucketBoundaries = boundaries[id.unit ?? '']
      const advice = explicitBucketBoundaries === undefined ? {} : { advice: { explicitBucketBoundaries } }
      return provider.getMeter(id.scope).createHistogram(id.name, { ...optionsOf(id), ...advice })
    }),
    gaugeOf: cached((id) => provider.getMeter(id.scope).createObservableGauge(id.name, optionsOf(id))),
  }
}

/** Caches by scope, then by name: a concatenated key would have to be hashed again for each measurement. */
function cached<T>(create: (instrument: InstrumentId) => T): (instrument: InstrumentId) => T {
  const scopes = new Map<string, Map<string, T>>()
  return (instrument) => {
    const names = scopes.get(instrument.scope) ?? new Map<string, T>()
    const known = names.get(instrument.name)
    if (known !== undefined) return known
    const created = create(instrument)
    scopes.set(instrument.scope, names.set(instrument.name, created))
    return created
  }
}

function optionsOf({ unit, description }: InstrumentId): {
  readonly unit?: string
  readonly description?: string
} {
  return { ...(unit === undefined ? {} : { unit }), ...(description === undefined ? {} : { description }) }
}
