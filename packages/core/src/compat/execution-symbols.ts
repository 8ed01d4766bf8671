/*
 * Compatibility with LiteBus packages of version 1.2 or earlier, which may run in the same process. Newer versions
 * keep the internal state of an attempt in one `Execution` object. The old versions store each field of that state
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
 * The members of an `Execution` that are shared with LiteBus packages up to version 1.2. Those packages keep each
 * of these members under a symbol, as a property of the map `context.sent`. The getters and setters of this class
 * use the same properties, so that old and new packages see the same values.
 */
export class SharedMembers {
  readonly sent: object

  constructor(sent: object) {
    this.sent = sent
  }

  /**
   * Whether this object was created for the given `context.sent` map. Each `SharedMembers` object is stored as a
   * property of its map. A bus of version 1.2 or earlier copies all properties of a handler's `sent` to the `sent` of
   * each step, so a step's map can carry the handler's object. For such a map, the result is false.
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
 * Builds an `Execution` (the internal state of one attempt) for a context that has none. Such a context was created
 * by the application, or by a LiteBus package of version 1.2 or earlier. Those versions keep each member of an
 * `Execution` under a symbol of its own, so this function reads the members from those symbols.
 */
export function earlierExecutionOf(context: Pick<HandlerIdentity, 'sent'>): {
  readonly lease: Lease | undefined
  readonly message: StoredMessage | undefined
} {
  const earlier = context as { readonly [leaseKey]?: Lease; readonly [storedMessageKey]?: StoredMessage }
  const shared = new SharedMembers(Object(context.sent) as object)
  return Object.assign(shared, { lease: earlier[leaseKey], message: earlier[storedMessageKey] })
}
