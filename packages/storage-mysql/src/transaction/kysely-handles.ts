/* What Kysely and MikroORM, which is built on it, have in common. */
import { call, hook, invoke, memberOf, type Method } from './hooks.ts'
import { trackCallbacks } from './scopes.ts'

/**
 * Tracks the builder of a transaction, which begins only after `prepare`. Kysely queues the statements of a transaction, and its
 * COMMIT overtakes them. The scope makes it wait for a ticket.
 */
export function trackBuilder(builder: unknown, prepare?: () => Promise<unknown>): unknown {
  for (const name of ['setIsolationLevel', 'setAccessMode'])
    if (memberOf(builder, name) !== undefined)
      hook(builder, name, (set, values) => trackBuilder(set(...values), prepare))
  if (prepare !== undefined) {
    const execute = (memberOf(builder, 'execute') as Method).bind(builder)
    Reflect.set(builder as object, 'execute', (...values: unknown[]) =>
      prepare().then(() => execute(...values)),
    )
  }
  trackCallbacks(builder, 'execute', { keyOf: (trx) => trx as object, outerOf: () => undefined })
  return builder
}

/** Sends a statement in a transaction of Kysely. */
export function sendInKysely(trx: unknown, sql: string): Promise<unknown> {
  return invoke(trx, 'executeQuery', {
    sql,
    parameters: [],
    query: { kind: 'RawNode' },
    queryId: { queryId: 'litebus' },
  })
}

/** The methods by which a transaction runs a statement, or derives another handle, as `withSchema` does. */
const executorMethods = ['executeQuery', 'withPlugin', 'withPlugins', 'withPluginAtFront', 'withoutPlugins']

/**
 * Lets the statements of a lent transaction go straight to the gate, which runs them one at a time. In Kysely's own queue,
 * a statement that waits for a nested transaction would block the statements of that transaction. And statements that
 * are still in that queue after a rollback could commit by themselves.
 */
export async function bypassQueue(trx: unknown): Promise<void> {
  const executor = call(trx, 'getExecutor')
  const connection = await invoke(executor, 'provideConnection', (one: unknown) => Promise.resolve(one))
  const provider = { provideConnection: (consume: Method) => consume(connection) }
  redirect(executor, call(executor, 'withConnectionProvider', provider))
}

/** Sends the statements of a savepoint through its outer handle. Some versions of Kysely never close its own handle. */
export function sendThrough(outer: unknown, savepoint: unknown): void {
  redirect(call(savepoint, 'getExecutor'), call(outer, 'getExecutor'))
}

function redirect(executor: unknown, other: unknown): void {
  for (const name of executorMethods) hook(executor, name, (_, values) => call(other, name, ...values))
}
