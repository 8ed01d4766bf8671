/* `@litebus/storage-postgres/prisma` */
import { consoleLogger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/internal'
import type { PostgresStorage } from '../postgres-storage.ts'
import type { TransactionWatch } from '../transaction/library-client.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import { isPrisma8Transaction, runInPrisma8, type Prisma8Transaction } from './prisma-8.ts'
import { notifyWatches, watchEvents } from './transaction-watch.ts'

/** The `tx` of `prisma.$transaction(async (tx) => …)` up to Prisma 7. */
export interface PrismaTransaction {
  /** Runs SQL. */
  $queryRawUnsafe<T = unknown>(query: string, ...values: never[]): PromiseLike<T>
  /** Present on a client, absent on a transaction. */
  readonly $connect?: never
  /** Present on a client, absent on a transaction. */
  readonly $disconnect?: never
}

/**
 * Stores that take the interactive transactions of Prisma. Handlers open their own and call `context.completeIn(tx)`.
 */
export function prismaStorage<
  TTransaction extends PrismaTransaction | Prisma8Transaction = PrismaTransaction | Prisma8Transaction,
>(storage: PostgresStorage): LibraryStorage<TTransaction> {
  return storageFor<TTransaction>(storage, {
    expected: 'the tx of prisma.$transaction(async (tx) => …) of Prisma, or of db.transaction in Prisma 8',
    isTransaction: (handle) =>
      isPrisma8Transaction(handle) ||
      (typeof handle.$queryRawUnsafe === 'function' && typeof handle.$connect !== 'function'),
    hasEnded: (handle) => isPrisma8Transaction(handle) && handle.invalidated,
    escapeCause:
      'a client extension whose $allOperations calls $transaction does this; use a client without it, and set the tenant inside the transaction',
    // Prisma 8 does not show whether a `tx` is that of a nested transaction.
    isCommittedWhole: (handle) => !isPrisma8Transaction(handle) && scopesOf(handle).open.length <= 1,
    watch: watchPrisma,
    clientOf: (handle) => (text, values) =>
      isPrisma8Transaction(handle)
        ? runInPrisma8(handle, text, values)
        : handle.$queryRawUnsafe<object[]>(text, ...(values as never[])).then((rows) => rows),
  })
}

const scopes = Symbol.for('prisma.client.transaction.scope_context')

/** The open nested transactions, outermost first; empty before version 7, which has no nested ones. */
function scopesOf(handle: object): { readonly id: unknown; readonly open: readonly unknown[] } {
  const context = (handle as Record<symbol, unknown>)[scopes]
  const { txId, scopeState } = (context ?? {}) as {
    readonly txId?: unknown
    readonly scopeState?: { readonly stack?: readonly unknown[] }
  }
  return { id: txId, open: scopeState?.stack ?? [] }
}

/** The Prisma engine, which begins and ends a client's transactions. */
interface Engine {
  transaction: (action: string, headers: unknown, info?: { readonly id?: unknown }) => unknown
}

const watchedEngines = new WeakSet<Engine>()

/**
 * Prisma defers a statement until the next tick, so the rollback of a nested transaction can overtake it. There is no
 * rollback event, so the first call from a nested transaction wraps the engine's `transaction` method.
 */
function watchPrisma(handle: object): TransactionWatch | undefined {
  const { id, open } = scopesOf(handle)
  const nested = open.slice(1)
  if (nested.length === 0) return undefined
  const { _engine: engine } = handle as { readonly _engine?: Engine }
  if (typeof engine?.transaction !== 'function') {
    const effect = 'a write that is not awaited can survive the rollback of a nested transaction'
    warnOfMissingInternal(consoleLogger, { sdk: '@prisma/client', internal: '_engine.transaction', effect })
    return undefined
  }
  if (!watchedEngines.has(engine)) {
    watchedEngines.add(engine)
    const original = engine.transaction.bind(engine)
    engine.transaction = (...values) => {
      notifyWatches(values[2]?.id, values[0])
      return original(...values)
    }
  }
  return watchEvents(id, (action) => action === 'rollback' && nested.includes(open.at(-1)))
}

export type { LibraryStorage } from './library.ts'
export type { Prisma8Transaction } from './prisma-8.ts'
