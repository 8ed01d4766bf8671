import { describe, expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage, trackTransactions } from '@litebus/storage-postgres'
import { postgresJsStorage } from '@litebus/storage-postgres/postgres-js'
import pg from 'pg'
import postgres4 from 'postgres-4'
import { testHandles } from '../../../support/libraries/handle-suite.ts'
import { pgClients } from '../../../support/libraries/pg-clients.ts'
import { shippingOn } from '../../../support/libraries/shipping-bus.ts'
import { onPostgresJs4, testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()

async function openDatabase(scope: AsyncDisposableStack) {
  const { url } = scope.use(await server.migratedDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  await pool.query('create table orders (id text primary key)')
  return { url, pool }
}

describe.each([...testedLibraries, ...onPostgresJs4.slice(0, 1), ...pgClients.slice(0, 1)])(
  'a transaction of $name',
  ({ name, open }) => {
    testHandles(name, async (scope) => {
      const { url } = await openDatabase(scope)
      const opened = scope.adopt(await open(url), async ({ close }) => {
        await close()
      })
      const storage = opened.storage(postgresStorage({ connection: url, logger: silentLogger }))
      return { ...opened, storage, rowOf: (id) => ({ id }) }
    })
  },
)

it('a send waits for a failing tx.begin of postgres.js 4, whose rollback would undo it', async () => {
  await using scope = new AsyncDisposableStack()
  const { url, pool } = await openDatabase(scope)
  const sql = scope.adopt(trackTransactions(postgres4(url)), (open) => open.end())
  const app = scope.use(await shippingOn(pool, url)(postgresJsStorage))
  await sql.begin(async (transaction) => {
    const isOpen = Promise.withResolvers<undefined>()
    const bonus = transaction.begin(async (inner) => {
      isOpen.resolve(undefined)
      await inner`select 1`
      await inner`select 2`
      throw new Error('no bonus')
    })
    const sending = isOpen.promise.then(() => app.send('beside', transaction))
    await Promise.all([expect(bonus).rejects.toThrow('no bonus'), sending])
  })
  expect(await app.shipped()).toEqual(['beside'])
})
