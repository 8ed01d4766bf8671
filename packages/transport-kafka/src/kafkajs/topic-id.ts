import type { Logger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/adapter'
import type { TopicIdentity } from '../topic-identity.ts'
import type { KafkaJsClient } from './client-shape.ts'
import { clusterFactoryOf } from './request-queues.ts'

/** Looks up topic ids. KafkaJS has no API for this, so a raw protocol request is sent over its connection. */
export interface TopicIdAdmin {
  /** Connects. */
  connect(): Promise<void>
  /** Disconnects. */
  disconnect(): Promise<void>
  /** Undefined if the topic does not exist, or the client or broker does not report topic ids. */
  identifyTopic(topic: string): Promise<TopicIdentity | undefined>
}

/** The part of a cluster of KafkaJS that is used here. */
interface Cluster {
  connect(): Promise<void>
  disconnect(): Promise<void>
  refreshMetadata(): Promise<void>
  findControllerBroker(): Promise<{
    readonly versions?: Readonly<Record<number, { readonly maxVersion: number } | undefined>>
    readonly connectionPool: { send(request: ProtocolRequest): Promise<TopicIdentity | undefined> }
  }>
}

interface ProtocolRequest {
  readonly request: {
    readonly apiKey: number
    readonly apiVersion: number
    readonly apiName: string
    readonly encode: () => Promise<{ readonly buf: Buffer; readonly buffer: Buffer }>
  }
  readonly response: {
    readonly decode: (bytes: Buffer) => Promise<{ readonly found: TopicIdentity | undefined }>
    readonly parse: (decoded: {
      readonly found: TopicIdentity | undefined
    }) => Promise<TopicIdentity | undefined>
  }
}

/** The metadata request in its first version with ids of topics: Kafka 2.8 and later. */
const metadata = { apiKey: 3, apiVersion: 10, apiName: 'Metadata' } as const

/** Relies on the cluster internals of KafkaJS 2; with any other client, topic ids are undefined. */
export function topicIdAdmin(client: KafkaJsClient, logger: Logger): TopicIdAdmin {
  const cluster = clusterOf(client)
  if (cluster === undefined) {
    const effect = 'a topic that was deleted and recreated is detected only by its offsets'
    warnOfMissingInternal(logger, { sdk: 'kafkajs', internal: 'private:Kafka:createCluster', effect })
  }
  return {
    async connect() {
      await cluster?.connect()
      await cluster?.refreshMetadata()
    },
    async disconnect() {
      await cluster?.disconnect()
    },
    async identifyTopic(topic) {
      const broker = await cluster?.findControllerBroker()
      if ((broker?.versions?.[metadata.apiKey]?.maxVersion ?? 0) < metadata.apiVersion) return undefined
      const bytes = requestFor(topic)
      return broker?.connectionPool.send({
        request: { ...metadata, encode: () => Promise.resolve({ buf: bytes, buffer: bytes }) },
        response: {
          decode: (answer) => Promise.resolve({ found: identityIn(answer) }),
          parse: ({ found }) => Promise.resolve(found),
        },
      })
    },
  }
}

function clusterOf(client: KafkaJsClient): Cluster | undefined {
  const name = clusterFactoryOf(client)
  if (name === undefined) return undefined
  const create = (client as unknown as Readonly<Record<symbol, unknown>>)[name]
  if (typeof create !== 'function') return undefined
  return (create as (options: object) => Cluster)({ allowAutoTopicCreation: false })
}

const none = Buffer.alloc(1)
const anyId = Buffer.alloc(16)

/**
 * Encodes the request from the header's tagged fields on: one topic by name, no auto-creation, no authorized
 * operations.
 */
function requestFor(topic: string): Buffer {
  const name = Buffer.from(topic)
  const flags = Buffer.alloc(3)
  return Buffer.concat([none, lengthOf(1), anyId, lengthOf(name.byteLength), name, none, flags, none])
}

/** Encodes a compact length: an unsigned varint of the length plus one, since 0 means null. */
function lengthOf(count: number): Buffer {
  const bytes: number[] = []
  let rest = count + 1
  for (; rest > 127; rest >>>= 7) bytes.push((rest & 127) | 128)
  return Buffer.from([...bytes, rest])
}

/** The identity of the first topic in an answer. */
function identityIn(answer: Buffer): TopicIdentity | undefined {
  let at = 0
  const readNumber = (): number => {
    let value = 0
    for (let shift = 0; ; shift += 7) {
      const byte = answer.readUInt8(at)
      at += 1
      value |= (byte & 127) << shift
      if (byte < 128) return value
    }
  }
  const readLength = (): number => Math.max(0, readNumber() - 1)
  const readText = (): string => {
    const length = readLength()
    at += length
    return answer.toString('utf8', at - length, at)
  }
  const skipTags = (): void => {
    for (let left = readNumber(); left > 0; left -= 1) {
      readNumber()
      const length = readNumber()
      at += length
    }
  }
  const int32 = 4
  skipTags()
  at += int32
  for (let left = readLength(); left > 0; left -= 1) {
    at += int32
    readText()
    at += int32
    readText()
    skipTags()
  }
  const cluster = readText()
  at += int32
  if (readLength() === 0) return undefined
  const error = answer.readInt16BE(at)
  at += 2
  readText()
  const id = answer.subarray(at, at + anyId.byteLength)
  if (error !== 0 || id.equals(anyId)) return undefined
  return { id: id.toString('base64url'), cluster: cluster === '' ? undefined : cluster }
}
