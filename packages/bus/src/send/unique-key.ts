import { ArgumentError, type SendOptions } from '@litebus/core'
import { isStorableText } from '@litebus/core/adapter'
import type { OutgoingMessage } from '../bus-options.ts'
import type { Outgoing } from './steps.ts'

const maxLength = 500
const excluded = ['messageId', 'idempotency', 'topic', 'orderingKey'] as const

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
  if (typeof key === 'string' && key !== '' && key.length <= maxLength && isStorableText(key)) return key
  throw new ArgumentError(
    `expected uniqueKey to be 1 to ${String(maxLength)} characters without NUL, found ${typeof key === 'string' ? `${String(key.length)} characters` : typeof key}`,
  )
}

/** Refuses the caller's options that contradict `uniqueKey`. Those of middleware are treated as for a timer. */
export function checkUniqueKey<TTransaction>(outgoing: Outgoing<TTransaction>): Outgoing<TTransaction> {
  if (uniqueKeyOf(outgoing) === undefined) return outgoing
  const other = excluded.find((name) => outgoing.options[name] !== undefined)
  if (other === undefined) return outgoing
  throw new ArgumentError(`expected either uniqueKey or ${other}, found both; keep one`)
}

/** The options that remain for the stored message. */
export function withoutUniqueKey<TTransaction>(
  options: SendOptions<TTransaction>,
): SendOptions<TTransaction> {
  const { uniqueKey, ...rest } = options
  return uniqueKey === undefined ? options : rest
}
