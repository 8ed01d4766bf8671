import type { DrizzleTransaction } from '@litebus/storage-postgres/drizzle'
import type { KnexTransaction } from '@litebus/storage-postgres/knex'
import type { KyselyTransaction } from '@litebus/storage-postgres/kysely'
import type { MikroOrmTransaction } from '@litebus/storage-postgres/mikro-orm'
import type { PostgresJsTransaction } from '@litebus/storage-postgres/postgres-js'
import type { PrismaTransaction } from '@litebus/storage-postgres/prisma'
import type { SequelizeTransaction } from '@litebus/storage-postgres/sequelize'
import type { TypeOrmTransaction } from '@litebus/storage-postgres/typeorm'
import type { EntityManager as MikroManager } from '@mikro-orm/postgresql'
import type { getPrismaClient, ITXClientDenyList } from '@prisma/client/runtime/client'
import type { NodePgDatabase } from 'drizzle-orm/node-postgres'
import type { Knex } from 'knex'
import type { Kysely, Transaction as OfKysely } from 'kysely'
import type { PoolClient } from 'pg'
import type { Sql, TransactionSql } from 'postgres'
import type { Sequelize, Transaction as OfSequelize } from 'sequelize'
import type { EntityManager as TypeOrmManager } from 'typeorm'

interface Wanted {
  drizzle: DrizzleTransaction
  kysely: KyselyTransaction
  knex: KnexTransaction
  prisma: PrismaTransaction
  typeorm: TypeOrmTransaction
  mikroOrm: MikroOrmTransaction
  sequelize: SequelizeTransaction
  postgresJs: PostgresJsTransaction
}

type PrismaClient = InstanceType<ReturnType<typeof getPrismaClient>>

interface Handles {
  pg: PoolClient
  drizzle: Parameters<Parameters<NodePgDatabase['transaction']>[0]>[0]
  drizzleItself: NodePgDatabase
  kysely: OfKysely<object>
  kyselyItself: Kysely<object>
  knex: Knex.Transaction
  knexItself: Knex
  prisma: Omit<PrismaClient, ITXClientDenyList>
  prismaItself: PrismaClient
  typeorm: TypeOrmManager
  mikroOrm: MikroManager
  sequelize: OfSequelize
  sequelizeItself: Sequelize
  postgresJs: TransactionSql
  postgresJsItself: Sql
}

/** Whether two types are the same. */
export type Exactly<A, B> = [A, B] extends [B, A] ? true : false
type AcceptedBy<Transaction> = {
  [Handle in keyof Handles]: Handles[Handle] extends Transaction ? Handle : never
}[keyof Handles]

/**
 * The libraries whose stores take a handle.
 *
 * @public for the program that a long test compiles against a generated client
 */
export type Accepting<Handle> = {
  [Library in keyof Wanted]: Handle extends Wanted[Library] ? Library : never
}[keyof Wanted]

/** Does not compile when a library takes the handle of another one, or its own connection, or not its transaction. */
export const takesOnlyItsOwn: {
  readonly [Library in keyof Wanted]: Exactly<AcceptedBy<Wanted[Library]>, Library>
} = {
  drizzle: true,
  kysely: true,
  knex: true,
  prisma: true,
  typeorm: true,
  mikroOrm: true,
  sequelize: true,
  postgresJs: true,
}
