import { createTransportConsumer, type ManagedConsumer, type SubscribeOptions } from '@litebus/core/adapter'
import type { KafkaDriver } from '../driver.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import { startKafkaSubscription } from './subscription.ts'

/** The consumer group of a topic according to the option `groupId`. */
export function configuredGroup({ groupId }: ResolvedKafkaOptions, topic: string): string | undefined {
  return typeof groupId === 'function' ? groupId(topic) : groupId
}

/** Consumes as a member of a group. */
export function createKafkaConsumer(
  options: ResolvedKafkaOptions,
  driver: KafkaDriver,
  groupOf = (topic: string): string | undefined => configuredGroup(options, topic),
): ManagedConsumer {
  /** Each group's topic and subscription count, including subscriptions that are still joining. */
  const groups = new Map<string, { readonly source: string; subscriptions: number }>()
  const enter = (group: string, { source }: SubscribeOptions): (() => void) => {
    const entry = groups.get(group) ?? { source, subscriptions: 0 }
    groups.set(group, entry)
    entry.subscriptions += 1
    return () => {
      entry.subscriptions -= 1
      if (entry.subscriptions === 0) groups.delete(group)
    }
  }
  return createTransportConsumer(
    'Kafka',
    async (request, onDelivery) => {
      const group = groupOf(request.source) ?? ''
      const leave = enter(group, request)
      try {
        const subscription = await startKafkaSubscription({ options, driver, request, group, onDelivery })
        subscription.ended.addEventListener('abort', leave, { once: true })
        return subscription
      } catch (error) {
        leave()
        throw error
      }
    },
    {
      maxPrefetch: Number.MAX_SAFE_INTEGER,
      check({ source }, checks) {
        const group = groupOf(source)
        checks.text('groupId of the transport', group)
        const taken = groups.get(group ?? '')?.source ?? source
        checks.that(
          taken === source,
          `expected one topic in group ${String(group)}, found ${source} beside ${taken}: ` +
            'members of a group get partitions of topics that they do not consume; make groupId a function of the topic',
        )
      },
    },
  )
}
