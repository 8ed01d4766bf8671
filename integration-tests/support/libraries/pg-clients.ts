import type { PostgresStorage, PostgresTransaction } from '@litebus/storage-postgres'
import { postgresStorage } from '@litebus/storage-postgres'
import { silentLogger } from '@litebus/core'
import pg from 'pg'
import { library, type TestedLibrary } from './tested-library.ts'

const storage = (plain: PostgresStorage) => plain
const insert = (client: PostgresTransaction, id: string) =>
  client.query('insert into orders (id) values ($1)', [id])

async function between(
  client: PostgresTransaction,
  [begin, commit, rollback]: readonly [string, string, string],
  work: (client: PostgresTransaction) => Promise<void>,
): Promise<void> {
  await client.query(begin)
  try {
    await work(client)
    await client.query(commit)
  } catch (error) {
    await client.query(rollback)
    throw error
  }
}

const ownClient = library<PostgresTransaction>((url, { max, track }) => {
  const pool = track(new pg.Pool({ connectionString: url, max }))
  return Promise.resolve({
    storage,
    plain: pool,
    async transaction(work) {
      const client = await pool.connect()
      await between(client, ['begin', 'commit', 'rollback'], work).finally(() => {
        client.release()
      })
    },
    nested: (client, work) => between(client, ['savepoint own', 'release own', 'rollback to own'], work),
    insert,
    close: () => pool.end(),
  })
})

const lentClient = library<PostgresTransaction>((url, { max }) => {
  const pool = new pg.Pool({ connectionString: url, max })
  const lender = postgresStorage({ pool, listen: false, logger: silentLogger })
  return Promise.resolve({
    storage,
    plain: pool,
    transaction: (work) => lender.transaction(work),
    insert,
    close: () => lender.close().then(() => pool.end()),
  })
})

/** The transactions that need no adapter. */
export const pgClients: readonly TestedLibrary[] = [
  { name: 'a client of pg', open: ownClient },
  { name: 'a transaction of the storage', open: lentClient },
]
