/* Each client of PostgreSQL inserts one row into the table `accounts`, with a connection of its own. */
import { EntitySchema, MikroORM } from '@mikro-orm/postgresql'
import { PrismaPg } from '@prisma/adapter-pg'
import { sql } from 'drizzle-orm'
import { drizzle } from 'drizzle-orm/node-postgres'
import knex from 'knex'
import pg from 'pg'
import postgres from 'postgres'
import { DataTypes, Sequelize } from 'sequelize'
import { DataSource } from 'typeorm'
import { PrismaClient } from '../../integration-tests/support/libraries/prisma-client.ts'
import { ignore } from './local-servers.ts'

type Insert = (url: string, email: string | null, token: string) => Promise<unknown>

const statement = 'insert into accounts values ($1, $2)'

async function closing(work: PromiseLike<unknown>, close: () => unknown): Promise<void> {
  await Promise.resolve(work).finally(close)
}

const insertWithSequelize: Insert = (url, email, token) => {
  const sequelize = new Sequelize(url, { logging: false })
  const columns = { email: { type: DataTypes.TEXT, primaryKey: true }, token: DataTypes.TEXT }
  const accounts = sequelize.define('account', columns, { timestamps: false })
  return closing(accounts.create({ email, token }), () => sequelize.close())
}

/** Knex on either database. */
export const insertWithKnex: Insert = (url, email, token) => {
  const client = url.startsWith('mysql') ? 'mysql2' : 'pg'
  const db = knex({ client, connection: url, pool: { min: 0 }, log: { warn: ignore } })
  return closing(db('accounts').insert({ email, token }), () => db.destroy())
}

export const postgresClients: Readonly<Record<string, Insert>> = {
  pg(url, email, token) {
    const pool = new pg.Pool({ connectionString: url })
    return closing(pool.query(statement, [email, token]), () => pool.end())
  },
  'postgres.js'(url, email, token) {
    const db = postgres(url)
    return closing(db`insert into accounts values (${email}, ${token})`, () => db.end())
  },
  Knex: insertWithKnex,
  Sequelize: insertWithSequelize,
  Drizzle(url, email, token) {
    const db = drizzle(url)
    return closing(db.execute(sql`insert into accounts values (${email}, ${token})`), () => db.$client.end())
  },
  async TypeORM(url, email, token) {
    const source = await new DataSource({ type: 'postgres', url, driver: pg }).initialize()
    return closing(source.query(statement, [email, token]), () => source.destroy())
  },
  async MikroORM(url, email, token) {
    const account = new EntitySchema<{ email: string | null; token: string }>({
      name: 'Account',
      tableName: 'accounts',
      properties: { email: { type: 'string', primary: true }, token: { type: 'string' } },
    })
    const orm = await MikroORM.init({ clientUrl: url, entities: [account], logger: ignore })
    return closing(orm.em.fork().insert(account, { email, token }), () => orm.close(true))
  },
  Prisma(url, email, token) {
    const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) })
    return closing(prisma.$executeRaw`insert into accounts values (${email}, ${token})`, () =>
      prisma.$disconnect(),
    )
  },
}
