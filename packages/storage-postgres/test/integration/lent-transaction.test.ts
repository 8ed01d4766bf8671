import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger } from '@litebus/core'
import { uuidV7, classifyFailure } from '@litebus/core/internal'
import type { Lease } from '@litebus/core/adapter'
import { postgresStorage, type PostgresStorage, type PostgresTransaction } from '../../src/index.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()
const pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
const warnings: string[] = []
const logger = { ...silentLogger, warn: (text: string) => warnings.push(text) }
let storage: PostgresStorage

const message = () => ({ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })

beforeAll(async () => {
  await using installer = postgresStorage({ pool, schema, listen: false })
  await installer.schema.migrate()
  await pool.query(`create table "${schema}".effect (name text primary key)`)
})

beforeEach(async () => {
  warnings.length = 0
  storage = postgresStorage({ pool, schema, listen: false, logger })
  await storage.inbox.purge({}, { all: true })
  await storage.outbox.purge({}, { all: true })
  await pool.query(`truncate "${schema}".effect`)
})

afterAll(async () => {
  await dropSchema(schema)
  await pool.end()
})

async function leaseOne(): Promise<Lease> {
  await storage.inbox.append([message()])
  const [envelope] = (await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 }))
    .envelopes
  if (envelope === undefined) throw new Error('expected a message')
  return envelope.lease
}

const write = (client: Pick<PostgresTransaction, 'query'>, name: string) =>
  client.query(`insert into "${schema}".effect values ($1)`, [name])

async function effects(): Promise<readonly unknown[]> {
  const { rows } = await pool.query<{ name: string }>(`select name from "${schema}".effect order by name`)
  return rows.map(({ name }) => name)
}

describe('a transactional handler whose work outlives it', () => {
  it('writes nothing once a part of it has failed', async () => {
    const failed = Promise.withResolvers<undefined>()
    let slow: Promise<unknown> = Promise.resolve()
    const completed = storage.inbox.completeInTransaction(await leaseOne(), async (client) => {
      slow = (async () => {
        await write(client, 'before')
        await failed.promise
        await write(client, 'after')
      })()
      await Promise.all([slow, Promise.reject(new Error('no stock'))])
    })
    await expect(completed).rejects.toThrow('no stock')
    failed.resolve(undefined)
    await expect(slow).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
    expect(await effects()).toEqual([])
    expect(warnings).toEqual([expect.stringContaining('await everything that a handler starts')])
  })

  it('completes its unawaited statements before the commit', async () => {
    let forgotten: Promise<unknown> = Promise.resolve()
    const completed = await storage.inbox.completeInTransaction(await leaseOne(), (client) => {
      forgotten = (async () => {
        await write(client, 'first')
        await write(client, 'second')
      })()
      return Promise.resolve()
    })
    expect(completed).toBe('applied')
    await forgotten
    expect(await effects()).toEqual(['first', 'second'])
  })

  it('refuses callback and submittable statements through their own error paths', async () => {
    let kept: PostgresTransaction | undefined
    await storage.inbox.completeInTransaction(await leaseOne(), async (client) => {
      kept = client
      await client.query('select 1')
    })
    const query = kept?.query.bind(kept) as unknown as (...values: unknown[]) => unknown
    const byCallback = new Promise((resolve) => query('select 1', resolve))
    const submitted = new Promise((resolve) => query({ submit: () => undefined, handleError: resolve }))
    expect(await Promise.all([byCallback, submitted])).toEqual([
      expect.objectContaining({ code: 'INVALID_OPERATION' }),
      expect.objectContaining({ code: 'INVALID_OPERATION' }),
    ])
    await expect(storage.outbox.append([message()], { transaction: kept as never })).rejects.toMatchObject({
      code: 'INVALID_OPERATION',
    })
  })
})

describe('a transactional handler that has caught the error of an optional statement', () => {
  const fail = (client: PostgresTransaction, state: string) =>
    client.query(`do $$ begin raise exception using errcode = '${state}'; end $$`).catch(() => undefined)

  it.each([
    ['40P01', 'CONFLICT'],
    ['55P03', 'CONFLICT'],
    ['57014', 'UNKNOWN'],
  ])('fails for that error (%s), not for a fault of its own', async (state, category) => {
    for (const then of [
      () => Promise.resolve(),
      (client: PostgresTransaction) => storage.outbox.append([message()], { transaction: client }),
      (client: PostgresTransaction) => client.query('select 1'),
    ]) {
      const completed = storage.inbox.completeInTransaction(await leaseOne(), async (client) => {
        await fail(client, state)
        await then(client)
      })
      const error: unknown = await completed.catch((thrown: unknown) => thrown)
      expect(classifyFailure(error)).toEqual({ category, code: `SQLSTATE_${state}` })
    }
  })
})
