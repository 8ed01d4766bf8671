import { boundCalls, unpatched, withTimeout, type Timeout } from '@litebus/core/adapter'
import type { AmqpDriverChannel, AmqpDriverConnection } from './driver.ts'

/** A connection whose promises all settle. */
export interface BoundConnection extends AmqpDriverConnection {
  /** Opens a channel. With `recorded`, its deliveries bypass client instrumentation. */
  createChannel(use?: { readonly recorded?: boolean | undefined }): Promise<AmqpDriverChannel>
}

const questions = [
  'assertQueue',
  'checkQueue',
  'assertExchange',
  'checkExchange',
  'bindQueue',
  'bindExchange',
  'prefetch',
  'consume',
  'cancel',
] as const

const deletions = ['deleteQueue', 'deleteExchange'] as const

/** Wraps a connection with a timeout on each call; closes use `closeMs`. */
export function boundDriver(driver: AmqpDriverConnection, limits: Timeout, closeMs: number): BoundConnection {
  const closing = { ...limits, limitMs: closeMs }
  const bound = (channel: AmqpDriverChannel): AmqpDriverChannel => ({
    ...boundCalls(
      channel as Required<AmqpDriverChannel>,
      [...questions, ...deletions.filter((name) => name in channel)],
      { ...limits, lost: limits.signal },
    ),
    on: (event, listener) => channel.on(event, listener),
    ack(message, allUpTo) {
      channel.ack(message, allUpTo)
    },
    nack(message, allUpTo, requeue) {
      channel.nack(message, allUpTo, requeue)
    },
    ...(channel.reject === undefined
      ? {}
      : {
          reject(message: never, requeue: boolean) {
            channel.reject?.(message, requeue)
          },
        }),
    close: () => withTimeout(channel.close(), closing),
  })
  const { connection } = driver as { readonly connection?: unknown }
  const boundConnection: BoundConnection & { readonly connection: unknown } = {
    // Exposed so that `socketOf` can find the socket.
    connection,
    on: (event, listener) => driver.on(event, listener),
    async createChannel({ recorded = false } = {}) {
      const channel = await withTimeout(driver.createChannel(), limits, closeUnheard)
      if (!recorded) return bound(channel)
      return {
        ...bound(channel),
        consume: (...given) => withTimeout(unpatched(channel, 'consume')(...given), limits),
      }
    },
    async createConfirmChannel() {
      const channel = await withTimeout(driver.createConfirmChannel(), limits, closeUnheard)
      return { ...bound(channel), publish: (...given) => channel.publish(...given) }
    },
    close: () => withTimeout(driver.close(), closing),
  }
  return boundConnection
}

function closeUnheard(channel: AmqpDriverChannel): Promise<void> {
  channel.on('error', () => undefined)
  return channel.close()
}
