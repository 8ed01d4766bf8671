/*
 * Compatibility with packages up to 1.2, which may run in the same process. They keep each member of an `Execution`
 * under a separate symbol.
 */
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

/**
 * The members of an `Execution` that earlier packages read and write as properties of a context's `sent`. This class
 * stores them in the same place.
 */
export class SharedMembers {
  readonly sent: object

  constructor(sent: object) {
    this.sent = sent
  }

  /**
   * Whether this record belongs to the given `sent` map of a context. The record may belong to another map,
   * because a bus of version 1.2 or earlier copies all properties of a handler's `sent`, including this
   * record, to the `sent` of each step.
   */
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

/**
 * Builds the `Execution` of a context that an earlier package or the application has created, from the separate
 * symbols.
 */
export function earlierExecutionOf(context: Pick<HandlerIdentity, 'sent'>): {
  readonly lease: Lease | undefined
  readonly message: StoredMessage | undefined
} {
  const earlier = context as { readonly [leaseKey]?: Lease; readonly [storedMessageKey]?: StoredMessage }
  const shared = new SharedMembers(Object(context.sent) as object)
  return Object.assign(shared, { lease: earlier[leaseKey], message: earlier[storedMessageKey] })
}
