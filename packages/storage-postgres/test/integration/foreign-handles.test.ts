import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage, type PostgresTransaction } from '../../src/index.ts'
import { databaseUrl } from '../postgres-fixture.ts'

const sent: unknown[] = []
const send = (query: unknown): Promise<never> => {
  sent.push(query)
  return Promise.reject(new Error('expected nothing to be sent'))
}
const nothing = (): undefined => undefined

class DrizzleTransaction {
  readonly execute = send
}
Object.defineProperty(DrizzleTransaction, Symbol.for('drizzle:entityKind'), { value: 'PgTransaction' })

/** The members of these libraries' objects, according to their sources. */
const handles: readonly (readonly [string, unknown, string])[] = [
  [
    'an EntityManager of TypeORM',
    { '@instanceof': Symbol.for('EntityManager'), query: send },
    'typeOrmStorage(storage)',
  ],
  [
    'a DataSource of TypeORM',
    { '@instanceof': Symbol.for('DataSource'), query: send },
    'typeOrmStorage(storage)',
  ],
  [
    'a QueryRunner of TypeORM',
    { isTransactionActive: true, startTransaction: nothing, connect: nothing, query: send },
    'typeOrmStorage(storage)',
  ],
  [
    'a Knex object',
    Object.assign(() => undefined, { raw: send, transaction: nothing }),
    'knexStorage(storage)',
  ],
  [
    'a Transaction of Sequelize',
    { sequelize: {}, commit: nothing, rollback: nothing },
    'sequelizeStorage(storage)',
  ],
  ['a postgres.js object', Object.assign(() => undefined, { unsafe: nothing }), 'postgresJsStorage(storage)'],
  [
    'a Sequelize object',
    { getQueryInterface: nothing, transaction: nothing, query: send },
    'sequelizeStorage(storage)',
  ],
  ['a Drizzle object', new DrizzleTransaction(), 'drizzleStorage(storage)'],
  ['a Kysely object', { executeQuery: send, selectFrom: nothing }, 'kyselyStorage(storage)'],
  ['a Prisma client', { $queryRawUnsafe: send }, 'prismaStorage(storage)'],
  [
    'an EntityManager of MikroORM',
    { getTransactionContext: nothing, isInTransaction: () => true },
    'mikroOrmStorage(storage)',
  ],
  ['a pool', { totalCount: 1, connect: nothing, query: send }, 'await pool.connect()'],
  ['another value', { execute: send }, 'pass the client on which BEGIN was run'],
  ['string', 'client', 'expected a client of pg'],
]

it.each(handles)(
  'refuses %s as transaction before anything is sent, and says what to pass',
  async (found, handle, advice) => {
    await using storage = postgresStorage({ connection: databaseUrl(), listen: false })
    const transaction = handle as PostgresTransaction
    const message = { id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') }
    for (const call of [
      () => storage.outbox.append([message], { transaction }),
      () => storage.inbox.append([message], { transaction }),
      () => storage.dedup.complete('key', '1', { transaction }),
    ]) {
      const error: unknown = await call().catch((reason: unknown) => reason)
      expect(error).toMatchObject({ code: 'INVALID_OPERATION' })
      expect((error as Error).message).toContain(`found ${found}`)
      expect((error as Error).message).toContain(advice)
    }
    expect(sent).toEqual([])
  },
)

it('refuses a client with another result format before anything is written', async () => {
  await using storage = postgresStorage({ connection: databaseUrl(), listen: false })
  const texts: string[] = []
  const query = ({ text }: { readonly text: string }): Promise<unknown> => {
    texts.push(text)
    return Promise.resolve([{ set_config: ';1;' }])
  }
  const message = { id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') }
  await expect(
    storage.outbox.append([message], { transaction: { query } as unknown as PostgresTransaction }),
  ).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
  expect(texts.filter((text) => text.includes('append'))).toEqual([])
})
