/*
 * Prisma generates the class of its client, so the adapter cannot import it. It need not either: from version 7 on, each
 * handle shows the stack of open transactions. The first call in a transaction gives a scope to each of them, and the engine
 * then reports each later begin, commit and rollback.
 */
import { processWide } from '@litebus/core/adapter'
import type { Handle } from '../foreign-handles.ts'
import { endWith, once, wrap, wrapCallback } from '../hooks.ts'
import { openScope } from '../scope.ts'
import { TrackedScope } from '../tracked-scope.ts'

/** What a handle shows of its transaction. */
interface Context {
  readonly txId: unknown
  readonly scopeId: unknown
  /** The same object for a transaction and those that are nested in it. The stack begins with the outermost. */
  readonly scopeState: { readonly stack: readonly unknown[] }
}

/** A transaction in which LiteBus takes part. */
interface Followed {
  readonly stack: readonly unknown[]
  readonly scopes: Map<unknown, TrackedScope>
  /** The scopes that the engine has not been told to end, the outermost first. */
  readonly open: TrackedScope[]
}

const { byState, byId } = processWide('prismaTransactions', () => ({
  byState: new WeakMap<object, Followed>(),
  /** Only those that are open. */
  byId: new Map<unknown, Followed>(),
}))

/** What a handle shows of its transaction; undefined before version 7, which has no nested transactions. */
export function contextOfPrisma(handle: object): Context | undefined {
  return (handle as Handle)[Symbol.for('prisma.client.transaction.scope_context')] as Context | undefined
}

/** The scope of a transaction of Prisma 7. */
export function scopeOfPrisma(handle: object): TrackedScope | undefined {
  const context = contextOfPrisma(handle)
  if (context === undefined) return undefined
  const { _engine: engine, _originalClient: client } = handle as Readonly<Record<string, object>>
  once(Object(engine) as object, trackEngine)
  once(Object(client) as object, trackCallbacks)
  const known = (byState.get(context.scopeState) ?? follow(context)).scopes.get(context.scopeId)
  if (known !== undefined) return known
  // It has ended before the first call, and nothing shows whether it was rolled back.
  const ended = new TrackedScope()
  ended.end('returned')
  return ended
}

function follow({ txId, scopeState }: Context): Followed {
  const followed: Followed = { stack: scopeState.stack, scopes: new Map(), open: [] }
  for (const id of followed.stack) {
    const scope = followed.open.at(-1)?.openSavepoint() ?? new TrackedScope({ reported: openScope })
    followed.scopes.set(id, scope)
    followed.open.push(scope)
  }
  byState.set(scopeState, followed)
  if (followed.open.length > 0) byId.set(txId, followed)
  return followed
}

/** Inside the callback of a nested transaction, an outer handle stands for that transaction. */
function trackCallbacks(client: object): void {
  wrapCallback(client, '$transaction', (handle, run) => {
    const isNested = (contextOfPrisma(handle)?.scopeState.stack.length ?? 0) > 1
    const scope = isNested ? scopeOfPrisma(handle) : undefined
    return scope === undefined ? run() : scope.enter(run)
  })
}

function trackEngine(engine: object): void {
  wrap(
    engine,
    'transaction',
    (perform) =>
      function (...values) {
        const [action, , details] = values as [string, unknown, Handle | undefined]
        const id = action === 'start' ? details?.newTxId : details?.id
        const start = (): Promise<unknown> => perform.apply(this, values) as Promise<unknown>
        const followed = byId.get(id)
        const innermost = followed?.open.at(-1)
        if (followed === undefined || innermost === undefined) return start()
        const close = (scope: TrackedScope): void => {
          scope.close()
          if (followed.open.at(-1) === scope) followed.open.pop()
          if (followed.open.length === 0) byId.delete(id)
        }
        if (action === 'start')
          return innermost.nest((savepoint) => {
            followed.scopes.set(followed.stack.at(-1), savepoint)
            followed.open.push(savepoint)
            return endWith(start, (how) => {
              if (how === 'failed') close(savepoint)
            })
          })
        // Prisma defers a statement until the next tick, so a rollback can overtake it, and has to be recorded first.
        if (action === 'rollback') innermost.end('failed')
        // Prisma follows a failed commit with a rollback.
        return endWith(start, (how) => {
          if (action === 'rollback' || how === 'returned') close(innermost)
        })
      },
  )
}
