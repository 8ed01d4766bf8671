import type { KafkaJsClient } from './client-shape.ts'

interface RequestQueue {
  readonly pending?: readonly unknown[]
  scheduleCheckPendingRequests?: () => void
}

interface Cluster {
  readonly connectionPoolBuilder?: {
    build: (
      broker?: object,
    ) => Promise<{ readonly pool?: readonly { readonly requestQueue?: RequestQueue }[] }>
  }
}

const patched = new WeakSet<object>()

/** The private key of the function with which a client of KafkaJS 2 creates its clusters. */
export function clusterFactoryOf(client: KafkaJsClient): symbol | undefined {
  return Object.getOwnPropertySymbols(client).find(
    ({ description }) => description === 'private:Kafka:createCluster',
  )
}

/**
 * KafkaJS 2.2.4 checks the request queue of each connection every millisecond, even if it is empty. The connections of
 * this client check it only while a request waits. A client with other internals is left as it is.
 */
export function stopIdleTimers(client: KafkaJsClient): void {
  const key = clusterFactoryOf(client)
  if (key === undefined || patched.has(client)) return
  patched.add(client)
  const create = Reflect.get(client, key) as (options: object) => Cluster
  Reflect.set(client, key, (options: object) => {
    const cluster = create(options)
    const builder = cluster.connectionPoolBuilder
    if (builder === undefined) return cluster
    const build = builder.build.bind(builder)
    builder.build = async (broker) => {
      const built = await build(broker)
      for (const { requestQueue } of built.pool ?? []) if (requestQueue) skipWhileEmpty(requestQueue)
      return built
    }
    return cluster
  })
}

/** KafkaJS schedules a check whenever it queues a request, so no request is left waiting. */
function skipWhileEmpty(queue: RequestQueue): void {
  const schedule = queue.scheduleCheckPendingRequests?.bind(queue)
  queue.scheduleCheckPendingRequests = () => {
    if (queue.pending?.length !== 0) schedule?.()
  }
}
