/*
 * The format of the message field `sagaRequests`. A request is a message that a saga instance has sent through a
 * broker. Follow-ups inherit the field, so it lists the requests that have led to a message.
 *
 * Each entry has the form `scope.stepId.at.messageId` (see `SagaRequest`). Entries are separated by commas, newest
 * first. The newest entry has the suffix `.instanceId.keyDigest` if that request's ordering key is the business key
 * of its saga instance. The SQL function `lease` also parses this suffix.
 */
import { createHash } from 'node:crypto'
import type { MessageMetadata } from './new-message.ts'

type Sender = NonNullable<MessageMetadata['sagaInstance']>

/** A message that a saga instance has sent through a broker. */
export interface SagaRequest {
  /** 16 hexadecimal digits that identify service, saga, tenant and business key. */
  readonly scope: string
  /** Identifies the saga step that caused this request. It is the id of the message that the step handled. */
  readonly stepId: string
  /** The time of that step, in milliseconds since the epoch. */
  readonly at: number
  /** The id of the request in the outbox. */
  readonly messageId: string
}

const maxEntries = 4
const uuid = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'
const entryPattern = new RegExp(
  `^[0-9a-f]{16}[.]${uuid}[.][0-9]{1,15}[.]${uuid}(?:[.]${uuid}[.][0-9a-f]{8})?$`,
  'u',
)
const digestOf = (key: string): string => createHash('sha256').update(key).digest('hex').slice(0, 8)

function entriesOf(text: string | undefined): string[] {
  return (text?.split(',', maxEntries) ?? [])
    .filter((entry) => entryPattern.test(entry))
    .map((entry, index) => (index === 0 ? entry : entry.split('.', 4).join('.')))
}

/** Removes the malformed entries from a received `sagaRequests` header. Returns undefined if no entry is left. */
export function validRequests(text: string | undefined): string | undefined {
  return entriesOf(text).join() || undefined
}

/**
 * Encodes the first three parts of an entry of `sagaRequests`, which identify the saga step:
 * `scope.stepId.at`.
 */
export function encodeStep({ scope, stepId, at }: Omit<SagaRequest, 'messageId'>): string {
  return [scope, stepId, Math.floor(at)].join('.')
}

/**
 * Adds a saga's request at the front of `text`, and returns the new text. `text` is a message's field `sagaRequests`,
 * which lists the requests that have led to the message. The new entry replaces any earlier entry with the same
 * scope, that is, with the same service, saga, tenant and business key.
 */
export function withRequest(
  text: string | undefined,
  step: string,
  messageId: string,
  sender?: Sender,
): string {
  const entry = [step, messageId, ...(sender ? [sender.id, digestOf(sender.key)] : [])].join('.')
  const others = entriesOf(text).filter((other) => !other.startsWith(step.slice(0, 16)))
  return entriesOf([entry, ...others].join()).join()
}

/**
 * Finds the request of one saga instance that has led to a message.
 *
 * `text` is the message's field `sagaRequests`. It lists the requests (messages that sagas have sent through a
 * broker) that have led to the message. `scope` identifies the instance by service, saga, tenant and business key.
 */
export function findRequest(text: string, scope: string): SagaRequest | undefined {
  const [, stepId = '', at, messageId] =
    entriesOf(text)
      .find((entry) => entry.startsWith(scope))
      ?.split('.') ?? []
  return messageId === undefined ? undefined : { scope, stepId, at: Number(at), messageId }
}

/**
 * Checks whether a message's ordering key is the business key of the saga instance that caused the message. If so,
 * returns that instance, which may belong to another service. Otherwise returns undefined.
 */
export function keyOwnerOf({
  sagaInstance,
  sagaRequests,
  orderingKey: key,
}: MessageMetadata): MessageMetadata['sagaInstance'] {
  if (sagaInstance !== undefined) return sagaInstance.key === key ? sagaInstance : undefined
  const [saga = '', , , , id, digest] = entriesOf(sagaRequests)[0]?.split('.') ?? []
  return id !== undefined && key !== undefined && digest === digestOf(key) ? { id, saga, key } : undefined
}
