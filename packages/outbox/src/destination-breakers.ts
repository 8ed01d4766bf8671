import type { Telemetry } from '@litebus/core'
import { transportInstruments } from '@litebus/core/adapter'
import {
  createDestinationBreaker,
  type DestinationBreaker,
  type DestinationBreakerOptions,
} from './destination-breaker.ts'

/** The breakers of all destinations of one transport. */
export interface DestinationBreakers {
  /** The breaker of a destination. */
  of(destination: string): DestinationBreaker
  /** Unregisters their gauges. */
  close(): void
}

/** Options of {@link createDestinationBreakers}. */
export interface DestinationBreakersOptions extends Omit<DestinationBreakerOptions, 'probe' | 'onChange'> {
  /** `messaging.system` of the transport. */
  readonly system: string
  /** Resolves when the destination can be used. */
  readonly probe: (destination: string) => Promise<void>
  /** Called when the breaker of a destination opens or closes. */
  readonly onChange: (destination: string, open: boolean) => void
  /** Reachable destinations that reject messages, such as full queues: the gauge counts them as open. */
  readonly refusing: () => readonly string[]
  /** Where the gauges go. */
  readonly telemetry: Telemetry
}

/** Names of brokers in telemetry where they are not those of `messaging.system`. */
const brokerNames: Readonly<Record<string, string>> = {
  rabbitmq: 'amqp',
  aws_sqs: 'sqs',
  servicebus: 'azure_service_bus',
}

const maxBreakers = 1000

/** Starts without destinations. */
export function createDestinationBreakers(options: DestinationBreakersOptions): DestinationBreakers {
  const { system, telemetry } = options
  const breakers = new Map<string, DestinationBreaker>()
  const attributes = { 'litebus.transport.broker': brokerNames[system] ?? system }
  const countOpen = (): number => {
    const broken = [...breakers].filter(([, { open }]) => open).map(([destination]) => destination)
    return new Set([...broken, ...options.refusing()]).size
  }
  const countFailures = (): number =>
    [...breakers.values()].reduce((sum, { failureCount }) => sum + failureCount, 0)
  const gauges = [
    telemetry.observe(transportInstruments.breakerOpen, countOpen, attributes),
    telemetry.observe(transportInstruments.breakerFailures, countFailures, attributes),
  ]
  /** Evicts healthy breakers, which hold no state: a service may have a reply queue per caller. */
  const forgetSound = (): void => {
    for (const [destination, { open, failureCount }] of breakers) {
      if (!open && failureCount === 0) breakers.delete(destination)
    }
  }
  return {
    of(destination) {
      const known = breakers.get(destination)
      if (known !== undefined) return known
      if (breakers.size >= maxBreakers) forgetSound()
      const added = createDestinationBreaker({
        ...options,
        probe: () => options.probe(destination),
        onChange: (open) => {
          options.onChange(destination, open)
        },
      })
      breakers.set(destination, added)
      return added
    },
    close() {
      for (const unregister of gauges) unregister()
    },
  }
}
