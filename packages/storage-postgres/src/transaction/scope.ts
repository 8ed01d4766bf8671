/*
 * Records when the work that received a transaction handle has ended.
 *
 * Some handles are only a connection: they look the same after their transaction, and accept statements that then run in
 * the transaction of the connection's next user. Only the callback that received such a handle shows when it must no
 * longer be used. `track-transactions.ts` wraps those callbacks, and gives each handle the scope of its callback.
 */
import type { Logger } from '@litebus/core'
import { processWide } from '@litebus/core/internal'

/** What is known about the work that received a handle: one transaction, one savepoint, or one checkout from a pool. */
export interface Scope {
  /** Whether this work, or the work around it, has failed, so that its writes are rolled back. */
  isRolledBack(): boolean
  /** Whether the handle must no longer be used. A released savepoint lasts as long as its transaction. */
  hasEnded(): boolean
  /** Present if the handle is not tracked although it should be. Logs how to track it, at the first call only. */
  warn?(logger: Logger): void
}

/** The scope of work that `trackTransactions` follows. */
export class TrackedScope implements Scope {
  readonly #parent: Scope | undefined
  #end: 'returned' | 'failed' | undefined

  /** `parent` is the scope around a savepoint. */
  constructor(parent?: Scope) {
    this.#parent = parent
  }

  /**
   * Records the end of the work. `failed` overrides an earlier `returned`, as when the callback has returned
   * but releasing its savepoint then fails.
   */
  end(how: 'returned' | 'failed'): void {
    if (this.#end !== 'failed') this.#end = how
  }

  isRolledBack(): boolean {
    return this.#end === 'failed' || this.#parent?.isRolledBack() === true
  }

  hasEnded(): boolean {
    return this.#end === 'failed' || (this.#parent?.hasEnded() ?? this.#end === 'returned')
  }
}

/**
 * A scope that never ends. It is for handles that need no tracking, because their library, or the store that
 * has lent the transaction, already refuses statements after the transaction has ended.
 */
export const openScope: Scope = { isRolledBack: () => false, hasEnded: () => false }

/** The scope of a handle whose library reports that its transaction has ended. */
export const endedScope: Scope = { isRolledBack: () => false, hasEnded: () => true }

/**
 * The property of a handle that holds its scope. A `WeakMap` would not find a handle behind a proxy, such as that of
 * `nestjs-cls`. Other copies of this package read the same property, so the members of `Scope` must stay compatible.
 */
export const scopeKey: unique symbol = Symbol.for('litebus.transactionScope')

/** The scope of a handle, or undefined if the handle is not tracked. */
export function scopeOf(handle: unknown): Scope | undefined {
  return (handle as { readonly [scopeKey]?: Scope } | undefined)?.[scopeKey]
}

/** Gives a scope to a handle that belongs to one transaction or savepoint. */
export function setScope(handle: object, scope: Scope): void {
  Object.defineProperty(handle, scopeKey, { value: scope, configurable: true })
}

type Method = (...values: unknown[]) => unknown

const clientsOfViews = processWide('clientsOfViews', () => new WeakMap<object, object>())
const forwarders = processWide('clientForwarders', () => new WeakMap<Method, Method>())

/** Returns the one function that runs `method` on the client behind whichever view it is called on. */
function forwarderOf(method: Method): Method {
  const forwarder =
    forwarders.get(method) ??
    new Proxy(method, {
      apply(_, receiver: object, values) {
        const client = clientsOfViews.get(receiver) ?? receiver
        const result: unknown = Reflect.apply(method, client, values)
        // A method such as `on` returns its receiver, which must not lose the scope.
        return result === client ? receiver : result
      },
    })
  forwarders.set(method, forwarder)
  return forwarder
}

/**
 * Returns a view of a client that has the given scope. The client itself serves many transactions, so it cannot have one.
 * The methods and accessors of its class run on the client, and not on the view, because a subclass may use private fields.
 * A function that was assigned to the client is returned as it is, so that patching and restoring a method adds no layer.
 */
export function withScope<TClient extends object>(client: TClient, scope: Scope): TClient {
  const view = new Proxy(client, {
    get(_, name) {
      const value: unknown = name === scopeKey ? scope : Reflect.get(client, name)
      const isOfClass = typeof value === 'function' && name !== 'constructor' && !Object.hasOwn(client, name)
      return isOfClass ? forwarderOf(value as Method) : value
    },
    set: (_, name, value) => Reflect.set(client, name, value),
  })
  clientsOfViews.set(view, client)
  return view
}
