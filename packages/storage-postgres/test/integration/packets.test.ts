import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger, systemClock } from '@litebus/core'
import type { Lease } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { countPackets } from '../../../../integration-tests/support/services/postgres/packet-use.ts'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'
import { postgresStorage, type PostgresTransaction } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { migratedDatabase, migratedSchema as schema } from '../postgres-fixture.ts'

type Work = (client: pg.PoolClient) => unknown

const insert = (n: number) => (client: pg.PoolClient) => client.query('insert into effects values ($1)', [n])

/** A storage with one connection, on which a handler has run. Its clock stands still, so that the connection stays trusted. */
async function open(scope: AsyncDisposableStack, config: pg.PoolConfig = {}) {
  const { url } = scope.use(await migratedDatabase())
  const { hostname, port } = new URL(url)
  const proxy = scope.use(await startTcpProxy({ host: hostname, port: Number(port || 5432) }))
  const poolOn = (given: pg.PoolConfig) =>
    scope.adopt(
      new pg.Pool({ max: 1, ...given }).on('error', () => undefined),
      (own) => own.end(),
    )
  const admin = poolOn({ connectionString: url })
  const pool = poolOn({ connectionString: proxy.through(url), ...config })
  const time = { ms: 0 }
  const clock = { ...systemClock, monotonic: () => time.ms }
  const storage = scope.use(postgresStorage({ pool, schema, listen: false, clock, logger: silentLogger }))
  await admin.query('create table effects (n int primary key)')
  await storage.inbox.append(messagesOf(undefined, 10))
  const { envelopes } = await storage.inbox.lease({ owner: 'w', limit: 10, leaseMs: 600_000, maxAttempts: 3 })
  const take = (): Lease => (envelopes as (typeof envelopes)[number][]).pop()?.lease as Lease
  const handle = (work: Work, lease = take()) =>
    storage.inbox.completeInTransaction(lease, async (client) => {
      await work(client as pg.PoolClient)
    })
  await handle(() => undefined)
  const use = scope.use(countPackets())
  const effects = async () =>
    (await admin.query<{ n: number }>('table effects order by n')).rows.map(({ n }) => n)
  return { storage, pool, admin, proxy, time, take, handle, use, effects }
}

describe('a handler on a direct connection', () => {
  it('takes two round trips with one statement, and one without any', async () => {
    await using scope = new AsyncDisposableStack()
    const { pool, handle, use, effects } = await open(scope)
    expect([await handle(insert(1)), await handle(() => undefined)]).toEqual(['applied', 'applied'])
    expect(use).toMatchObject({ roundTrips: 3, sharedBegins: 2, preparedCommits: 2 })
    const { rows } = await pool.query(
      "select (generic_plans + custom_plans)::int as runs from pg_prepared_statements where statement ~ 'complete_one'",
    )
    expect([rows, await effects()]).toEqual([[{ runs: 3 }], [1]])
  })

  it('sends a result or a checkpoint with its commit, and rolls back if the lease is lost', async () => {
    await using scope = new AsyncDisposableStack()
    const { storage, admin, take, use, effects } = await open(scope)
    const lease = take()
    const save = (n: number) =>
      storage.inbox.steps.saveInTransaction(
        lease,
        async (client) => {
          await insert(n)(client as pg.PoolClient)
          return { name: String(n), kind: 'step', position: n, startedAt: 0, endedAt: 1, value: '1' }
        },
        { group: 'default', signal: new AbortController().signal },
      )
    const complete = (n: number) =>
      storage.inbox.completeInTransaction(lease, async (client) => {
        await insert(n)(client as pg.PoolClient)
        return { result: '"done"' }
      })
    expect([await save(1), await complete(2)]).toEqual(['applied', 'applied'])
    expect(use).toMatchObject({ roundTrips: 4, preparedCommits: 2 })
    expect([await save(3), await complete(4), await effects()]).toEqual(['leaseLost', 'leaseLost', [1, 2]])
    const { rows } = await admin.query(`select result from ${schema}.inbox_done where seq = $1`, [
      lease.sequence,
    ])
    expect(rows).toEqual([{ result: '"done"' }])
  })

  it('sends BEGIN alone if the connection has been silent, or if the handler first does something else', async () => {
    await using scope = new AsyncDisposableStack()
    const { admin, time, handle, use, effects } = await open(scope)
    time.ms += 100
    await handle(insert(1))
    await handle(async (client) => {
      await eventually(
        async () => {
          const open =
            "select from pg_stat_activity where datname = current_database() and state = 'idle in transaction'"
          expect((await admin.query(open)).rowCount).toBe(1)
        },
        { expectation: 'the transaction to begin' },
      )
      await insert(2)(client)
    })
    expect([use.sharedBegins, use.preparedCommits, await effects()]).toEqual([0, 2, [1, 2]])
  })

  it('is not started on a silent connection that has died', async () => {
    await using scope = new AsyncDisposableStack()
    const { proxy, time, handle, effects } = await open(scope)
    time.ms += 100
    void proxy.loseAnswerTo(/begin/u)
    let isStarted = false
    await expect(handle(() => (isStarted = true))).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    expect([isStarted, await effects()]).toEqual([false, []])
  })

  const text = 'insert into effects values (1) returning n'
  it.each<[string, Work]>([
    ['values', (client) => client.query('insert into effects values ($1)', [1])],
    ['no values', (client) => client.query(text)],
    ['a name', (client) => client.query({ name: 'own', text })],
    ['a callback', (client) => new Promise((resolve) => void client.query(text, resolve))],
    [
      'a query object',
      (client) => new Promise((resolve) => client.query(new pg.Query(text)).on('end', resolve)),
    ],
    ['a neighbor', (client) => Promise.all([insert(1)(client), insert(2)(client)])],
    [
      'a method of the application',
      (client) => {
        const withMethod = Object.assign(client, {
          write(this: pg.PoolClient) {
            return this.query(text)
          },
        })
        return withMethod.write()
      },
    ],
  ])('rolls back a first statement with %s', async (_, work) => {
    await using scope = new AsyncDisposableStack()
    const { handle, effects } = await open(scope)
    const failing = handle(async (client) => {
      await work(client)
      throw new Error('undone')
    })
    await expect(failing).rejects.toThrow('undone')
    expect([await effects(), await handle(work), (await effects())[0]]).toEqual([[], 'applied', 1])
  })

  it.each<[string, Work]>([
    ['rows', (client) => client.query('select $1::int as n, $2::date as day', [1, '2020-01-02'])],
    ['arrays', (client) => client.query({ text: 'select $1::int', rowMode: 'array' }, [1])],
    ['several statements', (client) => client.query('select 1; select 2')],
    ['an empty statement', (client) => client.query('')],
    ['a syntax error', (client) => client.query('selec $1', [1])],
    ['an error without values', (client) => client.query('select 1 / 0')],
  ])('gets from a first statement with %s what it gets from a later one', async (_, work) => {
    await using scope = new AsyncDisposableStack()
    const { handle, use } = await open(scope, { types: { getTypeParser: () => (raw: string) => `<${raw}>` } })
    const outcomes: string[] = []
    const record: Work = async (client) => {
      const outcome = await (work(client) as Promise<unknown>).catch(String)
      outcomes.push(
        JSON.stringify(outcome, (key, value: unknown) => (key.startsWith('_') ? undefined : value)),
      )
    }
    await handle(record).catch(() => undefined)
    expect(use.sharedBegins).toBe(1)
    await handle((client) => client.query('select').then(() => record(client))).catch(() => undefined)
    expect([outcomes[0], await handle(insert(1))]).toEqual([outcomes[1], 'applied'])
  })

  it.each<[string, Work]>([
    ['with values', insert(1)],
    ['without values', (client) => client.query(text)],
    ['that comes later', (client) => setImmediate().then(() => insert(1)(client))],
  ])('writes nothing with a statement %s if BEGIN fails', async (_, work) => {
    await using scope = new AsyncDisposableStack()
    const { pool, handle, effects } = await open(scope)
    pool.once('acquire', (client) => {
      const { connection } = client as unknown as pg.Client
      const parse = connection.parse.bind(connection)
      connection.parse = (query, more) => {
        parse({ ...query, text: query.text.replace(/^begin.*/u, 'select 1 / 0') }, more)
      }
    })
    const codes: unknown[] = []
    const failing = handle(async (client) => {
      for (const write of [work, insert(2)])
        await (write(client) as Promise<unknown>).catch((error: unknown) =>
          codes.push((error as pg.DatabaseError).code),
        )
    })
    await expect(failing).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE' })
    expect([codes, await effects(), await handle(insert(3))]).toEqual([['22012', '22012'], [], 'applied'])
  })

  it.each([
    ['in its transaction', 'deallocate all'],
    ['inside a function', "do $$ begin execute 'deallocate all'; end $$"],
  ])('commits although it has dropped the prepared statements %s', async (_, deallocate) => {
    await using scope = new AsyncDisposableStack()
    const { handle, use, effects } = await open(scope)
    expect(await handle((client) => insert(1)(client).then(() => client.query(deallocate)))).toBe('applied')
    expect(use).toMatchObject({ roundTrips: 4, plainCompletions: 0 })
    expect([await handle(insert(2)), use.roundTrips, await effects()]).toEqual(['applied', 6, [1, 2]])
  })

  it('commits after the application has reset the session', async () => {
    await using scope = new AsyncDisposableStack()
    const { pool, handle, use, effects } = await open(scope)
    for (const work of [insert(1), () => undefined]) {
      await pool.query('discard all')
      expect(await handle(work)).toBe('applied')
    }
    expect([use.plainCompletions, await effects()]).toEqual([0, [1]])
  })

  it('is not completed if it has ended its transaction to reset the session', async () => {
    await using scope = new AsyncDisposableStack()
    const { take, handle } = await open(scope)
    const lease = take()
    const reset: Work = (client) => client.query('rollback').then(() => client.query('discard all'))
    await expect(handle(reset, lease)).rejects.toMatchObject({ name: 'TransactionEndedByHandlerError' })
    expect(await handle(insert(1), lease)).toBe('applied')
  })

  it('uses the functions of a schema that is upgraded while it runs', async () => {
    await using scope = new AsyncDisposableStack()
    const { admin, handle, use, effects } = await open(scope)
    // After five runs, the server keeps one plan.
    for (let run = 0; run < 6; run++) await handle(() => undefined)
    const upgrade = `alter table ${schema}.inbox_done add column later text;
      do $$ begin execute replace(pg_get_functiondef('${schema}.inbox_complete_one'::regproc), 'inbox_complete_one', 'former'); end $$;
      drop function ${schema}.inbox_complete_one;
      create function ${schema}.inbox_complete_one(a bigint, b bigint, c text, d boolean, e integer, f integer default 2)
      returns integer language sql as 'select ${schema}.former(a, b, c, d, e); insert into effects values (f) on conflict do nothing returning n'`
    expect(await handle((client) => insert(1)(client).then(() => admin.query(upgrade)))).toBe('applied')
    expect([await handle(insert(3)), use.preparedCommits, await effects()]).toEqual(['applied', 8, [1, 2, 3]])
  })

  it.each([
    ['first statement', /begin[^]*effects/u, [], 'applied'],
    ['commit', /litebus_prepared[^]*commit/u, [1], 'leaseLost'],
  ])('has one effect if the answer to its %s is lost', async (_, request, before, repeat) => {
    await using scope = new AsyncDisposableStack()
    const { proxy, take, handle, effects } = await open(scope)
    const lease = take()
    const lost = proxy.loseAnswerTo(request)
    await expect(handle(insert(1), lease)).rejects.toThrow()
    await lost
    expect(await effects()).toEqual(before)
    expect([await handle(insert(2), lease), (await effects()).length]).toEqual([repeat, 1])
  })
})

describe('a handler on a client whose query is not that of pg', () => {
  type Query = (this: pg.Client, ...values: unknown[]) => unknown
  const { prototype } = pg.Client as unknown as { prototype: { query: Query } }
  const original = prototype.query
  const withOwnResults: Query = function (...values) {
    const answer = original.apply(this, values)
    if (values.some((value) => typeof value === 'function')) return answer
    return (answer as Promise<object>).then((result) => Object.assign(result, { isOwn: true }))
  }
  const patch = (scope: AsyncDisposableStack, query: Query): void => {
    prototype.query = query
    scope.defer(() => void (prototype.query = original))
  }
  class OwnClient extends pg.Client {}
  Object.assign(OwnClient.prototype, { query: withOwnResults })

  it.each(['class', 'subclass', 'client'])(
    'gets each result from the replacement in its %s',
    async (place) => {
      await using scope = new AsyncDisposableStack()
      const { pool, handle, use, effects } = await open(
        scope,
        place === 'subclass' ? { Client: OwnClient } : {},
      )
      if (place === 'class') patch(scope, withOwnResults)
      if (place === 'client')
        pool.once('acquire', (client) => Object.assign(client, { query: withOwnResults }))
      await handle(async (client: PostgresTransaction) => {
        expect(await client.query('insert into effects values ($1)', [1])).toMatchObject({ isOwn: true })
      })
      expect(use).toMatchObject({ roundTrips: 3, sharedBegins: 0, plainCompletions: 1 })
      expect(await effects()).toEqual([1])
    },
  )

  it('uses packets if the replacement is instrumentation, which may copy them and add a comment', async () => {
    await using scope = new AsyncDisposableStack()
    const { handle, use, effects } = await open(scope)
    const commenting: Query = function (first, ...rest) {
      const { text } = first as { text?: string }
      return original.call(
        this,
        text ? { ...(first as object), text: `${text} /* traced */` } : first,
        ...rest,
      )
    }
    patch(scope, Object.assign(commenting, { __wrapped: true, __original: original }))
    const failing = handle(async (client) => {
      const { rows } = await client.query<{ text: string }>(
        'insert into effects values ($1) returning current_query() as text',
        [1],
      )
      throw new Error(rows[0]?.text)
    })
    await expect(failing).rejects.toThrow('/* traced */')
    expect([await handle(insert(2)), await effects()]).toEqual(['applied', [2]])
    expect(use).toMatchObject({ sharedBegins: 2, preparedCommits: 1 })
  })
})
