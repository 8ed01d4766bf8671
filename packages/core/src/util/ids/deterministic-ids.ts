import { createHash } from 'node:crypto'
import type { HandlerIdentity } from '../../api/handlers/handler-context.ts'
import type { TimerKey } from '../../ports/features/timer-store.ts'
import { onRollback } from './rollbacks.ts'
import { nameUuids } from './uuid.ts'
import { executionOf } from '../../execution/execution.ts'
import { processWide } from '../process/process-wide.ts'

/** The one namespace of all ids that LiteBus derives. It never changes: ids of stored messages depend on it. */
export const liteBusNamespace = '6f0c1d52-9d0e-5c0b-8d5b-3f6f7b0a4e21'

/** The values that distinguish the messages sent by one handler. */
export interface SendIdentity {
  /** Handler that sends. */
  readonly from: HandlerIdentity
  /** Contract name of the message that is sent. */
  readonly contractName: string
  /** Body that is sent; used when there is no key. */
  readonly body: Uint8Array
  /** Key given by the user. */
  readonly sendKey?: string
  /** Topic, tenant and ordering key, if the sender specifies them. */
  readonly address?: readonly (string | undefined)[]
  /**
   * The transaction of the send. Equal sends are numbered to derive their ids. If this transaction is rolled
   * back, the send is not counted in that numbering.
   */
  readonly transaction?: unknown
}

/**
 * The id of a message that a handler sends. The id is the same in every run of the handler on the same message, so that
 * a retry creates no new messages.
 *
 * The id is derived from the id of the handled message, the handler, the contract and the send key. Without a
 * send key, it is derived from the body, the address (topic, tenant and ordering key), and the number of
 * earlier sends of that body to that address. The address counts because a handler may send one body to
 * several destinations in varying order.
 *
 * The position among all sends is never used: if a retry took another branch, different messages would get the same id.
 */
export function idOfSend({
  from,
  contractName,
  body,
  sendKey,
  address = [],
  transaction,
}: SendIdentity): string {
  const parts = [from.messageId, from.handler, contractName]
  if (sendKey !== undefined) return derive([...parts, 'key', sendKey])
  // If the handled message has an encryption key, hash the body with that key. A plain hash would let a
  // reader of the id confirm a guessed body.
  const digest =
    executionOf(from).key?.digest('send', body) ?? createHash('sha256').update(body).digest('hex')
  // Omit an empty address, so that ids still match those of stored messages.
  const place = address.some((part) => part !== undefined) ? [JSON.stringify(address)] : []
  const counted = [contractName, digest, ...place].join(':')
  return nextNumberedId(from, counted, transaction, (n) => derive([...parts, 'body', digest, n, ...place]))
}

/**
 * Returns the `stepId` of a step, and the handler name from which the ids of the step's sends are derived. `generation`
 * is the id of the last rerun that gave the step a new `stepId`. Without such a rerun, it is the number of corrections
 * of the message.
 */
export function identityOfStep(
  { messageId, handler: workflow }: Pick<HandlerIdentity, 'messageId' | 'handler'>,
  name: string,
  generation: string | number,
): { readonly handler: string; readonly stepId: string } {
  const handler = `${workflow} (step ${String(generation)}:${name})`
  return { handler, stepId: derive([messageId, handler, '', 'key', '']) }
}

/** Identifies a timer that a handler sets. It depends on neither payload nor due time. */
export function idOfTimer(
  from: HandlerIdentity,
  { contractName, tenantId = '', key }: TimerKey,
  transaction?: unknown,
): string {
  const timer = JSON.stringify(['timer', contractName, tenantId, key])
  return nextNumberedId(from, timer, transaction, (n) => derive([from.messageId, from.handler, timer, n]))
}

/** Row id of a delivery: one source message delivered to two destinations of a service is two rows. */
export function idOfDelivery(destination: string, sourceId: string): string {
  return idsOfDeliveries(destination)(sourceId)
}

/**
 * The value for the parameter `destination` of `idOfDelivery`. It includes the service, because several
 * services can read one source, such as a Kafka topic.
 */
export function sourceInService(source: string, service: string | undefined): string {
  return service === undefined ? source : JSON.stringify([service, source])
}

/** Like `idOfDelivery`, for many deliveries of one source: the common prefix of the name is built once. */
export function idsOfDeliveries(destination: string): (sourceId: string) => string {
  const beginning = JSON.stringify(['ingress', destination]).slice(0, -1)
  return (sourceId) => idOfName(`${beginning},${JSON.stringify(sourceId)}]`)
}

/**
 * The deduplication id of a hop: a copy that is published for a retry, a dead letter or a redrive. The id is the same
 * only if the same hop is published again. With the message id instead, a deduplicating destination would drop the copy
 * as a duplicate.
 */
export function idOfHop(hop: {
  readonly messageId: string
  readonly kind: 'retry' | 'deadLetter' | 'redrive'
  readonly attempt: number
  readonly redriveId?: string
}): string {
  return derive(['hop', hop.messageId, hop.kind, hop.attempt, hop.redriveId ?? ''])
}

/** Row id of a handler group's copy of a message. */
export function idOfGroupCopy(messageId: string, group: string): string {
  return derive(['group', group, messageId])
}

const idOfName = nameUuids(liteBusNamespace)

function derive(parts: readonly (string | number)[]): string {
  return idOfName(JSON.stringify(parts))
}

/**
 * Equal writes of an attempt are numbered to derive their ids. This map holds the numbers that can be used again,
 * because their writes were rolled back. It is keyed by the attempt, and then by the name of the write. Each list
 * is in descending order.
 */
const freed = processWide('freedOccurrences', () => new WeakMap<object, Map<string, number[]>>())

/**
 * Records that the store already had a message with this id. An earlier attempt has committed that message,
 * so a rollback in this attempt must not make the number in that id available for another write.
 */
export function recordRepeat({ sent }: HandlerIdentity, id: string): void {
  sent.set(`repeat ${id}`, 1)
}

/** Whether {@link recordRepeat} has recorded this id. */
export function isRepeat({ sent }: Pick<HandlerIdentity, 'sent'>, id: string): boolean {
  return sent.has(`repeat ${id}`)
}

/**
 * Returns the id for the next write of a handler's attempt. Equal writes have the same `name`, and are numbered from 0.
 *
 * If a rollback has removed a write, its number is used again. An attempt that repeats a transaction therefore derives
 * the same ids as an attempt that succeeds at the first try.
 */
export function nextNumberedId(
  { sent }: HandlerIdentity,
  name: string,
  transaction: unknown,
  idOf: (occurrence: number) => string,
): string {
  const count = sent.get(name) ?? 0
  let occurrence: number
  do occurrence = freed.get(sent)?.get(name)?.pop() ?? count
  while (occurrence < count && isRepeat({ sent }, idOf(occurrence)))
  if (occurrence === count) sent.set(name, count + 1)
  onRollback(transaction, sent, () => {
    const byName = freed.get(sent) ?? new Map<string, number[]>()
    const numbers = byName.get(name) ?? []
    numbers.splice(numbers.findLastIndex((other) => other > occurrence) + 1, 0, occurrence)
    freed.set(sent, byName.set(name, numbers))
  })
  return idOf(occurrence)
}
