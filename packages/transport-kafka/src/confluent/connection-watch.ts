/** Finds lost connections in the statistics of librdkafka, which has no event for them. */
export interface ConnectionWatch {
  /** Compares a statistics report with the previous one. */
  see(statistics: string): void
}

/** Callbacks of a connection watch. */
export interface ConnectionWatchEvents {
  /** A connection was lost that had been in use. */
  readonly onLost: () => void
  /** A broker responded after a loss. */
  readonly onAnswer: () => void
}

/** The fields used from one connection's statistics. */
interface BrokerStatistics {
  /** Such as `UP`. */
  readonly state?: string
  /** Answers so far. */
  readonly rx?: number
  /** Times that the connection was lost. */
  readonly disconnects?: number
  /** Microseconds since the last answer; negative where there was none. */
  readonly rxidle?: number
}

/** Brokers close idle connections, which is harmless; fetches and heartbeats keep the needed ones busy. */
const idleUs = 30_000_000

/** Creates a watch; the first report serves as its baseline. */
export function createConnectionWatch({ onLost, onAnswer }: ConnectionWatchEvents): ConnectionWatch {
  let before: Readonly<Record<string, BrokerStatistics>> = {}
  let lost = false

  const wasLost = (name: string, { disconnects = 0 }: BrokerStatistics): boolean => {
    const known = before[name]
    const { disconnects: earlier = 0, rxidle = -1 } = known ?? {}
    return known !== undefined && disconnects > earlier && rxidle >= 0 && rxidle < idleUs
  }
  const hasAnswered = (name: string, { state, rx = 0 }: BrokerStatistics): boolean =>
    state === 'UP' && rx > (before[name]?.rx ?? 0)

  return {
    see(statistics) {
      const now = brokersIn(statistics)
      if (now === undefined) return
      const brokers = Object.entries(now)
      if (brokers.some((broker) => wasLost(...broker))) {
        lost = true
        onLost()
      } else if (lost && brokers.some((broker) => hasAnswered(...broker))) {
        lost = false
        onAnswer()
      }
      before = now
    },
  }
}

function brokersIn(statistics: string): Readonly<Record<string, BrokerStatistics>> | undefined {
  try {
    return (JSON.parse(statistics) as { brokers?: Record<string, BrokerStatistics> }).brokers
  } catch {
    return undefined
  }
}
