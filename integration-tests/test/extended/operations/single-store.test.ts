import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations, type OperationsStorage } from '@litebus/operations'
import type { RedrivePlan } from '@litebus/redrive'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { migrateToRelease } from '../../../support/compatibility/released-schema.ts'
import { job, openInstallation, readGrants, writeGrants } from '../../../support/operations/installation.ts'
import { postgres } from '../../../support/services/index.ts'

const schema = 'litebus_billing'
const note = { actor: 'on-call', reason: 'test' }
const storageAt = (connection: string) =>
  postgresStorage({ connection, schema, listen: false, logger: silentLogger })
const operationsOf = (storage: OperationsStorage) =>
  createOperations({ storage, credentials: { application: ['app'] }, logger: silentLogger })

type Call = (operations: ReturnType<typeof operationsOf>) => Promise<unknown>
const calls: Readonly<Record<string, Call>> = {
  overview: (operations) => operations.overview(),
  doctor: (operations) => operations.doctor(),
  'dead letters': (operations) => operations.deadLetters.groups(),
  pause: (operations) => operations.pause(note),
  purge: (operations) => operations.act({ action: 'purge', tenant: 't' }, note),
  erase: (operations) => operations.erase({ tenant: 't' }, note),
  replay: (operations) => operations.replay({ ...note, toAll: true, streams: ['billing'] }),
}

it.each(Object.entries(calls))('issues no statement about partitions for %s', async (_, call) => {
  await using site = await openInstallation()
  const pool = site.scope.adopt(new pg.Pool({ connectionString: site.url }), (open) => open.end())
  const statements: string[] = []
  pool.on('connect', (client) => {
    const send = client.query.bind(client) as (...given: unknown[]) => unknown
    // The values of a statement are cleared once it has run.
    const query = (...given: unknown[]): unknown => {
      statements.push(JSON.stringify(given))
      return send(...given)
    }
    Object.assign(client, { query })
  })
  await using storage = postgresStorage({ pool, schema, listen: false, logger: silentLogger })
  await call(operationsOf(storage))
  const isAboutPartitions = /from \S+"partition|"select \(pg_relation_size[^,]*",|litebus-unplaced/u
  expect(statements).not.toEqual([])
  expect(statements.filter((one) => isAboutPartitions.test(one))).toEqual([])
})

it.each(Object.entries(calls))('refuses %s on a store that is one of several partitions', async (_, call) => {
  await using site = await openInstallation()
  const earlier = operationsOf(site.scope.use(storageAt(site.url)))
  await earlier.overview()
  await site.storage.inbox.partition?.record({ name: 'eu', home: 'eu', partitions: ['eu', 'us'] })
  const refusal = 'found only the database of partition eu'
  await expect(call(operationsOf(site.scope.use(storageAt(site.url))))).rejects.toThrow(refusal)
  expect((await site.sql('select from control union all select from action')).rows).toEqual([])
  await expect(call(earlier)).rejects.toThrow(refusal)
})

type Change = (operations: ReturnType<typeof operationsOf>, plan: RedrivePlan) => Promise<unknown>
const approval = { approver: 'lead', reason: 'test', expiresAt: new Date(4e12), scope: ['inbox' as const] }

it.each<[string, Change]>([
  ['pause', (operations) => operations.pause(note)],
  ['purge', ({ deadLetters }, plan) => deadLetters.purge(plan, { approval })],
  ['redrive', ({ deadLetters }, plan) => deadLetters.execute(plan, { approval })],
])('does not %s through a tool that was idle while its store became a partition', async (name, change) => {
  await using site = await openInstallation()
  const { inbox } = site.storage
  await inbox.append([{ id: uuidV7(), contractName: 'job', contractVersion: 1, body: Buffer.from('{}') }])
  const { envelopes } = await inbox.lease({ owner: 'o', limit: 1, leaseMs: 60_000, maxAttempts: 3 })
  await inbox.settle(
    envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'BAD' })),
  )
  const clock = manualClock()
  await using storage = postgresStorage({
    connection: site.url,
    schema,
    listen: false,
    logger: silentLogger,
    clock,
  })
  const operations = operationsOf(storage)
  const plan = await operations.deadLetters.plan({ forPurge: name === 'purge' })
  await inbox.partition?.record({ name: 'eu', home: 'eu', partitions: ['eu', 'us'] })
  await clock.advance(10_000)
  await expect(change(operations, plan)).rejects.toThrow('found only the database of partition eu')
  expect((await site.sql('select from control')).rows).toEqual([])
  expect(await inbox.statusCounts()).toMatchObject({ parked: 1 })
})

it('answers nothing for a partition whose record cannot be read', async () => {
  await using site = await openInstallation()
  await site.storage.inbox.partition?.record({ name: 'eu', home: 'eu', partitions: ['eu', 'us'] })
  const operations = operationsOf(site.scope.use(storageAt(site.url)))
  await expect(operations.overview()).rejects.toThrow('found only the database of partition eu')
  await site.sql('alter table partition rename column home to gone')
  await expect(operations.overview()).rejects.toThrow('read the schema')
})

it('diagnoses an only partition whose record cannot be read', async () => {
  await using site = await openInstallation()
  await site.storage.inbox.partition?.record({ name: 'eu', home: 'eu', partitions: ['eu'] })
  const operations = operationsOf(site.scope.use(storageAt(site.url)))
  await operations.overview()
  await site.sql('alter table partition rename to gone')
  expect(await operations.doctor()).toContainEqual(expect.objectContaining({ severity: 'error' }))
})

it('still checks the role, the arguments and the installation on schema version 4', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  await migrateToRelease(4, { pool, schema })
  const operations = operationsOf(scope.use(storageAt(url)))
  expect(await operations.redriveRefusal()).toBeUndefined()
  await expect(operations.messages({ limit: 0 })).rejects.toMatchObject({ code: 'ARGUMENT_INVALID' })
  expect(JSON.stringify(await operations.doctor())).toContain('migrate')
})

it('needs no grant on the tables of partitions', async () => {
  await using site = await openInstallation()
  const [writer, reader] = [await site.createRole(writeGrants), await site.createRole(readGrants)]
  await site.sql(`revoke all on partition, partition_tenant from ${writer.name}, ${reader.name}`)
  await using bus = await site.start({}, writer.url)
  await bus.send(job, '', { tenantId: 't' })
  expect(await operationsOf(site.scope.use(storageAt(reader.url))).overview()).toMatchObject({ instances: 1 })
  expect(await operationsOf(bus.storage).erase({ tenant: 't', cancelUnfinished: true }, note)).toMatchObject({
    isComplete: true,
  })
})
