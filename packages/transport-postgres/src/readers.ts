import { errorFields, sleep, type SubscribeRequest } from '@litebus/core/adapter'
import { uuidV7, runRetentionLoop } from '@litebus/core/internal'
import type { Connection } from './connection.ts'

/** The subscriptions of one transport. While it has any, it is registered as a reader, and deletes acked rows. */
export interface Readers {
  join(request: SubscribeRequest): Promise<void>
  leave(request: SubscribeRequest): Promise<void>
}

const renewMs = 10_000
/** A killed reader must disappear before its bus does, or its successor would report a reader from another database. */
const ttlMs = 30_000

/** Does nothing before the first subscription. */
export function createReaders(connection: Connection): Readers {
  const { storage, options } = connection
  const id = uuidV7()
  const requests = new Set<SubscribeRequest>()
  let reading: AbortController | undefined
  let registered = Promise.resolve()

  const write = async (): Promise<void> => {
    const sources = [...requests].map(({ source }) => source)
    try {
      if (sources.length === 0) await storage.instances.withdraw(id)
      else await storage.instances.announce({ id, sources, handles: [], sends: [] }, ttlMs)
    } catch (error) {
      // The subscriptions report an outage.
      options.logger.debug('a reader could not be registered', errorFields(error))
    }
  }
  const register = (): Promise<void> => (registered = registered.then(write))
  const keepRegistered = async (signal: AbortSignal): Promise<void> => {
    for (;;) {
      await sleep(options.clock, renewMs, signal)
      if (signal.aborted) return
      await register()
    }
  }
  return {
    async join(request) {
      if (requests.has(request)) return
      requests.add(request)
      if (reading === undefined) {
        reading = new AbortController()
        void keepRegistered(reading.signal)
        void deleteAckedRows(connection, reading.signal)
      }
      await register()
    },
    async leave(request) {
      if (!requests.delete(request)) return
      if (requests.size === 0) {
        reading?.abort()
        reading = undefined
      }
      await register()
    },
  }
}

/** Reads the number of subscriptions to each queue, over all processes. */
export async function countReaders({ storage }: Connection): Promise<(queue: string) => number> {
  const sources = (await storage.operations.instances()).flatMap((instance) => instance.sources)
  return (queue) => sources.filter((source) => source === queue).length
}

/** Nothing is kept, since the receiver deduplicates. */
function deleteAckedRows(
  { store, options: { clock, logger, telemetry } }: Connection,
  signal: AbortSignal,
): Promise<void> {
  return runRetentionLoop({
    retention: { retentionMs: 0, dedupRetentionMs: 0 },
    store,
    chore: 'transport',
    run: async (request) => (await store.runRetention(request)).identities,
    warn: () => undefined,
    onError(error) {
      if (!signal.aborted)
        logger.warn('acked messages could not be deleted; trying again', errorFields(error))
    },
    telemetry,
    signal,
    clock,
    // It starts at once, for short-lived processes.
    random: () => 0,
  })
}
