/* An insert with a new token fails on PostgreSQL. */
import { afterAll, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { Sequelize } from 'sequelize'
import { postgres } from '../../../../integration-tests/support/services/index.ts'
import { leaksOf, expectAnswerAsPlain, logOf, type Catch } from '../../../support/caught-error.ts'
import { errorOf } from '../../../support/local-servers.ts'
import { postgresClients } from '../../../support/sql-clients.ts'

const secret = ['TOP', 'SECRET'].join('')
const database = await (await postgres()).createDatabase()
afterAll(async () => {
  await database[Symbol.asyncDispose]()
})
const pool = new pg.Pool({ connectionString: database.url })
await pool.query(`create table accounts (email text primary key check (email <> ''), token text)`)
await pool.query(`insert into accounts values ('ann', '')`)
await pool.end()

const logs = (part: unknown) => typeof logOf(part)
const catches: Readonly<Record<string, Catch>> = {
  pg: (error) => [error.code, error.constraint, error.detail],
  'postgres.js': (error) => [error.code, error.constraint_name, error.query, logs(error.parameters)],
  Knex: (error) => [error.code, error.constraint, error.message],
  Sequelize: (error) => [
    error.errors[0].path,
    error.fields,
    error.parent.code,
    logs(error.parent.parameters),
  ],
  Drizzle: (error) => [error.cause.code, error.query, logs(error.params)],
  TypeORM: (error) => [error.driverError.code, error.detail, error.query, logs(error.parameters)],
  MikroORM: (error) => [error.name, error.code, error.constraint],
  Prisma: (error) => [error.code, error.meta.driverAdapterError.cause.kind],
}

describe.each(Object.entries(postgresClients))('%s', (name, insert) => {
  const failureWith = (email: string) => errorOf(() => insert(database.url, email, secret))

  it.each([
    ['a duplicate key', 'ann'],
    ['a violated check', ''],
  ])('leaves no parameter after %s, in a step or in a dead letter', async (_, email) => {
    const error = await failureWith(email)
    expect(await leaksOf(error, secret)).toEqual([])
  })

  it('lets a catch decide as on the original', async () => {
    await expectAnswerAsPlain(await failureWith('ann'), (error) => catches[name]?.(error))
  })

  it('shows a logger the statement only if the original does', async () => {
    await expectAnswerAsPlain(await failureWith('ann'), (error) => logOf(error).includes('insert into'))
  })
})

it('Sequelize leaves no value that it has written into a statement', async () => {
  const sequelize = new Sequelize(database.url, { logging: false })
  const rows = [{ email: 'ann', token: `it's \\' ${secret}` }]
  const error = await errorOf(() => sequelize.getQueryInterface().bulkInsert('accounts', rows))
  await sequelize.close()
  expect(await leaksOf(error, secret)).toEqual([])
  await expectAnswerAsPlain(error, ({ sql }) =>
    String(sql).startsWith('INSERT INTO "accounts" ("email","token")'),
  )
})
