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
 * Packages up to 1.2 read and write some members of an `Execution` as properties of a context's `sent`. This class
 * stores those members in the same place.
 */
export class SharedMembers {
  readonly sent: object

  constructor(sent: object) {
    this.sent = sent
  }

  /**
   * True if this record belongs to the given `sent` map of a context. False if the record was copied from another
   * map: a bus of version 1.2 or earlier copies all properties of a handler's `sent`, including this record, to the
   * `sent` of each step.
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
 * Builds the `Execution` from the separate symbols, for a context that was created by a package up to 1.2 or by the
 * application.
 */
export function earlierExecutionOf(context: Pick<HandlerIdentity, 'sent'>): {
  readonly lease: Lease | undefined
  readonly message: StoredMessage | undefined
} {
  const earlier = context as { readonly [leaseKey]?: Lease; readonly [storedMessageKey]?: StoredMessage }
  const shared = new SharedMembers(Object(context.sent) as object)
  return Object.assign(shared, { lease: earlier[leaseKey], message: earlier[storedMessageKey] })
}
