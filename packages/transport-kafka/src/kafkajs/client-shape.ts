/**
 * The part of KafkaJS that this adapter uses, by shape: a client of any compatible package fits, and no type of the
 * client appears in the public surface.
 */

/** A client, as `new Kafka(…)` makes it. */
export interface KafkaJsClient {
  /** Makes a producer. */
  producer(config: Record<string, unknown>): KafkaJsProducer
  /** Makes a consumer. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- with `unknown`, the interface of KafkaJS does not fit
  consumer(config: Record<string, any>): KafkaJsConsumer
  /** Creates an admin client. */
  admin(config: Record<string, unknown>): KafkaJsAdmin
}

/** A message to be written. */
export interface KafkaJsMessage {
  /** Partition that it goes to. */
  readonly partition: number
  /** Key. */
  readonly key: Buffer | null
  /** Value. */
  readonly value: Buffer | null
  /** Headers. */
  readonly headers: Readonly<Record<string, string | Buffer | Buffer[]>>
}

/** A producer. */
export interface KafkaJsProducer {
  /** Connects, and takes a producer id. */
  connect(): Promise<void>
  /** Disconnects. */
  disconnect(): Promise<void>
  /** Writes. */
  send(record: {
    topic: string
    messages: KafkaJsMessage[]
    acks?: number
    timeout?: number
    compression?: number
  }): Promise<readonly { readonly partition: number }[]>
}

/** Value of a header as it was fetched. */
type KafkaJsHeader = Uint8Array | string | null

/** A fetched message. */
export interface KafkaJsFetchedMessage {
  /** Key. */
  readonly key?: Uint8Array | null
  /** Value. */
  readonly value: Uint8Array | null
  /** Offset, in digits. */
  readonly offset: string
  /** Milliseconds since the epoch, in digits. */
  readonly timestamp: string
  /** Headers. */
  readonly headers?: Readonly<Record<string, KafkaJsHeader | readonly KafkaJsHeader[] | undefined>>
  /** True for the end of a transaction. */
  readonly isControlRecord?: boolean
  /** The record batch that it was written with; undefined for the formats before there were any. */
  readonly batchContext?: KafkaJsRecordBatch
}

/** What is known of a record batch. */
interface KafkaJsRecordBatch {
  /** Its first offset, in digits. */
  readonly firstOffset?: string
  /** Last offset minus first offset. */
  readonly lastOffsetDelta?: number
  /** Id of the producer that wrote it. */
  readonly producerId?: string
  /** True when it is part of a transaction. */
  readonly inTransaction?: boolean
}

/** The result of one fetch for one partition. */
export interface KafkaJsBatch {
  /** Topic. */
  readonly topic: string
  /** Partition. */
  readonly partition: number
  /** Offset of the next record to be written, in digits. */
  readonly highWatermark: string
  /** Messages. */
  readonly messages: readonly KafkaJsFetchedMessage[]
  /** All fetched records, including control records and those before the requested offset. */
  readonly rawMessages?: readonly KafkaJsFetchedMessage[]
  /** Offset that was asked for, in digits. */
  readonly fetchedOffset?: string
  /** Offset of the last record of the batch, control records included. */
  lastOffset(): string
}

/** Offsets in the form of the protocol. */
interface KafkaJsOffsets {
  /** By topic. */
  topics: { topic: string; partitions: { partition: number; offset: string; metadata?: string }[] }[]
}

/** Argument of `eachBatch`. */
export interface KafkaJsBatchPayload {
  /** The batch. */
  readonly batch: KafkaJsBatch
  /** True when a seek is pending for its partition. */
  isStale(): boolean
  /** The next fetch starts after this offset. */
  resolveOffset(offset: string): void
  /** Commits these offsets, once. */
  commitOffsetsIfNecessary(offsets?: KafkaJsOffsets): Promise<void>
}

/** A consumer. */
export interface KafkaJsConsumer {
  /** Names of the events. */
  readonly events: Readonly<Record<string, string>>
  /** Listens. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- KafkaJS has an overload for each event
  on(event: never, listener: (event: any) => void): unknown
  /** Connects. */
  connect(): Promise<void>
  /** Leaves the group and disconnects. */
  disconnect(): Promise<void>
  /** Subscribes to topics. */
  subscribe(subscription: { topics: string[]; fromBeginning?: boolean }): Promise<void>
  /** Joins, and consumes from then on. */
  run(config: {
    autoCommit?: boolean
    eachBatchAutoResolve?: boolean
    partitionsConsumedConcurrently?: number
    // eslint-disable-next-line @typescript-eslint/no-explicit-any -- the payload has fields that KafkaJS does not declare
    eachBatch?: (payload: any) => Promise<void>
  }): Promise<void>
  /** Commits. */
  commitOffsets(
    offsets: { topic: string; partition: number; offset: string; metadata?: string | null }[],
  ): Promise<void>
  /** Fetches from an offset. */
  seek(position: { topic: string; partition: number; offset: string }): void
  /** Stops fetching. */
  pause(topics: { topic: string; partitions?: number[] }[]): void
  /** Fetches again. */
  resume(topics: { topic: string; partitions?: number[] }[]): void
}

/** An admin client. */
export interface KafkaJsAdmin {
  /** Connects. */
  connect(): Promise<void>
  /** Disconnects. */
  disconnect(): Promise<void>
  /** Creates topics; false if they exist. @defaultValue topics cannot be created */
  createTopics?(request: {
    topics: { topic: string; numPartitions: number }[]
    waitForLeaders: boolean
  }): Promise<boolean>
  /** Deletes topics. @defaultValue `litebus verify` leaves its topics */
  deleteTopics?(request: { topics: string[] }): Promise<unknown>
  /** Deletes groups. @defaultValue `litebus verify` leaves its groups */
  deleteGroups?(groups: string[]): Promise<unknown>
  /** Brokers of the cluster. */
  describeCluster(): Promise<{ readonly brokers: readonly unknown[] }>
  /** Partitions of topics. */
  fetchTopicMetadata(request: { topics: string[] }): Promise<{
    topics: {
      readonly name: string
      readonly partitions: {
        readonly partitionId: number
        readonly leader: number
        readonly isr?: readonly number[]
        readonly replicas?: readonly number[]
      }[]
    }[]
  }>
  /** Group members with their subscription metadata. @defaultValue no members are known */
  describeGroups?(groups: string[]): Promise<{
    readonly groups: readonly { readonly members: readonly { readonly memberMetadata: Buffer }[] }[]
  }>
  /** Reads resource configuration. @defaultValue those of the broker */
  describeConfigs?(request: {
    resources: { type: number; name: string; configNames?: string[] }[]
    includeSynonyms: boolean
  }): Promise<{
    readonly resources: readonly { readonly configEntries: readonly { readonly configValue: string }[] }[]
  }>
  /** Low and high offsets of each partition. */
  fetchTopicOffsets(topic: string): Promise<{ partition: number; high: string; low: string }[]>
  /** What a group has committed. */
  fetchOffsets(request: { groupId: string; topics: string[] }): Promise<
    {
      readonly topic: string
      readonly partitions: {
        readonly partition: number
        readonly offset: string
        readonly metadata: string | null
      }[]
    }[]
  >
}
