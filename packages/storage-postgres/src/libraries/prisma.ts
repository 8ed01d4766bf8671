/* `@litebus/storage-postgres/prisma` */
import type { PostgresStorage } from '../storage-type.ts'
import { contextOfPrisma, scopeOfPrisma } from '../transaction/tracking/prisma.ts'
import { storageFor, type LibraryStorage } from './library.ts'
import { isPrismaRefusal } from './refusals.ts'
import { isPrisma8Transaction, runInPrisma8, type Prisma8Transaction } from './prisma-8.ts'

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
    isCommittedWhole: (handle) =>
      !isPrisma8Transaction(handle) && (contextOfPrisma(handle)?.scopeState.stack.length ?? 0) <= 1,
    isRefusal: isPrismaRefusal,
    scopeOf: scopeOfPrisma,
    clientOf: (handle) => (text, values) =>
      isPrisma8Transaction(handle)
        ? runInPrisma8(handle, text, values)
        : handle.$queryRawUnsafe<object[]>(text, ...(values as never[])).then((rows) => rows),
  })
}

export type { LibraryStorage } from './library.ts'
export type { Prisma8Transaction } from './prisma-8.ts'
