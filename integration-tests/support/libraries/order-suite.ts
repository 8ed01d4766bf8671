import { afterAll, beforeAll, expect, it } from '@jest/globals'
import type { BusStorage } from '@litebus/bus'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import type { PostgresService } from '../services/services.ts'
import { startOrders, type OrderLibrary } from './order-programs.ts'
import type { TestedLibrary } from './tested-library.ts'

interface OrderSuite {
  readonly open: (scope: AsyncDisposableStack) => Promise<readonly [OrderLibrary, BusStorage<unknown>]>
  /** Whether the library runs callbacks in savepoints. */
  readonly hasSavepoints: boolean
  /** Whether a send waits for the savepoint of another branch. Otherwise it is refused. */
  readonly waits: boolean
}

const only = (id: string) => ({ committed: [id], shipped: [id] })
const twice = { committed: ['twice', 'twice'], shipped: ['twice', 'twice'] }

/** Registers the tests that exactly the committed orders of one library are shipped. */
export function testOrders({ open, hasSavepoints, waits }: OrderSuite): void {
  const scope = new AsyncDisposableStack()
  let orders: Awaited<ReturnType<typeof startOrders>>
  beforeAll(async () => {
    orders = scope.use(await startOrders(...(await open(scope))))
  }, 300_000)
  afterAll(() => scope.disposeAsync())

  if (hasSavepoints) {
    // This comes first, because some adapters only see their library once they get a transaction.
    it('loses no send that begins beside the savepoint of another branch', async () => {
      expect(await orders.sendBesideSavepoint()).toEqual(
        waits ? only('beside') : { committed: [], shipped: [] },
      )
    })

    it('keeps a send that began before the savepoint of another branch', async () => {
      expect(await orders.sendBeforeSavepoint()).toEqual(only('before'))
    })

    it('ships nothing for a branch that outlives its savepoint', async () => {
      expect(await orders.sendAfterSavepoint()).toEqual(only('outer'))
    })

    it('lets the outer handle stand for the savepoint in whose callback it is used', async () => {
      expect(await orders.sendWithOuterHandle()).toEqual(only('kept'))
    })

    it('does not double the follow-ups of a repeated savepoint', async () => {
      expect(await orders.repeatInHandler('savepoint')).toEqual(twice)
    })
  }

  it('does not double the follow-ups of a repeated transaction', async () => {
    expect(await orders.repeatInHandler('transaction')).toEqual(twice)
  })

  it('ships nothing for a branch that outlives its transaction', async () => {
    expect(await orders.sendAfterRollback()).toEqual(only('next'))
  })

  // This comes last, because two savepoints at once can leave a connection of TypeORM in a failed transaction.
  if (hasSavepoints)
    it('commits a savepoint beside another one only with its send', async () => {
      const { committed, shipped } = await orders.sendInSiblingSavepoint()
      expect(shipped).toEqual(committed)
    })
}

/** Registers those tests for a library on PostgreSQL, whose pool has one connection. */
export function testOrdersOnPostgres(
  { name, open }: TestedLibrary,
  server: PostgresService,
  { isTracked }: { readonly isTracked: boolean },
): void {
  testOrders({
    hasSavepoints: !/Kysely|client of pg/u.test(name),
    waits: true,
    async open(scope) {
      const { url } = scope.use(await server.migratedDatabase())
      const pool = new pg.Pool({ connectionString: url })
      await pool.query('create table orders (id text primary key)').finally(() => pool.end())
      const library = scope.adopt(await open(url, { max: 1, isTracked }), async ({ close }) => {
        await close()
      })
      return [library, library.storage(postgresStorage({ connection: url, logger: silentLogger }))] as never
    },
  })
}
