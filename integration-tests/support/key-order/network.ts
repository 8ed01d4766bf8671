/* The time and the network of the simulation. */
import type { Clock } from '@litebus/core'

export interface SimulatedClock extends Clock {
  /** Fires the timers of the next `ms` in order, and lets the work of each instant finish before the next. */
  advance(ms: number): Promise<void>
}

export function simulatedClock(): SimulatedClock {
  let nowMs = 0
  const timers = new Set<{ readonly at: number; readonly callback: () => void }>()
  return {
    now: () => Date.UTC(2026, 0, 1) + nowMs,
    monotonic: () => nowMs,
    schedule(delayMs, callback) {
      const timer = { at: nowMs + Math.max(0, Math.ceil(delayMs)), callback }
      timers.add(timer)
      return { cancel: () => void timers.delete(timer) }
    },
    async advance(ms) {
      const end = nowMs + ms
      for (;;) {
        // The AMQP transport waits up to three turns of the event loop for a settlement.
        for (let turn = 0; turn < 4; turn++) await new Promise((resolve) => setImmediate(resolve))
        let next = Infinity
        for (const { at } of timers) next = Math.min(next, at)
        nowMs = Math.min(next, end)
        if (next > end) return
        for (const timer of [...timers]) if (timer.at === next && timers.delete(timer)) timer.callback()
      }
    },
  }
}

/** One direction of a connection. It keeps the order of its packets. */
class Pipe {
  readonly #clock: Clock
  readonly #packets: (() => void)[] = []
  #resumedAtMs = -1
  state: 'open' | 'stalled' | 'closed' = 'open'

  constructor(clock: Clock) {
    this.#clock = clock
  }

  send(packet: () => void): void {
    if (this.#packets.push(packet) === 1) this.#flushSoon()
  }

  resume(): void {
    if (this.state !== 'stalled') return
    this.state = 'open'
    this.#resumedAtMs = this.#clock.monotonic()
    this.#flushSoon()
  }

  hasStalledSince(ms: number): boolean {
    return this.state === 'stalled' || this.#resumedAtMs >= ms
  }

  #flushSoon(): void {
    this.#clock.schedule(1, () => {
      if (this.state === 'open') for (const packet of this.#packets.splice(0)) packet()
    })
  }
}

/** A connection between an instance and the broker. Each side learns of its end on its own. */
export interface Connection {
  readonly toBroker: Pipe
  readonly toClient: Pipe
  readonly endAtBroker: AbortController
  readonly endAtClient: AbortController
}

type NetworkFault =
  /** Both sides see a reset. The packets in transit, such as acks and requeues, are lost. */
  | 'cut'
  /** The broker gives the instance up, which goes on with its deliveries, and does not know yet. */
  | 'abandon'
  | 'stallRequests'
  | 'stallAnswers'
  | 'heal'

/** The connections of one process. */
export interface Network {
  connect(): Connection
  inflict(fault: NetworkFault): void
  /** The process has died: it reaches the broker no more. */
  unplug(): void
}

export function simulatedNetwork(clock: Clock): Network {
  const connections = new Set<Connection>()
  let isUnplugged = false
  const inflict = (fault: NetworkFault): void => {
    for (const connection of [...connections]) {
      const { toBroker, toClient, endAtBroker, endAtClient } = connection
      if (fault === 'cut' || fault === 'abandon') {
        toBroker.state = toClient.state = 'closed'
        endAtBroker.abort()
      }
      if (fault === 'cut' || (fault === 'heal' && endAtBroker.signal.aborted)) {
        connections.delete(connection)
        endAtClient.abort()
      }
      if (fault === 'stallRequests' && toBroker.state === 'open') toBroker.state = 'stalled'
      if (fault === 'stallAnswers' && toClient.state === 'open') toClient.state = 'stalled'
      if (fault === 'heal') for (const pipe of [toBroker, toClient]) pipe.resume()
    }
  }
  return {
    inflict,
    connect() {
      const connection = {
        toBroker: new Pipe(clock),
        toClient: new Pipe(clock),
        endAtBroker: new AbortController(),
        endAtClient: new AbortController(),
      }
      if (isUnplugged) connection.toBroker.state = 'closed'
      connections.add(connection)
      return connection
    },
    unplug() {
      isUnplugged = true
      inflict('cut')
    },
  }
}
