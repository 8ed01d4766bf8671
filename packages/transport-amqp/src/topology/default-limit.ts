import type { AmqpDriverConnection } from '../driver.ts'
import { hasUnreachedLimit } from './declare-queue.ts'
import { queueArguments, type AmqpQueue } from './topology.ts'

/** The server's default delivery limit, which appears in no declaration. */
export interface DefaultLimit {
  /** Reads the server version from a new connection. */
  see(driver: AmqpDriverConnection): void
  /** The default limit of a queue that declares none; undefined if there is none, or before the first connection. */
  of(queue: AmqpQueue | undefined): number | undefined
  /** Like `of`, but assumes that a server of unknown version has a default limit. */
  atWorst(queue: AmqpQueue): number | undefined
}

/** Since RabbitMQ 4.0, for quorum queues. */
const limitSince4 = 20

/** Creates the tracker; the server version is unknown until `see` is called. */
export function createDefaultLimit(): DefaultLimit {
  /** Undefined before the first connection; 0 if the server reported no version. */
  let major: number | undefined
  const limitOf = (queue: AmqpQueue, version: number): number | undefined =>
    queue.kind !== 'classic' &&
    version >= 4 &&
    queueArguments(queue)['x-delivery-limit'] === undefined &&
    !hasUnreachedLimit(queue)
      ? limitSince4
      : undefined
  return {
    see(driver) {
      const { connection } = driver as {
        readonly connection?: { readonly serverProperties?: { readonly version?: unknown } }
      }
      major = Number.parseInt(String(connection?.serverProperties?.version), 10) || 0
    },
    of: (queue) => (queue === undefined ? undefined : limitOf(queue, major ?? 0)),
    atWorst: (queue) => (major === undefined ? undefined : limitOf(queue, major === 0 ? 4 : major)),
  }
}
