import type { AmqpConnection } from './connection.ts'

/** Spreads ordered quorum queues, whose prefetch cannot be lowered, over connections. */
export interface ConsumeConnections {
  /** The connection of an ordered quorum queue. */
  of(source: string): AmqpConnection
  /** Closes all connections. */
  close(): Promise<unknown>
}

/** The shared plans of CloudAMQP close a connection that has more than 1,000 unacknowledged messages. */
const queuesPerConnection = 3

/** The first queues use `first`. Each further group gets a connection from `open`. */
export function createConsumeConnections(
  first: AmqpConnection,
  open: () => AmqpConnection,
): ConsumeConnections {
  const connections = [first]
  const sources: string[] = []
  return {
    of(source) {
      if (!sources.includes(source)) sources.push(source)
      if (first.closed) return first
      return (connections[Math.floor(sources.indexOf(source) / queuesPerConnection)] ??= open())
    },
    close: () => Promise.all(connections.map((connection) => connection.close())),
  }
}
