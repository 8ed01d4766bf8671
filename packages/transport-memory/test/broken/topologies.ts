import { TopologyMismatchError } from '@litebus/core'
import type { ServiceDescription, ServiceTopology } from '@litebus/core/adapter'
import { withPublish, wrapTransport, type BrokenTransport } from './wrap.ts'

function withTopology(
  change: (sound: Required<ServiceTopology>, description: ServiceDescription) => Partial<ServiceTopology>,
): BrokenTransport['breakIt'] {
  return (base) =>
    wrapTransport(base, {
      topologyOf(description) {
        const sound = base.topologyOf?.(description) as Required<ServiceTopology>
        return { ...sound, ...change(sound, description) }
      },
    })
}

const missing = 'topology: verify reports missing objects without creating them, and passes after apply'
const events =
  'topology: each subscriber gets the events of its streams in the order of their key, also after another apply'
const commands = 'topology: commands wait in order for a receiver that has never started'
const deleted = [
  'topology: verify reports a deleted subscription, unless its events are kept, and apply restores it',
  'topology: verify reports a deleted command queue to its receiver and to its senders',
]

/** Topologies that violate one guarantee each. */
export const brokenTopologies: readonly BrokenTransport[] = [
  {
    fault: 'reports a missing queue like any other mismatch',
    breakIt: withTopology((sound) => ({
      verify: () => sound.verify().catch(() => Promise.reject(new TopologyMismatchError('no queue'))),
    })),
    noticedBy: [missing, ...deleted],
  },
  {
    fault: 'creates missing queues when it should verify them',
    breakIt: withTopology((sound) => ({ verify: sound.apply })),
    noticedBy: [missing, ...deleted],
  },
  {
    fault: 'replaces the queues that exist',
    breakIt: withTopology((sound) => ({
      async apply() {
        for (const resource of sound.resources) if (resource.kind === 'queue') await sound.remove(resource)
        await sound.apply()
      },
    })),
    noticedBy: [events, commands],
  },
  {
    fault: 'sorts the sources of its events',
    breakIt: withTopology((sound) => ({ eventSources: sound.eventSources.toSorted() })),
    noticedBy: [events],
  },
  {
    fault: 'leaves the command queue to its receiver',
    breakIt: withTopology((_, { sendsTo }) => (sendsTo.length > 0 ? { apply: () => Promise.resolve() } : {})),
    noticedBy: [commands],
  },
  {
    fault: 'rejects an event without a subscriber',
    breakIt: (base) =>
      withPublish(base, async (batch, options) =>
        (await base.publisher.publish(batch, options)).map((outcome) =>
          'unrouted' in outcome
            ? { status: 'rejected', failure: { category: 'DEPENDENCY', code: 'UNROUTABLE' } }
            : outcome,
        ),
      ),
    noticedBy: ['topology: an event without a subscriber is confirmed'],
  },
]
