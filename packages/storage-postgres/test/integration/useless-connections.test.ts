import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const message = (): { id: string; contractName: string; contractVersion: number; body: Buffer } => ({
  id: uuidV7(),
  contractName: 'a',
  contractVersion: 1,
  body: Buffer.from('{}'),
})

/** A pool whose first connection leads to a server that is read-only, as stale DNS does after a failover. */
function poolAfterFailover(): pg.Pool {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  pool.once('connect', (client: pg.PoolClient) => {
    void client.query('set default_transaction_read_only = on')
  })
  return pool
}

it('closes a connection whose first check finds it read-only', async () => {
  const pool = poolAfterFailover()
  await using storage = postgresStorage({ pool, schema, listen: false })
  await expect(storage.outbox.probe()).rejects.toMatchObject({
    code: 'STORE_UNAVAILABLE',
    message: expect.stringContaining('read-only') as unknown,
  })
  await storage.outbox.probe()
  await storage.outbox.append([message()])
  await pool.end()
})

it('closes a connection that has become read-only since', async () => {
  const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
  await using storage = postgresStorage({ pool, schema, listen: false })
  await storage.outbox.probe()
  await pool.query('set default_transaction_read_only = on')
  await expect(storage.outbox.append([message()])).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
  await storage.outbox.append([message()])
  await pool.end()
})

it.each(['54000', '25P03', '25P04', '57P01', '57P05', '08006', '53300', '55P03', '58030'])(
  'treats SQLSTATE %s as an outage',
  async (state) => {
    await using storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
    await storage.outbox.probe()
    const client = new pg.Client({ connectionString: databaseUrl() })
    await client.connect()
    await client.query(`create or replace function "${schema}".fail() returns trigger language plpgsql as
      $$ begin raise exception using errcode = '${state}'; end $$;
      create or replace trigger fail before insert on "${schema}".outbox_message execute function "${schema}".fail()`)
    try {
      await expect(storage.outbox.append([message()])).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    } finally {
      await client.query(`drop trigger fail on "${schema}".outbox_message`)
      await client.end()
    }
  },
)

/** A client as those of `pg` 8.20 and older are. */
class OlderClient extends pg.Client {}
Object.assign(OlderClient.prototype, { getTransactionStatus: undefined })

describe.each([
  ['exposes its status', pg.Client],
  ['does not expose its status', OlderClient],
])('a connection that the application released within a transaction, and that %s,', (_, Client) => {
  const forget: readonly (readonly [string, (client: pg.PoolClient) => Promise<unknown>])[] = [
    ['an open one', (client) => client.query('begin; insert into orders values (1)')],
    ['a failed one', (client) => client.query('begin; select 1 / 0').catch(() => undefined)],
    [
      'one that it had just begun',
      (client) => {
        void client.query('begin')
        return Promise.resolve()
      },
    ],
  ]
  it.each(forget)('is closed with %s, and no write is lost in it', async (_, leave) => {
    const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1, Client })
    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (text: string) => warnings.push(text) }
    await using storage = postgresStorage({ pool, schema, listen: false, logger })
    await storage.outbox.probe()
    await pool.query('create table if not exists orders (n int)')
    const client = await pool.connect()
    await leave(client)
    client.release()
    const written = message()
    await storage.outbox.append([written])
    await pool.end()
    const others = new pg.Pool({ connectionString: databaseUrl(), max: 1 })
    const { rows } = await others.query(
      `select (select count(*)::int from "${schema}".outbox_message where id = $1) as messages,
        (select count(*)::int from orders) as orders`,
      [written.id],
    )
    await others.end()
    expect(rows).toEqual([{ messages: 1, orders: 0 }])
    expect(warnings).toEqual([expect.stringContaining('released to the pool within a transaction')])
  })

  it('is closed where the store has never used it before', async () => {
    const pool = new pg.Pool({ connectionString: databaseUrl(), max: 1, Client })
    await using storage = postgresStorage({ pool, schema, listen: false, logger: silentLogger })
    const client = await pool.connect()
    await client.query('begin')
    client.release()
    const written = message()
    await storage.outbox.append([written])
    await pool.query('rollback')
    expect(await storage.outbox.get(written.id)).toBeDefined()
    await pool.end()
  })
})
