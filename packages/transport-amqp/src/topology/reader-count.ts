import type { AmqpDriverConnection } from '../driver.ts'
import { closeQuietly, onScratchChannel } from '../scratch-channel.ts'
import { mayNotLook, readServerClose } from '../server-close.ts'

const settings = { durable: true, autoDelete: true, arguments: { 'x-queue-type': 'classic' } }

/**
 * Returns a function that counts the readers of a source. A quorum queue shows only its active consumer, so with
 * `mayCreate` each caller also consumes from an empty auto-delete queue, and is counted from its second call on,
 * until `stopping` aborts.
 */
export function createReaderCount(): (
  driver: AmqpDriverConnection,
  source: string,
  mayCreate: boolean,
  stopping?: AbortSignal,
) => Promise<number> {
  const joined = new Set<string>()
  let isForbidden = false

  const join = async (driver: AmqpDriverConnection, queue: string, stopping?: AbortSignal): Promise<void> => {
    const channel = await driver.createChannel()
    channel.on('error', () => undefined)
    const leave = (): void => void closeQuietly(channel)
    channel.on('close', () => {
      joined.delete(queue)
      stopping?.removeEventListener('abort', leave)
    })
    try {
      await channel.assertQueue(queue, settings)
      // The only delivery is the broker's cancel.
      await channel.consume(queue, leave, { noAck: true })
      joined.add(queue)
      if (stopping?.aborted === true) leave()
      else stopping?.addEventListener('abort', leave)
    } catch (error) {
      await closeQuietly(channel)
      isForbidden = mayNotLook(readServerClose(error))
    }
  }
  return async (driver, source, mayCreate, stopping) => {
    const count = async (queue: string): Promise<number> =>
      (await onScratchChannel(driver, (channel) => channel.checkQueue(queue))).consumerCount
    const queue = `${source}.readers`
    if (joined.has(queue)) return count(queue)
    if (mayCreate && !isForbidden) await join(driver, queue, stopping)
    return count(source)
  }
}
