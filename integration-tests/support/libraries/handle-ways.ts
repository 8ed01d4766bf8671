/* What each library offers beyond a plain transaction. The functions work on the table `orders` of either database. */
import type { EntityManager as MikroOrmManager } from '@mikro-orm/postgresql'
import type { Knex } from 'knex'
import { CamelCasePlugin, type ControlledTransaction, type Transaction as KyselyTransaction } from 'kysely'
import type { TransactionSql } from 'postgres-4'
import { DataTypes, type Sequelize, type Transaction } from 'sequelize'
import type { EntityManager as TypeOrmManager } from 'typeorm'

type Row = Record<string, string>
type Send<T> = (transaction: T) => Promise<unknown>

/** Each entry is one test. */
export interface Ways<T> {
  /** Helpers that run several statements, or open a savepoint. They write `row`, which may exist. */
  readonly helpers?: Record<string, (transaction: T, row: Row, plain: never) => Promise<unknown>>
  /** Ways to get another handle of the same transaction. */
  readonly derivations?: Record<string, (transaction: T) => unknown>
  /** Ways to send and to roll that back, after which the outer callback goes on without an error. */
  readonly rollbacks?: Record<string, (transaction: T, send: Send<unknown>, plain: never) => Promise<unknown>>
}

type Tables = Record<'orders', Row>
const kysely: Ways<KyselyTransaction<Tables>> = {
  derivations: {
    withPlugin: (trx) => trx.withPlugin(new CamelCasePlugin()),
    withoutPlugins: (trx) => trx.withoutPlugins(),
    withSchema: (trx) => trx.withSchema('other'),
    $extendTables: (trx) => trx.$extendTables(),
    $omitTables: (trx) => trx.$omitTables(),
    $pickTables: (trx) => trx.$pickTables().withoutPlugins(),
  },
}

const kyselyByHand: Ways<ControlledTransaction<Tables>> = {
  derivations: { ...kysely.derivations, savepoint: (trx) => trx.savepoint('own').execute() },
  rollbacks: {
    async rollbackToSavepoint(trx, send) {
      const inner = await trx.savepoint('own').execute()
      await send(trx)
      await inner.rollbackToSavepoint('own').execute()
    },
  },
}

const knex: Ways<Knex.Transaction> = {
  helpers: {
    merge: (trx, row) => trx('orders').insert(row).onConflict('id').merge(),
    batchInsert: (trx, row) => trx.batchInsert('orders', [row]).catch(() => undefined),
  },
  rollbacks: {
    'rollback without an error': (trx, send) =>
      trx.savepoint(async (inner) => {
        await send(inner)
        await inner.rollback()
      }),
    async transactionProvider(trx, send) {
      const inner = await trx.transactionProvider()()
      await send(inner)
      await inner.rollback()
    },
  },
}

const typeOrm: Ways<TypeOrmManager> = {
  helpers: {
    save: (manager, row) => manager.save('orders', { ...row }),
    upsert: (manager, row) => manager.upsert('orders', { ...row }, ['id']),
    remove: async (manager, row) => manager.remove('orders', await manager.save('orders', { ...row })),
  },
  derivations: { getRepository: (manager) => manager.getRepository('orders').manager },
  rollbacks: {
    async rollbackTransaction(manager, send) {
      await manager.queryRunner?.startTransaction()
      await send(manager)
      await manager.queryRunner?.rollbackTransaction()
    },
  },
}

const orderOf = (em: MikroOrmManager) => [...em.getMetadata()][0]?.class as new () => Row
const mikroOrm: Ways<MikroOrmManager> = {
  helpers: {
    upsert: (em, row) => em.upsert(orderOf(em), row),
    upsertMany: (em, row) => em.upsertMany(orderOf(em), [row]),
    async flush(em, row) {
      if ((await em.findOne(orderOf(em), row)) === null) em.create(orderOf(em), row)
      await em.flush()
    },
  },
  derivations: {
    fork: (em) => em.fork({ keepTransactionContext: true }),
    async begin(em) {
      const inner = em.fork({ keepTransactionContext: true })
      await inner.begin({ ctx: em.getTransactionContext<object>() })
      return inner
    },
  },
  rollbacks: {
    async rollback(em, send) {
      const inner = em.fork({ keepTransactionContext: true })
      await inner.begin({ ctx: em.getTransactionContext<object>() })
      await send(inner)
      await inner.rollback()
    },
  },
}

function modelOf(db: Sequelize) {
  const id = { type: DataTypes.STRING, primaryKey: true }
  return db.isDefined('order') ? db.model('order') : db.define('order', { id }, { timestamps: false })
}
const sequelize: Ways<Transaction> = {
  helpers: {
    findOrCreate: (transaction, where, db) => modelOf(db).findOrCreate({ where, transaction }),
    findCreateFind: (transaction, where, db) => modelOf(db).findCreateFind({ where, transaction }),
    upsert: (transaction, row, db) => modelOf(db).upsert(row, { transaction }),
    bulkCreate: (transaction, row, db) =>
      modelOf(db).bulkCreate([row], { ignoreDuplicates: true, transaction }),
    destroy: (transaction, where, db) => modelOf(db).destroy({ where, individualHooks: true, transaction }),
  },
  rollbacks: {
    async rollback(transaction, send, db: Sequelize) {
      const inner = await db.transaction({ transaction })
      await send(inner)
      await inner.rollback()
    },
    // A hook passes on the options of its query, which look like those of the savepoint of `findOrCreate`.
    'a savepoint with the options of a query': (transaction, send, db: Sequelize) =>
      db
        .transaction({ transaction, ...{ where: {} } }, async (inner) => {
          await send(inner)
          throw new Error('undone')
        })
        .catch(() => undefined),
  },
}

const postgresJs: Ways<TransactionSql> = {
  helpers: {
    'a savepoint as a template': (sql) => (sql.savepoint as unknown as TransactionSql)`select 1`,
    'a list of queries': (sql) => sql.savepoint((inner) => [inner`select 1`, inner`select 2`]),
  },
}

const postgresJs4: Ways<TransactionSql> = {
  helpers: { ...postgresJs.helpers, batch: (sql) => sql.batch([sql`select 1`, sql`select 2`]) },
  rollbacks: {
    rollback: (sql, send) =>
      sql.begin(async (inner) => {
        await send(inner)
        await inner.rollback()
      }),
  },
}

interface PrismaClient {
  $queryRawUnsafe(sql: string): Promise<unknown>
  $transaction(queries: readonly Promise<unknown>[]): Promise<unknown>
}
const prisma: Ways<PrismaClient> = {
  helpers: { 'a list of queries': (tx) => tx.$transaction([tx.$queryRawUnsafe('select 1')]) },
}

/** By the name of a tested library. Drizzle and the drivers have no such methods. */
export const waysOf: Readonly<Record<string, Ways<never> | undefined>> = {
  Kysely: kysely,
  'Kysely by hand': kyselyByHand,
  'startTransaction() of Kysely': kyselyByHand,
  Knex: knex,
  TypeORM: typeOrm,
  MikroORM: mikroOrm,
  Sequelize: sequelize,
  'postgres.js': postgresJs,
  'postgres.js 4': postgresJs4,
  Prisma: prisma,
}
