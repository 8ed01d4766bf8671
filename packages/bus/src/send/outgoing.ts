/*
 * The type of a message on its way to a store, and the checks of its options that run before the middleware.
 */
import { ArgumentError, type Clock, type SendOptions, type SendReceipt } from '@litebus/core'
import type { AppendResult } from '@litebus/core/adapter'
import { isStorableText } from '@litebus/core/internal'
import type { MessageWriter } from '@litebus/processing/internal'
import type { OutgoingMessage } from '../plan/bus-options.ts'

/** A message that was passed to a method such as `send`, and is not stored yet. */
export type Outgoing<TTransaction> = MaybeInBatch<OutgoingMessage<TTransaction>> & {
  /**
   * The partition in which the message is stored. Set after the middleware, and only with a partitioned
   * storage.
   */
  readonly partition?: string
  /**
   * Set if the message must not be stored. That is the case if a handler sends it during a rerun, and its contract is
   * not among those that the operator has allowed the rerun to send.
   */
  readonly isWithheld?: true
}

/** Stores an outgoing message. */
export type Write<TTransaction> = (outgoing: Outgoing<TTransaction>) => Promise<SendReceipt>

/**
 * The key of an internal option of `send`. `sendBatch` calls `send`, and passes a {@link JoinBatch}
 * function under this key. Because the function is in the options, it still arrives if the application wraps `send`.
 */
export const joinBatchKey: unique symbol = Symbol.for('litebus.batchSlot')

/** The part of an `AppendResult` from which a `SendReceipt` is built. */
export type Written = Pick<AppendResult, 'status'> & { readonly receipt: { readonly id: string } }

export function receiptOf({ receipt, status }: Written): SendReceipt {
  return { id: receipt.id, outcome: status === 'inserted' ? 'sent' : 'alreadySent' }
}

/**
 * Stores one round of a batch, that is, a set of its messages that were collected for a single statement. Either all
 * of them are stored or none.
 */
export interface RoundWriter {
  write(...given: Parameters<MessageWriter<unknown>['write']>): Promise<readonly Written[]>
}

/**
 * Hands one message to its batch, which collects the messages and then stores them together with `writer`. Resolves
 * with the result for this one message.
 */
export interface JoinBatch {
  (writer: RoundWriter, outgoing: OutgoingMessage, clock: Clock): Promise<Written>
  /** If the other messages have followed this one into its write: the receipts of all. */
  receipts?: SendReceipt[]
}

/** Options or a message that may belong to a batch. */
export type MaybeInBatch<T> = T & { readonly [joinBatchKey]?: JoinBatch | undefined }

/**
 * If `sendBatch` or `publishBatch` sends the message, moves the {@link JoinBatch} function from its options to the message.
 * Middleware may reuse the options to send another message, and that message must not become part of the batch.
 */
export function withBatchOutside<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  if (!(joinBatchKey in outgoing.options)) return outgoing
  const { [joinBatchKey]: joinBatch, ...options } = outgoing.options as MaybeInBatch<
    SendOptions<TTransaction>
  >
  return { ...outgoing, options, [joinBatchKey]: joinBatch }
}

const delayForms = ['afterMs', 'at', 'visibility'] as const

/** Turns `afterMs` or `at` into `visibility`, so that middleware sees one form. The writer checks the range. */
export function normalizeDelay<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  const { options }: { options: SendOptions<TTransaction> } = outgoing
  return 'afterMs' in options || 'at' in options
    ? { ...outgoing, options: withVisibility(options) }
    : outgoing
}

function withVisibility<TTransaction>(options: SendOptions<TTransaction>): SendOptions<TTransaction> {
  const { afterMs, at, ...rest } = options
  const given = delayForms.filter((name) => options[name] !== undefined)
  if (given.length > 1)
    throw new ArgumentError(
      `expected one of afterMs, at and visibility, found ${given.join(' and ')}; keep one`,
    )
  if (rest.visibility !== undefined) return rest
  if (at !== undefined) return { ...rest, visibility: { at } }
  if (typeof afterMs === 'number') return { ...rest, visibility: { afterMs } }
  throw new ArgumentError(
    `expected a number as afterMs or a Date as at, found ${typeof afterMs}; omit both to send at once`,
  )
}

/**
 * In `sendBatch`, each message (entry) inherits the options of the whole batch. This function returns the inherited
 * options. If the entry has its own delay in any form (`afterMs`, `at` or `visibility`), it inherits none of the
 * three.
 */
export function inheritedBy(entry: SendOptions<unknown>, batch: SendOptions<unknown>): SendOptions<unknown> {
  if (delayForms.every((name) => entry[name] === undefined)) return batch
  const rest = { ...batch }
  for (const name of delayForms) Reflect.deleteProperty(rest, name)
  return rest
}

const maxUniqueKeyLength = 500
const excludedByUniqueKey = ['messageId', 'idempotency', 'topic', 'orderingKey'] as const

/** Returns the valid `uniqueKey` of a message, if it has one. */
export function uniqueKeyOf({
  kind,
  options,
}: Pick<OutgoingMessage, 'kind' | 'options'>): string | undefined {
  const { uniqueKey: key } = options as { readonly uniqueKey?: unknown }
  if (key === undefined) return undefined
  if (kind !== 'send')
    throw new ArgumentError(
      `expected uniqueKey only for send, found it for ${kind}; let a handler send the unique job`,
    )
  if (typeof key === 'string' && key !== '' && key.length <= maxUniqueKeyLength && isStorableText(key))
    return key
  throw new ArgumentError(
    `expected uniqueKey to be 1 to ${String(maxUniqueKeyLength)} characters without NUL, found ${typeof key === 'string' ? `${String(key.length)} characters` : typeof key}`,
  )
}

/**
 * Throws if the caller has combined `uniqueKey` with one of the options in `excludedByUniqueKey`. This runs before
 * the middleware, so middleware can still add such an option without an error. A unique job is stored as a timer, so
 * the added option is treated as if it had been passed to `schedule`. For example, an added `orderingKey` becomes the
 * ordering key of the timer's message.
 */
export function checkUniqueKey<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  if (uniqueKeyOf(outgoing) === undefined) return outgoing
  const other = excludedByUniqueKey.find((name) => outgoing.options[name] !== undefined)
  if (other === undefined) return outgoing
  throw new ArgumentError(`expected either uniqueKey or ${other}, found both; keep one`)
}

/** Removes `uniqueKey` from the options, since the stored message does not have it. */
export function withoutUniqueKey<TTransaction>(
  options: SendOptions<TTransaction>,
): SendOptions<TTransaction> {
  const { uniqueKey, ...rest } = options
  return uniqueKey === undefined ? options : rest
}
