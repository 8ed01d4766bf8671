import { afterAll, beforeAll, expect, it, jest } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { citusStorage, type CitusStorageOptions } from '@litebus/storage-citus'
import { postgresStorage } from '@litebus/storage-postgres'
import { ClusterAdmin } from '../../../support/citus/cluster-admin.ts'
import {
  checkOutRelease,
  previousRelease,
  releases,
} from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/eventually.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

// Each installation and each move takes seconds.
jest.setTimeout(300_000)

const contract = defineContract<string>({ name: 'placed', version: 1 })
const job = defineJob<string>({ name: 'parent', version: 1 })
const child = defineJob<string, string>({ name: 'child', version: 1 })

/** Citus hides shards in `pg_class`, so they are found by their names. */
const columnsOfShards = `select relname as name, attname, atttypid, attstattarget
  from pg_dist_shard join pg_class on oid = logicalrelid
    join pg_attribute on attrelid = to_regclass(format('%I.%I', $1::text, relname || '_' || shardid))
  where relnamespace = $1::text::regnamespace and attnum > 0 and not attisdropped order by 1, 2`

async function migrate(options: CitusStorageOptions): Promise<void> {
  await using storage = citusStorage(options)
  await storage.schema.migrate()
}

async function expectToWork(options: CitusStorageOptions): Promise<void> {
  const handled = new Set<string>()
  const handlers = [
    defineHandler({ contract, handle: (id) => void handled.add(id) }),
    defineHandler({ contract: child, handle: (text) => text }),
    defineWorkflow({
      contract: job,
      async handle(text, { run, receive }) {
        handled.add((await run('child', child, text)).state)
        handled.add((await receive('answer', contract, { timeoutMs: 3_600_000 })).state)
      },
    }),
  ]
  const storage = citusStorage(options)
  await using bus = createBus({ storage, handlers, logger })
  await bus.start()
  for (const tenantId of 'abcdef') await bus.send(contract, tenantId, { tenantId })
  await until(() => handled.size === 6)
  const { id } = await bus.send(job, 'asked', { tenantId: 'd' })
  await until(() => handled.has('succeeded'))
  await sendSignal(bus, contract, 'yes', { job, id, tenantId: 'd' })
  await until(() => handled.has('received'))
  for (const store of storage.partitions.stores.values())
    expect(await store.operations.diagnose?.([])).toEqual([])
}

await describeWithServices(
  'the installation of citusStorage',
  ['startCitus', 'startPgbouncer'],
  ({ startCitus, startPgbouncer }) => {
    let admin: ClusterAdmin
    beforeAll(async () => {
      admin = new ClusterAdmin(await startCitus())
    }, 600_000)
    afterAll(() => admin[Symbol.asyncDispose](), 120_000)

    it('instances that start together install it once, on both workers', async () => {
      const options = admin.options(2)
      await Promise.all([options, options, options, options].map(migrate))
      expect(await admin.nodeOf(`${options.schema}_p0`)).not.toEqual(
        await admin.nodeOf(`${options.schema}_p1`),
      )
      await expectToWork(options)
    })

    it.each(['fifth', 'sixth', 'seventh', 'twelfth', 'thirteenth'] as const)(
      'upgrades the partitions of the %s release, and the previous release keeps working',
      async (name) => {
        const options = admin.options(2)
        const workers = await admin.workers()
        const addresses = Object.fromEntries(
          workers.map((node) => [node.host + String(node.port), admin.cluster.workerAddress(node)]),
        )
        const release = await checkOutRelease(releases[name])
        await using project = await createExampleProject(release.folder)
        const code = `
        import { createBus } from '@litebus/bus'
        import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
        import { citusStorage } from '@litebus/storage-citus'
        const workerAddress = ({ host, port }) => (${JSON.stringify(addresses)})[host + port]
        const storage = citusStorage({ ...${JSON.stringify(options)}, workerAddress, logger })
        const contract = defineContract({ name: 'placed', version: 1 })
        const handled = []
        await using bus = createBus({ storage, logger, handlers: [defineHandler({ contract, handle: (id) => void handled.push(id) })] })
        await bus.start()
        for (const tenantId of 'abcdef') await bus.send(contract, tenantId, { tenantId })
        await bus.drain()
        console.log(new Set(handled).size, (await storage.partitions.stores.get('p1').schema.validate()).valid)`
        await project.add({ name: 'old', code })
        expect(await project.run('old')).toContain('6 true')

        await using reader = await admin.connect(await admin.nodeOf(`${options.schema}_p1`))
        await reader.query(`begin; select from ${options.schema}_p1.inbox_queue`)
        await expect(migrate(options)).rejects.toThrow('a lock was not available')
        await reader.query('commit')
        await Promise.all([options, options].map(migrate))
        const fresh = admin.options(1)
        await migrate(fresh)
        // The channel, the locks and the ids of shards differ between partitions.
        const functionsOf = `select proname, prosecdef, coalesce(proacl, acldefault('f', proowner))::text as proacl,
          md5(regexp_replace(prosrc, 'litebus_[0-9a-f]{16}|[-_]*[0-9]+', '', 'g'))
        from pg_proc where pronamespace = $1::regnamespace order by 1`
        for (const node of [undefined, ...workers])
          expect(await admin.query(functionsOf, [`${options.schema}_p1`], node)).toEqual(
            await admin.query(functionsOf, [`${fresh.schema}_p0`]),
          )
        // A column without samples keeps payloads out of the statistics.
        const shardsOf = async (schema: string) =>
          admin.query(columnsOfShards, [schema], await admin.nodeOf(schema))
        const expected = await shardsOf(`${fresh.schema}_p0`)
        expect(expected).toContainEqual(
          expect.objectContaining({ name: 'inbox_done', attname: 'failures', attstattarget: 0 }),
        )
        expect(await shardsOf(`${options.schema}_p1`)).toEqual(expected)
        await admin.move(`${options.schema}_p1`)
        expect(await shardsOf(`${options.schema}_p1`)).toEqual(expected)
        await expectToWork(options)
        await using previous = await createExampleProject((await checkOutRelease(previousRelease)).folder)
        await previous.add({ name: 'old', code })
        expect(await previous.run('old')).toContain('6 true')
      },
    )

    it('resumes after an interruption, with the same number of partitions only', async () => {
      const options = admin.options(2)
      await using blocker = await admin.connect()
      await blocker.query(
        `begin; set local citus.enable_ddl_propagation = off; create schema ${options.schema}_p1`,
      )
      const failure = migrate(options).catch((error: unknown) => error)
      await eventually(
        async () => {
          expect(
            await admin.query(`select from pg_stat_activity where wait_event = 'transactionid'`),
          ).toHaveLength(1)
        },
        { expectation: 'the start of the second partition' },
      )
      await admin.crash()
      expect(await failure).toMatchObject({ code: 'STORE_UNAVAILABLE' })
      await expect(migrate({ ...options, partitions: 1 })).rejects.toThrow('expected partitions to be 2')
      await expectToWork(options)
    })

    it('leaves nothing on any node if its last step fails', async () => {
      const options = admin.options(2)
      const layout = `${options.schema}.citus_layout`
      await migrate({ ...options, partitions: 1 })
      await admin.query(
        `update ${layout} set partitions = 2; alter table ${layout} add constraint planned check (name = 'p0')`,
      )
      await expect(migrate(options)).rejects.toThrow('planned')
      for (const node of [undefined, ...(await admin.workers())])
        expect(
          await admin.query('select from pg_namespace where nspname = $1', [`${options.schema}_p1`], node),
        ).toEqual([])
    })

    it('refuses partitions of another version, and a single store in their place', async () => {
      const options = admin.options(1)
      await migrate(options)
      await admin.query(`update ${options.schema}.citus_layout set schema_version = 6`)
      await using bus = createBus({
        storage: citusStorage(options),
        handlers: [defineHandler({ contract, handle: () => undefined })],
        migrate: false,
        logger,
      })
      await expect(bus.start()).rejects.toThrow(/expected partitions of version 5.*found 6/u)
      await using single = postgresStorage({ connection: options.connection, schema: options.schema })
      await expect(single.schema.migrate()).rejects.toThrow('found the partitions of citusStorage')
    })

    it('does not strand the messages of a single store', async () => {
      const options = admin.options(1)
      await using single = postgresStorage({ connection: options.connection, schema: options.schema })
      await single.schema.migrate()
      await expect(migrate(options)).rejects.toThrow('set takeOver')
      await admin.query(`alter schema ${options.schema} rename to ${options.schema}_old`)
      await expectToWork(options)
    })

    it('works for an ordinary role and its members, and refuses other roles', async () => {
      const options = admin.options(1)
      const [owner, member] = [`${options.schema}_owner`, `${options.schema}_member`]
      const as = (username: string) => ({
        ...options,
        connection: Object.assign(new URL(admin.urlOf()), { username }).href,
      })
      await using scope = new AsyncDisposableStack()
      const database = new URL(admin.urlOf()).pathname.slice(1)
      for (const role of [owner, member]) await admin.query(`create role ${role} login`)
      await admin.query(`grant create on database "${database}" to ${owner}`)
      scope.defer(async () => {
        await admin.dropSchemas()
        await admin.query(`revoke create on database "${database}" from ${owner}`)
        await admin.query(`drop role ${member}, ${owner}`)
      })
      await expectToWork(as(owner))
      await expect(migrate(as(member))).rejects.toThrow(`grant ${owner} to that role`)
      await admin.query(`grant ${owner} to ${member}`)
      await admin.move(`${options.schema}_p0`, 'auto')
      await expectToWork(as(member))
    })

    it('ignores the settings that distribute new schemas and tables', async () => {
      const options =
        '-c citus.enable_schema_based_sharding=on -c citus.use_citus_managed_tables=on -c default_transaction_isolation=serializable'
      await expect(
        expectToWork({ ...admin.options(1), connection: { connectionString: admin.urlOf(), options } }),
      ).resolves.toBeUndefined()
    })

    it('accepts a pooler before the coordinator, but not before a worker', async () => {
      const options = admin.options(1)
      await using coordinator = await startPgbouncer(admin.urlOf())
      await expectToWork({
        ...options,
        connection: Object.assign(new URL(admin.urlOf()), { host: new URL(coordinator.url).host }).href,
      })
      const worker = admin.urlOf(await admin.nodeOf(`${options.schema}_p0`))
      await using pooler = await startPgbouncer(worker)
      const { hostname: host, port } = new URL(pooler.url)
      await expect(
        migrate({
          ...options,
          workerAddress: (listed) =>
            admin.urlOf(listed) === worker
              ? { host, port: Number(port) }
              : admin.cluster.workerAddress(listed),
        }),
      ).rejects.toThrow('found a pooler')
    })

    it('names a worker that is unreachable, mistaken or unsafe', async () => {
      const options = admin.options(1)
      const [worker = { host: '', port: 0 }] = await admin.workers()
      const address = admin.cluster.workerAddress(worker)
      await using proxy = await startTcpProxy(address)
      proxy.refuse()
      const { hostname: host, port } = new URL(proxy.through(admin.urlOf(worker)))
      const withSetting = (setting: string) => ({
        connection: { connectionString: admin.urlOf(), options: `-c ${setting}` },
      })
      for (const [change, fault] of [
        [{ workerAddress: () => ({ host, port: Number(port) }) }, 'Could not reach worker'],
        [{ workerAddress: () => address }, 'found another node at its address'],
        [{ connection: admin.urlOf(worker) }, 'expected connection to name the coordinator'],
        [
          withSetting('citus.enable_local_execution=off'),
          'expected citus.enable_local_execution to be enabled',
        ],
      ] as const)
        await expect(migrate({ ...options, ...change })).rejects.toThrow(fault)
    })

    it('refuses a partition without its shards, as after the restore of a dump', async () => {
      const options = admin.options(1)
      await migrate(options)
      const schema = `${options.schema}_p0`
      await admin.query(`drop schema ${schema} cascade`)
      await admin.query(`create schema ${schema}; create table ${schema}.citus_marker ()`)
      const fault = /expected the shards of partition p0.*physical backups/u
      await expect(migrate(options)).rejects.toThrow(fault)
      await expect(expectToWork(options)).rejects.toThrow(fault)
    })

    /** Options under which `skew` sets the clock of each worker ahead. */
    function withOwnClocks() {
      const options = admin.options(1)
      const connection = {
        connectionString: admin.urlOf(),
        options: `-c search_path=${options.schema},pg_catalog`,
      }
      const skew = async (): Promise<void> => {
        await admin.query(`create schema if not exists ${options.schema}`)
        await admin.query(`create function ${options.schema}.clock_timestamp() returns timestamptz language sql
        as $$ select pg_catalog.clock_timestamp() + groupid * interval '1 minute' from pg_dist_local_group $$`)
      }
      return { options: { ...options, connection }, skew }
    }
    const skewFault = /expected clocks within 1000 ms, found worker/u

    it('refuses clocks that differ', async () => {
      const { options, skew } = withOwnClocks()
      await skew()
      await expect(migrate(options)).rejects.toThrow(skewFault)
    })

    it('warns of clocks that differ after a move, and goes on', async () => {
      const { options, skew } = withOwnClocks()
      const warn = jest.fn()
      const storage = citusStorage({ ...options, logger: { ...logger, warn } })
      await using bus = createBus({ storage, logger, handlers: [defineHandler({ contract, handle() {} })] })
      await bus.prepare()
      await skew()
      await admin.move(`${options.schema}_p0`)
      await bus.send(contract, 'a')
      expect(JSON.stringify(warn.mock.calls)).toMatch(skewFault)
    })
  },
)
