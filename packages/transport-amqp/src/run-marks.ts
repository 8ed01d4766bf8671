import { createHash } from 'node:crypto'
import type { RunMarks } from '@litebus/core/adapter'
import type { AmqpConnection } from './connection.ts'
import { onScratchChannel } from './scratch-channel.ts'
import { readServerClose } from './server-close.ts'

/** The broker deletes a mark that nobody has cleared after a day. */
const settings = { durable: true, arguments: { 'x-queue-type': 'classic', 'x-expires': 24 * 3_600_000 } }
const maxNameBytes = 255

/** A mark is an empty queue that is named after its source, since permissions usually cover the names with that prefix. */
export function amqpRunMarks(source: string, connection: AmqpConnection): RunMarks {
  const queueOf = (name: string): string =>
    `${source}.running.${createHash('sha256').update(name).digest('hex').slice(0, 16)}`
  return {
    async set(name) {
      const queue = queueOf(name)
      if (Buffer.byteLength(queue) > maxNameBytes) return 'refused'
      const { driver } = await connection.ready()
      try {
        await onScratchChannel(driver, (channel) => channel.checkQueue(queue))
        return 'found'
      } catch (error) {
        const { code, queueMissing } = readServerClose(error)
        if (code === undefined) throw error
        if (!queueMissing) return 'refused'
      }
      try {
        await onScratchChannel(driver, (channel) => channel.assertQueue(queue, settings))
        return 'set'
      } catch (error) {
        if (readServerClose(error).code === undefined) throw error
        return 'refused'
      }
    },
    async clear(name) {
      const { driver } = await connection.ready()
      await onScratchChannel(driver, async (channel) => channel.deleteQueue?.(queueOf(name)))
    },
  }
}
