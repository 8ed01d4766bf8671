/* A client of `pg` serves many transactions, so it cannot have a scope. Each of its users gets a view of it that has one. */
import { processWide } from '@litebus/core/adapter'
import { clientsOfViews } from '../sql/viewed-clients.ts'
import { scopeKey, type Scope } from './scope.ts'

type Method = (...values: unknown[]) => unknown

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
 * Returns a view of a client that has the given scope.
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
