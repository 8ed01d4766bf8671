import type { AmqpDriverConnection } from '../driver.ts'
import { closeQuietly, onScratchChannel } from '../scratch-channel.ts'
import { mayNotLook, readServerClose } from '../server-close.ts'

const settings = { durable: true, autoDelete: true, arguments: { 'x-queue-type': 'classic' } }

/**
 * Returns a function that counts the readers of a source. A quorum queue shows only its active consumer, so with
 * `mayCreate` each caller with `stopping` also consumes from an empty auto-delete queue, and is counted from its second
 * call on, until that signal aborts. The count is undefined without the permission to look.
 *
 * A quorum queue that has not answered within 250 ms is reported with no consumers (`stat` in `rabbit_fifo_client.erl` of
 * rabbitmq-server). So a caller that only asks also counts the consumers of the other queue, which is a classic one.
 */
export function createReaderCount(): (
  driver: AmqpDriverConnection,
  source: string,
  mayCreate: boolean,
  stopping?: AbortSignal,
) => Promise<number | undefined> {
  const joined = new Set<string>()
  let isForbidden = false

  const join = async (driver: AmqpDriverConnection, queue: string, stopping: AbortSignal): Promise<void> => {
    const channel = await driver.createChannel()
    channel.on('error', () => undefined)
    const leave = (): void => void closeQuietly(channel)
    channel.on('close', () => {
      joined.delete(queue)
      stopping.removeEventListener('abort', leave)
    })
    try {
      await channel.assertQueue(queue, settings)
      // The only delivery is the broker's cancel.
      await channel.consume(queue, leave, { noAck: true })
      joined.add(queue)
      if (stopping.aborted) leave()
      else stopping.addEventListener('abort', leave)
    } catch (error) {
      await closeQuietly(channel)
      isForbidden = mayNotLook(readServerClose(error))
    }
  }
  return async (driver, source, mayCreate, stopping) => {
    const count = (queue: string): Promise<number | undefined> =>
      onScratchChannel(driver, (channel) => channel.checkQueue(queue)).then(
        ({ consumerCount }) => consumerCount,
        (error: unknown) => {
          if (!mayNotLook(readServerClose(error))) throw error
          return undefined
        },
      )
    const queue = `${source}.readers`
    if (joined.has(queue)) return count(queue)
    if (stopping !== undefined && mayCreate && !isForbidden) await join(driver, queue, stopping)
    const readers = await count(source)
    if (readers !== 0 || stopping !== undefined) return readers
    return count(queue).then(
      (joiners) => joiners ?? 0,
      (error: unknown) => {
        if (!readServerClose(error).queueMissing) throw error
        return 0
      },
    )
  }
}
