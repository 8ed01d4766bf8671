/* Messages that return to the inbox later, each as a message of its own contract with its own retries. */
import { jsonSerializer, type StoredMessage } from '@litebus/core'
import type { NewMessage, SagaRecord } from '@litebus/core/adapter'
import { uuidV7, definedOptions, keyIdOf, payloadOf } from '@litebus/core/internal'
import { Refusal } from './refusal.ts'

const maxMessages = 100
const maxBytes = 8 * 1024 * 1024
/** Only the outbox has a use for topics, so no delivery has this one. */
const topic = 'litebus.saga.kept'

type Kept = Omit<NewMessage, 'body'> & { readonly body: string }

/** Whether a message comes from {@link copyOf}. */
export function wasKept(message: StoredMessage): boolean {
  return message.topic === topic
}

/** The row under which a message returns to the inbox. */
export function copyOf(message: StoredMessage, orderingKey: string): NewMessage {
  const { id, contractName, contractVersion, body, group, lineage, tenantId, priority, trace, headers } =
    message
  return definedOptions<NewMessage>({
    ...{ contractName, contractVersion, body, group, lineage, tenantId, priority, trace, headers },
    limitKey: message.limitKey,
    id: uuidV7(),
    idIsNew: true,
    // What its step sends must not depend on whether the message came early.
    originalId: message.originalId ?? id,
    correlationId: correlationOf(message),
    causationId: id,
    replayId: message.replayId,
    sagaInstance: message.sagaInstance,
    sagaRequests: message.sagaRequests,
    orderingKey,
    hasSagaKey: true,
    topic,
  })
}

/** The correlation id that the follow-ups of a message get. */
export function correlationOf({ id, sourceId = id, correlationId = sourceId }: StoredMessage): string {
  return correlationId
}

/** The body of a waiting instance. */
export function encodeKept(messages: readonly NewMessage[]): Uint8Array {
  const bytes = messages.reduce((sum, { body }) => sum + body.byteLength, 0)
  if (messages.length > maxMessages || bytes > maxBytes)
    throw new Refusal(
      'SAGA_NOT_STARTED',
      `expected at most ${String(maxMessages)} messages and ${String(maxBytes)} bytes before the start of an instance, found more; redrive this one after the start`,
    )
  return jsonSerializer.serialize(
    messages.map((message): Kept => ({ ...message, body: Buffer.from(message.body).toString('base64') })),
  )
}

/** The messages of a waiting instance, oldest first. */
export function decodeKept(body: Uint8Array | undefined): NewMessage[] {
  const kept = body === undefined ? [] : (jsonSerializer.deserialize(body) as Kept[])
  return kept.map((message) => ({ ...message, body: Buffer.from(message.body, 'base64') }))
}

/** Names the encryption keys of kept messages, since a store cannot look into the body. */
export function keptKeysOf({ status, body }: SagaRecord): { readonly keptKeys?: readonly string[] } {
  const ids = status === 'waiting' ? decodeKept(body).flatMap((one) => keyIdOf(payloadOf(one)) ?? []) : []
  return ids.length === 0 ? {} : { keptKeys: [...new Set(ids)] }
}
