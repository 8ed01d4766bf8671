/* `@litebus/storage-mysql/prisma` */
import { ArgumentError } from '@litebus/core'
import { maxTimerMs } from '@litebus/core/adapter'
import { storageFor, type MysqlStorage } from '../mysql-storage.ts'
import { hook, invoke, memberOf } from '../transaction/hooks.ts'
import { trackMariadbPool } from '../transaction/mariadb-gate.ts'
import { trackCallbacks } from '../transaction/scopes.ts'

/** A `PrismaClient`, with or without extensions. */
export interface PrismaDatabase<TTransaction> {
  /** Runs work in an interactive transaction. */
  $transaction(work: (transaction: TTransaction) => Promise<void>): Promise<unknown>
}

/** The `PrismaMariaDb` of `@prisma/adapter-mariadb`, which also serves MySQL. */
export interface PrismaAdapter {
  /** Opens its pool. */
  connect(): Promise<unknown>
}

/** A transaction inherits its members from the client, and a property that is set on it lands on that client. */
function keyOf(tx: unknown): unknown {
  return memberOf(tx, Symbol.for('prisma.client.transaction.scope_context'))
}

/** The lease limits a handler. Prisma's own limits, of two and five seconds, would fail it much earlier. */
const limits = { maxWait: 60_000, timeout: maxTimerMs }

const levels = { 'read committed': 'ReadCommitted', 'repeatable read': 'RepeatableRead' } as const

/** The size of the pool of each adapter that has connected. */
const sizes = new WeakMap<object, number | undefined>()

/** The driver keeps the options of a pool private, but the text of a pool ends as in `idle=2 limit=10)`. */
function sizeOf(pool: unknown): number | undefined {
  const limit = /\blimit=(\d+)/u.exec(String(pool))?.[1]
  return limit === undefined ? undefined : Number(limit)
}

/**
 * A storage that takes the interactive transactions of Prisma. Handlers and `bus.transaction` get a `tx` of that client.
 * Call this function before the client's first query, since the adapter opens its pool then.
 *
 * @param adapter - The adapter that the client was given.
 */
export function prismaStorage<TTransaction extends object>(
  storage: MysqlStorage,
  prisma: PrismaDatabase<TTransaction>,
  adapter: PrismaAdapter,
): MysqlStorage<TTransaction> {
  if (memberOf(prisma, '$transaction') === undefined && memberOf(prisma, 'contract') !== undefined)
    throw new ArgumentError(
      'expected a PrismaClient of Prisma 7, found a client of Prisma 8, which LiteBus supports only on PostgreSQL',
    )
  hook(adapter, 'connect', async (connect) => {
    const connected = (await connect()) as { underlyingDriver(): unknown }
    const pool = connected.underlyingDriver()
    trackMariadbPool(pool, adapter)
    sizes.set(adapter, sizeOf(pool))
    return connected
  })
  trackCallbacks(prisma, '$transaction', { keyOf: (tx) => keyOf(tx) ?? (tx as object), outerOf: keyOf })
  return storageFor<TTransaction>(storage, {
    expected: 'the tx of prisma.$transaction(async (tx) => …) of Prisma',
    entry: 'prisma',
    sources: new WeakSet([adapter]),
    pool: {
      key: adapter,
      async size() {
        if (!sizes.has(adapter)) await invoke(prisma, '$connect')
        return sizes.get(adapter)
      },
    },
    keyOf: (tx) =>
      typeof memberOf(tx, '$executeRawUnsafe') === 'function' && memberOf(tx, '$connect') === undefined
        ? (keyOf(tx) ?? tx)
        : undefined,
    send: (tx, sql) => invoke(tx, '$executeRawUnsafe', sql),
    transaction: (work, { isolation }) =>
      invoke(prisma, '$transaction', work, {
        ...limits,
        isolationLevel: levels[isolation],
      }),
  })
}

export type { MysqlStorage } from '../mysql-storage.ts'
