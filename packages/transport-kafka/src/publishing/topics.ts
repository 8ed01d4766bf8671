import type { DescribedPartition, KafkaDriver } from '../driver.ts'
import type { ResolvedKafkaOptions } from '../options.ts'

/** Partitions and leaders of topics, asked for when needed and remembered for a while. */
export interface Topics {
  /** Partitions of a topic; undefined where it does not exist, which is not remembered. */
  partitionsOf(topic: string): Promise<readonly DescribedPartition[] | undefined>
  /** Invalidates the cached metadata of a topic after a failure. */
  forget(topic: string): void
}

interface Known {
  readonly partitions: readonly DescribedPartition[]
  readonly until: number
}

interface Question {
  readonly answer: Promise<readonly DescribedPartition[] | undefined>
  /** Deadline for sharing this lookup with other callers, since the response may never arrive. */
  readonly until: number
}

/** Creates an empty cache. */
export function createTopics(
  driver: Pick<KafkaDriver, 'describeTopic'>,
  {
    clock,
    metadataMaxAgeMs,
    publishTimeoutMs,
  }: Pick<ResolvedKafkaOptions, 'clock' | 'metadataMaxAgeMs' | 'publishTimeoutMs'>,
): Topics {
  const known = new Map<string, Known>()
  const asking = new Map<string, Question>()

  const ask = async (topic: string): Promise<readonly DescribedPartition[] | undefined> => {
    try {
      const partitions = await driver.describeTopic(topic)
      if (partitions === undefined) {
        known.delete(topic)
        return undefined
      }
      const sorted = partitions.toSorted((a, b) => a.partition - b.partition)
      known.set(topic, { partitions: sorted, until: clock.monotonic() + metadataMaxAgeMs })
      return sorted
    } finally {
      asking.delete(topic)
    }
  }

  return {
    partitionsOf(topic) {
      const found = known.get(topic)
      if (found !== undefined && found.until > clock.monotonic()) return Promise.resolve(found.partitions)
      const open = asking.get(topic)
      if (open !== undefined && open.until > clock.monotonic()) return open.answer
      const answer = ask(topic)
      asking.set(topic, { answer, until: clock.monotonic() + publishTimeoutMs })
      return answer
    },
    forget: (topic) => {
      known.delete(topic)
    },
  }
}
