/*
 * The value of `sagaRequests`: entries `scope.stepId.at.messageId`, newest first and separated by commas. If the business key
 * orders the newest request, its entry ends with `.instanceId.keyDigest`. The function `lease` reads that part too.
 */
import { createHash } from 'node:crypto'
import type { MessageMetadata } from './new-message.ts'

type Sender = NonNullable<MessageMetadata['sagaInstance']>

/** A message that a saga instance has sent through a broker. */
export interface SagaRequest {
  /** 16 hexadecimal digits that identify service, saga, tenant and business key. */
  readonly scope: string
  /** The message whose step has caused it. */
  readonly stepId: string
  /** The time of that step, in milliseconds since the epoch. */
  readonly at: number
  /** Its id in the outbox. */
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

/** The valid entries of a received header, if any. */
export function validRequests(text: string | undefined): string | undefined {
  return entriesOf(text).join() || undefined
}

/** An entry without its message id. */
export function encodeStep({ scope, stepId, at }: Omit<SagaRequest, 'messageId'>): string {
  return [scope, stepId, Math.floor(at)].join('.')
}

/** Adds an entry in place of an earlier one of its scope. */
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

/** The entry of a scope. */
export function findRequest(text: string, scope: string): SagaRequest | undefined {
  const [, stepId = '', at, messageId] =
    entriesOf(text)
      .find((entry) => entry.startsWith(scope))
      ?.split('.') ?? []
  return messageId === undefined ? undefined : { scope, stepId, at: Number(at), messageId }
}

/** The saga instance of any service that has caused a message, if its business key is the ordering key. */
export function keyOwnerOf({
  sagaInstance,
  sagaRequests,
  orderingKey: key,
}: MessageMetadata): Sender | undefined {
  if (sagaInstance !== undefined) return sagaInstance.key === key ? sagaInstance : undefined
  const [saga = '', , , , id, digest] = entriesOf(sagaRequests)[0]?.split('.') ?? []
  return id !== undefined && key !== undefined && digest === digestOf(key) ? { id, saga, key } : undefined
}
