import type { KafkaJsClient } from './client-shape.ts'

interface RequestQueue {
  readonly pending?: readonly unknown[]
  readonly inflight?: { readonly size: number }
  scheduleCheckPendingRequests?: () => void
  destroy?: () => void
  rejectAll?: (error: Error) => void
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

/** Corrects the request queue of each connection of a client of KafkaJS 2.2.4. A client with other internals is left as it is. */
export function correctRequestQueues(client: KafkaJsClient): void {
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
      for (const { requestQueue } of built.pool ?? []) {
        if (requestQueue === undefined) continue
        skipWhileEmpty(requestQueue)
        rejectAtDisconnect(requestQueue)
      }
      return built
    }
    return cluster
  })
}

/**
 * KafkaJS checks the queue every millisecond, even if it is empty. It schedules a check whenever it queues a request, so
 * no request is left waiting without those.
 */
function skipWhileEmpty(queue: RequestQueue): void {
  const schedule = queue.scheduleCheckPendingRequests?.bind(queue)
  queue.scheduleCheckPendingRequests = () => {
    if (queue.pending?.length !== 0) schedule?.()
  }
}

/**
 * KafkaJS accepts requests while it disconnects, and then stops their timeouts. Such a request, like the repeated login
 * after a failed token provider, would hold up its consumer forever.
 */
function rejectAtDisconnect(queue: RequestQueue): void {
  const destroy = queue.destroy?.bind(queue)
  queue.destroy = () => {
    destroy?.()
    if (queue.inflight?.size === 0 && queue.pending?.length === 0) return
    queue.rejectAll?.(
      Object.assign(new Error('Closed connection'), { name: 'KafkaJSConnectionError', retriable: true }),
    )
  }
}
