import type { HandlerIdentity } from '../../api/handlers/handler-context.ts'
import type { DataKey } from '../../engine-kit/encryption/data-key.ts'

const slot = Symbol.for('litebus.handlerKey')

/** Records the key of the handled message. It is kept on `sent`, which all copies of a context share. */
export function withHandlerKey<T extends HandlerIdentity>(context: T, key: DataKey | undefined): T {
  if (key !== undefined) Object.defineProperty(context.sent, slot, { value: key })
  return context
}

/** The key of the message that a handler runs for. Unlike the current key, it is the same in all attempts. */
export function handlerKeyOf({ sent }: HandlerIdentity): DataKey | undefined {
  return (sent as { readonly [slot]?: DataKey })[slot]
}
