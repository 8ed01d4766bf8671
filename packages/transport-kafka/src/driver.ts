/**
 * The client-independent interface that the transport uses for Kafka. It is implemented for KafkaJS in `kafkajs/`, and
 * for `@confluentinc/kafka-javascript` in `confluent/`.
 */
import type { TopicIdentity } from './topic-identity.ts'

/** A record to be written. */
export interface ProducedRecord {
  /** Partition that it goes to. */
  readonly partition: number
  /** Key, or null. */
  readonly key: Uint8Array | null
  /** Value; null is a tombstone. */
  readonly value: Uint8Array | null
  /** Headers: text is written in UTF-8, and a list as one header for each value. */
  readonly headers: Readonly<Record<string, string | Buffer | Buffer[]>>
}

/** Why the broker refused a request; the only failure of a write after which it is certain that nothing was stored. */
export interface BrokerRefusal {
  /** Name of the error in the protocol, such as `MESSAGE_TOO_LARGE`. */
  readonly protocolError: string
}

/** The error of a write if the client reports a result per record. */
export class WriteFailures extends Error {
  override readonly name = 'WriteFailures'
  /** In the order of the records: the error of one that was not confirmed, undefined for one that was. */
  readonly failures: readonly unknown[]

  constructor(failures: readonly unknown[]) {
    const failed = failures.filter((failure) => failure !== undefined)
    super(`${String(failed.length)} of ${String(failures.length)} records were not confirmed`, {
      cause: failed[0],
    })
    this.failures = failures
  }
}

/** A producer with a producer id of its own. */
export interface KafkaDriverProducer {
  /**
   * Writes records of one topic with acknowledgement of all replicas in sync. Its error says nothing about individual
   * records, unless it is {@link WriteFailures}, or {@link KafkaDriver.refusalOf} finds a refusal in it. `onRepeat` is
   * called when the client repeats the write while a request of an earlier attempt may still be open.
   */
  write(topic: string, records: readonly ProducedRecord[], onRepeat?: () => void): Promise<void>
  /** Closes it. */
  close(): Promise<void>
}

/** A partition of a topic. */
export interface DescribedPartition {
  /** Its number. */
  readonly partition: number
  /** Node that leads it; -1 while there is none. */
  readonly leader: number
  /** Replicas that are in sync; undefined if the client does not report it. */
  readonly inSync?: number | undefined
  /** All replicas; undefined if the client does not report them. */
  readonly replicas?: number | undefined
}

/** What a group has committed for a partition. */
interface CommittedOffset {
  /** Next offset to handle. */
  readonly offset: bigint
  /** Text that was committed with it. */
  readonly metadata: string
}

/** First offset that a partition holds, and the one that its next record gets. */
interface OffsetBounds {
  /** First offset. */
  readonly first: bigint
  /** Offset of the next record to be written. */
  readonly end: bigint
}

/** Value of a header as it was fetched. */
export type FetchedHeader = Uint8Array | string | null

/** A record as it was fetched. */
export interface FetchedRecord {
  /** Its offset. */
  readonly offset: bigint
  /** Key, or null. */
  readonly key: Uint8Array | null
  /** Value; null is a tombstone. */
  readonly value: Uint8Array | null
  /** Headers, which may be null; a name that came several times has a list. */
  readonly headers: Readonly<Record<string, FetchedHeader | readonly FetchedHeader[] | undefined>>
  /** Milliseconds since the epoch. */
  readonly timestampMs: number | undefined
}

/** The result of one fetch for one partition. */
export interface FetchedBatch {
  /** The partition. */
  readonly partition: number
  /** Offset that was asked for; undefined if the client does not report it. */
  readonly askedFor: bigint | undefined
  /** First fetched offset, including records that are not delivered; undefined if the fetch was empty. */
  readonly first: bigint | undefined
  /** Offset that the client fetches next. */
  readonly next: bigint
  /** Offset of the next record to be written, as the fetch saw it. */
  readonly end: bigint
  /** Records; none where everything fetched was a control record, aborted, or compacted away. */
  readonly records: readonly FetchedRecord[]
}

/** Offsets of a partition that hold no record to deliver. */
export interface EmptyRange {
  readonly partition: number
  readonly from: bigint
  /** The offset after the range. */
  readonly to: bigint
}

/** An offset to commit. */
export interface OffsetToCommit extends CommittedOffset {
  /** The partition. */
  readonly partition: number
}

/** Callbacks of a group membership. */
export interface MembershipEvents {
  /** The member's new assignment, which replaces the previous one. */
  readonly onAssigned: (partitions: readonly number[]) => void
  /**
   * A rebalance is starting. This call commits the finished offsets of the old assignment; a client that can delay the
   * rebalance does so until the promise settles.
   */
  readonly onRebalancing: () => Promise<void>
  /** Records came. The partition is not fetched again before the promise is settled. */
  readonly onRecords: (batch: FetchedBatch) => Promise<void>
  /** The client has read past offsets that no batch reports. The records before them may come later. */
  readonly onEmptyRange: (range: EmptyRange) => void
  /** The broker answered. */
  readonly onAnswer: () => void
  /** A connection was lost; the client opens it again and stays in the group if it can. */
  readonly onConnectionLost: () => void
  /** The membership ended unexpectedly and permanently. A LiteBus error means that a new member would fail too. */
  readonly onEnded: (error: unknown) => void
}

/** A member of a consumer group. */
export interface KafkaMembership {
  /** Commits offsets for the present assignment. It rejects if that fails, unless the driver repeats it by itself. */
  commit(offsets: readonly OffsetToCommit[]): Promise<void>
  /** Fetches a partition from an offset. */
  seek(partition: number, offset: bigint): void
  /** Stops fetching partitions. */
  pause(partitions: readonly number[]): void
  /** Fetches them again. */
  resume(partitions: readonly number[]): void
  /** Leaves the group and closes its connections. */
  leave(): Promise<void>
}

/** A consumer group and its topic. */
export interface GroupTopic {
  /** Consumer group. */
  readonly group: string
  /** Topic. */
  readonly topic: string
}

/** Options for joining a group. */
interface JoinOptions {
  /** Whether fetched records bypass client instrumentation. */
  readonly recorded?: boolean | undefined
}

/** Kafka, as this adapter sees it. */
export interface KafkaDriver {
  /** Opens a producer with a fresh producer id. */
  openProducer(): Promise<KafkaDriverProducer>
  /** Joins a group; partitions without a committed offset start at the first record. Resolves once joined. */
  join(request: GroupTopic, events: MembershipEvents, options?: JoinOptions): Promise<KafkaMembership>
  /** Creates a topic, unless it exists. */
  createTopic(topic: string, settings: NewTopic): Promise<void>
  /** Deletes a `topic`, or a `group` if it exists. */
  remove(kind: string, name: string): Promise<void>
  /** The protocol's name for an error, if it is a known response of the broker. */
  protocolErrorOf(error: unknown): string | undefined
  /** Partitions of a topic; undefined where it does not exist. */
  describeTopic(topic: string): Promise<readonly DescribedPartition[] | undefined>
  /** The ids of a topic and its cluster. Undefined if the topic does not exist, or the client or broker reports no topic ids. */
  identifyTopic(topic: string): Promise<TopicIdentity | undefined>
  /** A setting of a topic; undefined if the client cannot read it. */
  topicSetting(topic: string, name: string): Promise<string | undefined>
  /** The number of members of a group; undefined if the client cannot read it. */
  countMembers(group: string): Promise<number | undefined>
  /** What a group has committed, by partition. */
  committedOffsets(request: GroupTopic): Promise<ReadonlyMap<number, CommittedOffset>>
  /** Offset range of each partition of a topic. */
  offsetBounds(topic: string): Promise<ReadonlyMap<number, OffsetBounds>>
  /** The broker's refusal in a write error, if it guarantees that nothing was stored. */
  refusalOf(error: unknown): BrokerRefusal | undefined
  /** Resolves when a broker answers, with the number of brokers if the client reports it. */
  ping(): Promise<number | undefined>
  /** Closes the driver's own connections. */
  close(): Promise<void>
}

/** The settings of a new topic, as both clients take them. The broker's defaults apply to the rest. */
export interface NewTopic {
  readonly numPartitions: number
  readonly replicationFactor?: number
  readonly configEntries?: { name: string; value: string }[]
}
