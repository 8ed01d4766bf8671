import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { onPostgresJs4, testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'

const work = defineContract<string>({ name: 'work', version: 1 })
const once = { idempotency: { key: 'once' } }

await describeWithServices('the wait of a repeated call', ['startPostgresNode'], ({ startPostgresNode }) => {
  const scope = new AsyncDisposableStack()
  let url: string
  let admin: pg.Pool
  beforeAll(async () => {
    // A commit with this setting does not wait, so its rows are visible although no standby has them.
    const settings = {
      synchronous_standby_names: 'absent',
      synchronous_commit: 'local',
      wal_level: 'logical',
    }
    const node = scope.use(await startPostgresNode({ settings }))
    admin = scope.adopt(new pg.Pool({ connectionString: node.url }), (pool) => pool.end())
    admin.on('error', () => undefined)
    const storage = scope.use(postgresStorage({ connection: node.url, listen: false, logger }))
    await storage.schema.migrate()
    await createBus({ storage, sends: [work], logger }).send(work, 'a', once)
    await admin.query(`create role app login;
      alter role app set synchronous_commit = on;
      grant usage on schema litebus to app;
      grant all on all tables in schema litebus to app;
      grant all on all sequences in schema litebus to app;
      create publication everything for all tables`)
    await admin.query("select pg_create_logical_replication_slot('connector', 'pgoutput')")
    url = Object.assign(new URL(node.url), { username: 'app' }).href
  }, 120_000)
  afterAll(() => scope.disposeAsync())

  const open = () => postgresStorage({ connection: url, statementTimeoutMs: 600_000, listen: false, logger })

  /** Runs a call, and says whether it has waited for the standby, and how many logical messages a connector has got. */
  async function observe(call: () => Promise<unknown>) {
    const release = "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'"
    let [hasWaited, hasReturned] = [false, false]
    const returned = until(async () => {
      hasWaited = (await admin.query(release)).rows.length > 0 || hasWaited
      return hasReturned
    })
    await call().finally(() => (hasReturned = true))
    await returned
    const { rows } =
      await admin.query(`select from pg_logical_slot_get_binary_changes('connector', null, null,
      'proto_version', '1', 'publication_names', 'everything', 'messages', 'true') where get_byte(data, 0) = ascii('M')`)
    return { hasWaited, messages: rows.length }
  }
  const unseen = { hasWaited: true, messages: 0 }

  it.each([...testedLibraries, ...onPostgresJs4])(
    'is hidden from logical decoding with $name',
    async (tested) => {
      await using own = new AsyncDisposableStack()
      const library = own.adopt(await tested.open(url), async (opened) => {
        await opened.close()
      })
      const bus = createBus({ storage: library.storage(own.use(open())), sends: [work], logger })
      const calls = [
        (transaction: never) => bus.send(work, 'a', { ...once, transaction }),
        (transaction: never) => bus.cancel(work, { key: 'gone', transaction }),
      ]
      for (const call of calls)
        expect(
          await observe(() =>
            library.transaction(async (one) => {
              await call(one)
            }),
          ),
        ).toEqual(unseen)
    },
  )

  it('still happens if the savepoint of an earlier repeat was rolled back', async () => {
    await using storage = open()
    const bus = createBus({ storage, sends: [work], logger })
    const repeatTwice = () =>
      bus.transaction(async () => {
        const undone = bus.transaction(() =>
          bus.send(work, 'a', once).then(() => Promise.reject(new Error('undone'))),
        )
        await expect(undone).rejects.toThrow('undone')
        await bus.send(work, 'a', once)
      })
    expect(await observe(repeatTwice)).toEqual(unseen)
  })

  it('does not use a subtransaction for each repeat of a transaction', async () => {
    await using storage = open()
    const bus = createBus({ storage, sends: [work], logger })
    const nextId = async () =>
      Number((await admin.query<{ id: string }>('select pg_current_xact_id()::text as id')).rows[0]?.id)
    const before = await nextId()
    const repeatOften = () =>
      bus.transaction(async () => {
        for (let n = 0; n < 100; n++) await bus.cancel(work, { key: 'gone' })
      })
    expect(await observe(repeatOften)).toEqual(unseen)
    expect((await nextId()) - before).toBeLessThan(64)
  })

  it.each([
    ['select on pg_catalog.pg_proc', unseen],
    ['usage on language plpgsql', { hasWaited: true, messages: 1 }],
    ['execute on function pg_logical_emit_message', { hasWaited: false, messages: 0 }],
  ])('lets a duplicate succeed without the right %s', async (right, expected) => {
    const { rows } = await admin.query<{ name: string }>(
      "select oid::regprocedure::text as name from pg_proc where proname = 'pg_logical_emit_message'",
    )
    const object = right.replace('pg_logical_emit_message', rows.map(({ name }) => name).join())
    await using own = new AsyncDisposableStack()
    await admin.query(`revoke ${object} from public`)
    own.defer(async () => {
      await admin.query(`grant ${object} to public`)
    })
    const bus = createBus({ storage: own.use(open()), sends: [work], logger })
    const repeat = async () => {
      expect(await bus.transaction(() => bus.send(work, 'a', once))).toMatchObject({ outcome: 'alreadySent' })
    }
    // The first call after a change of the catalog can prune its pages, and a commit waits for that WAL too.
    await observe(repeat)
    expect(await observe(repeat)).toEqual(expected)
  })
})
