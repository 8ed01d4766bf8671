import type { KafkaJsBatchPayload, KafkaJsMessage } from '../kafkajs/client-shape.ts'

/**
 * The part of `@confluentinc/kafka-javascript` that this adapter uses, by shape. It is modelled on KafkaJS, but differs
 * in option names, assignment notifications and return values.
 */
export interface ConfluentKafka {
  /** Makes a producer. */
  producer(config: Record<string, unknown>): ConfluentProducer
  /** Makes a consumer. */
  consumer(config: Record<string, unknown>): ConfluentConsumer
  /** Creates an admin client. */
  admin(config: Record<string, unknown>): ConfluentAdmin
}

/** A producer. */
export interface ConfluentProducer {
  /** Connects. */
  connect(): Promise<void>
  /** Flushes queued messages for up to a few seconds, then disconnects. */
  disconnect(): Promise<void>
  /** Puts messages into the queue of the client; resolves when they are stored. */
  send(record: { topic: string; messages: KafkaJsMessage[] }): Promise<unknown>
}

/** A partition of a topic. */
export interface ConfluentTopicPartition {
  /** Topic. */
  topic: string
  /** Partition. */
  partition: number
}

/** A consumer. */
export interface ConfluentConsumer {
  /** Connects. */
  connect(): Promise<void>
  /** Leaves the group and disconnects. */
  disconnect(): Promise<void>
  /** Subscribes to topics. */
  subscribe(subscription: { topics: string[] }): Promise<void>
  /** Starts to consume; resolves before the group is joined. */
  run(config: {
    eachBatchAutoResolve?: boolean
    partitionsConsumedConcurrently?: number
    eachBatch?: (payload: never) => Promise<void>
  }): Promise<void>
  /** Commits. */
  commitOffsets(
    offsets: { topic: string; partition: number; offset: string; metadata?: string | null }[],
  ): Promise<void>
  /** What the group has committed. */
  committed(
    partitions: ConfluentTopicPartition[],
    timeout?: number,
  ): Promise<{ topic: string; partition: number; offset: string | null }[]>
  /** `EAGER`, `COOPERATIVE`, or `NONE`. */
  rebalanceProtocol(): string
  /** Fetches from an offset. */
  seek(position: { topic: string; partition: number; offset: string }): void
  /** Stops fetching. */
  pause(topics: { topic: string; partitions?: number[] }[]): unknown
  /** Fetches again. */
  resume(topics: { topic: string; partitions?: number[] }[]): unknown
}

/** Argument of `eachBatch`. */
export interface ConfluentBatchPayload extends Pick<KafkaJsBatchPayload, 'batch' | 'isStale'> {
  /** Marks the batch as consumed up to this offset; the rest is fetched again. */
  resolveOffset(offset: string): void
}

/** An admin client. */
export interface ConfluentAdmin {
  /** Connects. */
  connect(): Promise<void>
  /** Disconnects. */
  disconnect(): Promise<void>
  /** Creates topics; false if they exist. @defaultValue topics cannot be created */
  createTopics?(options: {
    topics: { topic: string; numPartitions: number }[]
    timeout?: number
  }): Promise<boolean>
  /** Deletes topics. @defaultValue `litebus verify` leaves its topics */
  deleteTopics?(request: { topics: string[] }): Promise<unknown>
  /** Deletes groups. @defaultValue `litebus verify` leaves its groups */
  deleteGroups?(groups: string[]): Promise<unknown>
  /** The id of the cluster, from version 1.11. @defaultValue a mirrored topic is taken for a recreated one */
  clusterId?(options?: { timeout?: number }): Promise<string>
  /** Names of all topics. */
  listTopics(options?: { timeout?: number }): Promise<string[]>
  /** Partitions of topics. */
  fetchTopicMetadata(options?: { topics?: string[]; timeout?: number }): Promise<
    {
      readonly name: string
      readonly topicId?: { readonly base64?: string }
      readonly partitions: {
        readonly partitionId: number
        readonly leader: number
        readonly replicas?: readonly unknown[]
      }[]
    }[]
  >
  /** Low and high offsets of each partition. */
  fetchTopicOffsets(
    topic: string,
    options?: { timeout?: number },
  ): Promise<{ partition: number; high: string; low: string }[]>
  /** What a group has committed. */
  fetchOffsets(options: { groupId: string; topics?: string[]; timeout?: number }): Promise<
    {
      readonly topic: string
      readonly partitions: {
        readonly partition: number
        readonly offset: string
        readonly metadata?: string | null
      }[]
    }[]
  >
}
