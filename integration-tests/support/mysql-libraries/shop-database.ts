import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, jest } from '@jest/globals'
import { createConnection, type Connection, type RowDataPacket } from 'mysql2/promise'
import type { MysqlService } from '../services/services.ts'
import { ignore } from './tested-library.ts'

/** The database of an application, as seen from connections that LiteBus knows nothing of. */
export interface ShopDatabase {
  readonly url: string
  readonly query: (sql: string, values?: unknown[]) => Promise<RowDataPacket[]>
  /** How many orders and messages of that name are committed. */
  readonly stored: (name: string) => Promise<{ readonly orders: number; readonly messages: number }>
  /** Ends the session in which `run` runs its statements, as an administrator or a failover does. */
  readonly kill: (run: (sql: string) => Promise<unknown>) => Promise<void>
  /** Runs work while another transaction holds the locks of a statement. */
  readonly whileHeld: <T>(sql: string, work: () => Promise<T>) => Promise<T>
  /**
   * Makes a transaction the victim of a deadlock, and rejects with its error. `run` locks a row in that transaction.
   * `clash` then waits for the locks of `held`, which a rival has. By default, it runs that same statement.
   */
  readonly deadlock: (
    run: (sql: string) => Promise<unknown>,
    clash?: () => Promise<unknown>,
    held?: string,
  ) => Promise<void>
}

export const lockRow = (id: number): string => `update stock set n = n + 1 where id = ${String(id)}`

/** For each table, a statement that keeps sends waiting at their insert into it. */
export const blockingInserts = {
  queue: 'select 1 from litebus_inbox_queue where seq > 1e15 for update',
  message: 'select 1 from litebus_inbox_message force index (primary) for update',
}

const definitions = [
  'create table orders (id int primary key auto_increment, name varchar(64), key (name)) auto_increment = 1000000',
  'create table stock (id int primary key, n int not null default 0)',
  'create table spare (n int)',
  'insert into stock (id) values (1), (2)',
  'create procedure commit_and_begin() begin commit; start transaction; end',
  'create procedure harmless() do 1',
]

/** The server rolls back the transaction that has written less. */
const weight = `insert into spare values ${Array.from({ length: 100 }, () => '(0)').join()}`

/** Registers the hooks that open and close one database for the surrounding block. */
export function useShopDatabase(server: MysqlService): () => ShopDatabase {
  const scope = new AsyncDisposableStack()
  let opened: ShopDatabase
  beforeAll(async () => {
    // Sequelize prints a warning for each commit or rollback that fails.
    scope.use(jest.spyOn(console, 'warn').mockImplementation(ignore))
    const { url } = scope.use(await server.migratedDatabase())
    const connect = async (): Promise<Connection> =>
      scope.adopt(await createConnection(url), (one) => one.end())
    opened = shopDatabase(url, await connect(), await connect())
    for (const sql of definitions) await opened.query(sql)
  })
  afterAll(() => scope.disposeAsync())
  return () => opened
}

function shopDatabase(url: string, observer: Connection, rival: Connection): ShopDatabase {
  const query: ShopDatabase['query'] = async (sql, values) =>
    (await observer.query<RowDataPacket[]>(sql, values))[0]
  async function whileHeld<T>(sql: string, work: () => Promise<T>): Promise<T> {
    await rival.beginTransaction()
    await rival.query(sql)
    return work().finally(() => rival.rollback())
  }
  return {
    url,
    query,
    whileHeld,
    async stored(name) {
      const [row] = await query(
        `select (select count(*) from orders where name = ?) as orders,
          (select count(*) from litebus_inbox_message where body = ?) as messages`,
        [name, JSON.stringify(name)],
      )
      return { orders: Number(row?.orders), messages: Number(row?.messages) }
    },
    async kill(run) {
      const mark = randomUUID()
      await run(`do get_lock('${mark}', 0)`)
      const [session] = await query('select is_used_lock(?) as id', [mark])
      await query('kill ?', [session?.id])
      // The lock becomes free when the session has ended.
      await query('do get_lock(?, 60), release_lock(?)', [mark, mark])
    },
    async deadlock(run, clash, held = lockRow(2)) {
      await run(lockRow(1))
      await whileHeld(held, async () => {
        await rival.query(weight)
        const waiting = rival.query(lockRow(1))
        await (clash?.() ?? run(held)).finally(() => waiting)
      })
    },
  }
}
