import { serviceNames, type ServiceTopology } from '@litebus/core/adapter'
import type { AmqpDriverChannel, AmqpDriverConnection } from '../driver.ts'
import { onReusedChannel } from '../scratch-channel.ts'
import { mayNotLook, readServerClose } from '../server-close.ts'

/**
 * AMQP shows neither the bindings nor the age of an exchange. So a publisher binds an auto-delete exchange to its stream:
 * that mark disappears with the stream, and no other service restores it.
 */
export function streamMarks(
  service: string,
  onBroker: <T>(work: (driver: AmqpDriverConnection) => Promise<T>) => Promise<T>,
): Required<Pick<ServiceTopology, 'inspect' | 'mark'>> {
  const markOf = (stream: string): string => `${serviceNames.stream(stream)}.seen-by.${service}`
  /** The broker logs each refusal, so a forbidden request is not repeated. */
  const forbidden = new Set<string>()
  /** False if an exchange is missing; undefined without permission. */
  const attempt = (
    name: string,
    work: (channel: AmqpDriverChannel) => Promise<unknown>,
  ): Promise<boolean | undefined> =>
    onBroker(async (driver) => {
      if (forbidden.has(name)) return undefined
      try {
        await onReusedChannel(driver, work)
        return true
      } catch (error) {
        const close = readServerClose(error)
        if (close.code === 404) return false
        if (!mayNotLook(close)) throw error
        forbidden.add(name)
        return undefined
      }
    })
  const has = (name: string): Promise<boolean | undefined> =>
    attempt(name, (channel) => channel.checkExchange(name))
  return {
    async inspect(stream, { marks = false } = {}) {
      const [exists, isMarked] = await Promise.all([
        has(serviceNames.stream(stream)),
        marks ? has(markOf(stream)) : undefined,
      ])
      return exists === undefined ? undefined : { exists, isMarked }
    },
    async mark(stream) {
      const name = markOf(stream)
      const isMarked = await attempt(name, async (channel) => {
        await channel.assertExchange(name, 'fanout', { durable: true, autoDelete: true, internal: true })
        await channel.bindExchange(serviceNames.stream(stream), name, '', {})
      })
      return isMarked === true
    },
  }
}
