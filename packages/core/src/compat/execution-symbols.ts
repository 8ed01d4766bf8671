/* Packages up to 1.2 keep each member of an `Execution` under a symbol of its own, and may run beside this one. */
import type { HandlerIdentity } from '../api/handlers/handler-context.ts'
import type { StoredMessage } from '../api/messages/new-message.ts'
import type { Lease } from '../ports/lease.ts'

/** The key under which the context of an inbox handler has its lease. */
export const leaseKey: unique symbol = Symbol.for('litebus.lease')

/** The key under which the context of an inbox handler has its stored message. */
export const storedMessageKey: unique symbol = Symbol.for('litebus.message')

const sharedKeys = {
  key: Symbol.for('litebus.handlerKey'),
  sagaCause: Symbol.for('litebus.sagaCause'),
  rerun: Symbol.for('litebus.rerunScope'),
  failedSteps: Symbol.for('litebus.failedSteps'),
}

/** Earlier packages read and also write these members as properties of `sent`, so the record stores them there. */
export class SharedMembers {
  readonly sent: object

  constructor(sent: object) {
    this.sent = sent
  }

  /** An earlier bus copies the properties of a handler's `sent`, including its record, to that of each step. */
  isOf(sent: object): boolean {
    return this.sent === sent
  }

  static {
    for (const [name, key] of Object.entries(sharedKeys))
      Object.defineProperty(this.prototype, name, {
        get(this: SharedMembers): unknown {
          return Reflect.get(this.sent, key)
        },
        set(this: SharedMembers, value: unknown) {
          if (value !== undefined) Object.defineProperty(this.sent, key, { value, configurable: true })
        },
      })
  }
}

/** The record of a context that has none of its own. */
export function earlierExecutionOf(context: Pick<HandlerIdentity, 'sent'>): {
  readonly lease: Lease | undefined
  readonly message: StoredMessage | undefined
} {
  const earlier = context as { readonly [leaseKey]?: Lease; readonly [storedMessageKey]?: StoredMessage }
  const shared = new SharedMembers(Object(context.sent) as object)
  return Object.assign(shared, { lease: earlier[leaseKey], message: earlier[storedMessageKey] })
}
