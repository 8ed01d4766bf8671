import type { Clock } from '@litebus/core'
import { deadLettersIn, type Finding, type ServiceLayout } from '@litebus/core/adapter'
import type { AmqpDriverConnection } from '../driver.ts'
import { onScratchChannel } from '../scratch-channel.ts'
import { mayNotLook, readServerClose } from '../server-close.ts'

/** Longer than a deployment of the receiver. */
const unreadMs = 900_000

/** Returns a check for the dead letters of a service, and for its commands that nobody reads. */
export function createQueueCheck(
  { paths, commandQueues }: ServiceLayout,
  clock: Clock,
): (driver: AmqpDriverConnection) => Promise<Finding[]> {
  const unreadSince = new Map<string, number>()
  return async (driver) => {
    // A queue that the user may not inspect must not hide the others.
    const inspect = (queue: string) =>
      onScratchChannel(driver, (channel) => channel.checkQueue(queue)).catch((error: unknown) => {
        if (mayNotLook(readServerClose(error))) return { messageCount: 0, consumerCount: 0 }
        throw error
      })
    const findings: Finding[] = []
    for (const source of paths.eventSources.concat(paths.commandSource ?? [])) {
      const { messageCount } = await inspect(`${source}.dead`)
      findings.push(...deadLettersIn(`${source}.dead`, messageCount, '--amqp URL'))
    }
    for (const queue of commandQueues.filter((name) => name !== paths.commandSource)) {
      const { messageCount, consumerCount } = await inspect(queue)
      if (messageCount === 0 || consumerCount > 0) unreadSince.delete(queue)
      else if (!unreadSince.has(queue)) unreadSince.set(queue, clock.monotonic())
      if (clock.monotonic() - (unreadSince.get(queue) ?? Infinity) >= unreadMs)
        findings.push({
          check: 'queues',
          severity: 'warning',
          problem: `The queue ${queue} has messages but no reader, and grows without limit.`,
          remedy:
            'Start its service. If it is retired, remove its commands from sends, and delete the queue.',
        })
    }
    return findings
  }
}
