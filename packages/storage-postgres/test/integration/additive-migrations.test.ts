import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger, systemClock } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createDatabase } from '../../src/database/database.ts'
import { postgresStorage, type PostgresStorage } from '../../src/index.ts'
import type { Migration } from '../../src/schema/migration.ts'
import { migrations } from '../../src/schema/migrations.ts'
import { namesOf } from '../../src/sql/names.ts'
import { createSchemaManager, type PlainSchemaManager } from '../../src/schema/schema-manager.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { loadNextPackage } from '../next-package.ts'
import { additiveAfter } from '../planted-migration.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const message = () => ({ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') })
const request = { owner: 'w', limit: 9, leaseMs: 60_000, maxAttempts: 3 }
const last = migrations.at(-1)?.version ?? 0

const additive = additiveAfter(last)
const breaking: Migration = { version: last + 2, name: 'planted', statements: () => [] }

let schema: string
let pool: pg.Pool
let storage: PostgresStorage

const managerWith = (...planted: readonly Migration[]): PlainSchemaManager => {
  const limits = { connectTimeoutMs: 5000, statementTimeoutMs: 60_000 }
  const database = createDatabase({ pool, clock: systemClock, logger: silentLogger, ...limits })
  return createSchemaManager(database, namesOf(schema, ''), [...migrations, ...planted])
}

beforeEach(() => {
  schema = freshSchema()
  pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
  storage = postgresStorage({ pool, schema, listen: false })
})

afterEach(async () => {
  await storage.close()
  await pool.end()
  await dropSchema(schema)
})

describe('an additive migration', () => {
  it('lets instances of the previous package keep running, and start', async () => {
    await storage.schema.migrate()
    await storage.inbox.append([message()])
    const next = managerWith(additive)
    expect((await next.validate()).faults).toEqual([expect.stringContaining('migrate first')])
    expect(await next.migrate()).toEqual({ installed: last + 1, expected: last + 1 })
    expect(await next.validate()).toEqual({ valid: true, faults: [] })

    await storage.inbox.probe()
    await using restarted = postgresStorage({ pool, schema, listen: false })
    expect(await restarted.schema.migrate()).toEqual({ installed: last + 1, expected: last })
    expect(await restarted.schema.validate()).toEqual({ valid: true, faults: [] })
    await restarted.inbox.append([message()])
    expect((await restarted.inbox.lease(request)).envelopes).toHaveLength(2)
  })

  it('is applied by the next package while this one works, and each handles the messages of both, once', async () => {
    const nextPackage = await loadNextPackage()
    await storage.schema.migrate()
    const writers = new Map<string, string>()
    const handled: { readonly id: string; readonly by: string }[] = []
    const write = async ({ inbox }: PostgresStorage, name: string): Promise<void> => {
      const messages = Array.from({ length: 10 }, message)
      for (const { id } of messages) writers.set(id, name)
      await inbox.append(messages)
    }
    const handle = async ({ inbox }: PostgresStorage, name: string): Promise<void> => {
      const { envelopes } = await inbox.lease({ ...request, owner: name })
      const ends = await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
      expect(ends.filter((end) => end !== 'applied')).toEqual([])
      handled.push(...envelopes.map((envelope) => ({ id: envelope.message.id, by: name })))
    }
    let isLoaded = true
    const work = async (instance: PostgresStorage, name: string): Promise<void> => {
      while (isLoaded) await Promise.all([write(instance, name), handle(instance, name)])
      while (handled.length < writers.size) await handle(instance, name)
    }
    const untilEachHandledAll = (...names: readonly string[]) =>
      eventually(
        () => {
          const ways = new Set(handled.map(({ id, by }) => `${String(writers.get(id))} to ${by}`))
          expect(ways).toEqual(new Set(names.flatMap((from) => names.map((to) => `${from} to ${to}`))))
        },
        { expectation: `${names.join(', ')} to handle messages of each other` },
      )

    await using next = nextPackage.postgresStorage({ connection: databaseUrl(), schema, listen: false })
    await using restarted = postgresStorage({ connection: databaseUrl(), schema, listen: false })
    const working = [work(storage, 'present')]
    try {
      await untilEachHandledAll('present')
      await expect(next.inbox.probe()).rejects.toThrow('migrate first')
      expect(await next.schema.migrate()).toEqual({ installed: last + 1, expected: last + 1 })
      working.push(work(next, 'next'))
      await untilEachHandledAll('present', 'next')
      expect(await restarted.schema.migrate()).toEqual({ installed: last + 1, expected: last })
      working.push(work(restarted, 'restarted'))
      await untilEachHandledAll('present', 'next', 'restarted')
    } finally {
      isLoaded = false
      await Promise.all(working)
    }
    expect(handled.map(({ id }) => id).sort()).toEqual([...writers.keys()].sort())
    for (const instance of [storage, next]) {
      expect(await instance.schema.validate()).toEqual({ valid: true, faults: [] })
    }
  })

  it('is followed by a breaking one, which older packages refuse', async () => {
    await managerWith(additive, breaking).migrate()
    await expect(storage.inbox.probe()).rejects.toMatchObject({
      code: 'STORE_UNAVAILABLE',
      message: expect.stringContaining('update this package') as unknown,
    })
    await expect(managerWith(additive).migrate()).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  })
})
