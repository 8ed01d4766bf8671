import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import type { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { litebus } from '../../../packages/cli/test/run-litebus.ts'
import {
  createPostgresRole,
  postgresGrants,
  testDatabase,
  type DatabaseKind,
} from '../storages/test-database.ts'

export const job = defineContract<string>({ name: 'job', version: 1 })
const schema = 'litebus_billing'

export const { read: readGrants, write: writeGrants } = postgresGrants

/** A fresh database with the tables of the service `billing`. */
export async function openBilling(kind: DatabaseKind) {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase(kind, schema))
  const { url } = database
  const cliAs =
    (connection: string) =>
    (...args: readonly string[]) =>
      litebus(args, {
        env: { LITEBUS_DATABASE_URL: connection, LITEBUS_SERVICE: 'billing', USER: 'on-call' },
      })
  return {
    ...database,
    storage: database.openTables(),
    scope,
    cliAs,
    cli: cliAs(url),
    async start(this: void, options: Partial<BusOptions<unknown>> = {}, connection = url) {
      const bus = scope.use(
        createBus<unknown>({
          service: 'billing',
          storage: database.open({ connection, logger: silentLogger }),
          handlers: [defineHandler({ contract: job, handle: () => undefined })],
          logger: silentLogger,
          ...options,
        }),
      )
      await bus.start()
      return bus
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}

/** The same on PostgreSQL, with a session in the schema of the service, and with roles that have any grants. */
export async function openInstallation() {
  const billing = await openBilling('PostgreSQL')
  const { scope, url } = billing
  const client = scope.adopt(new pg.Client(url), (opened) => opened.end())
  await client.connect()
  await client.query(`set search_path = ${schema}`)
  return {
    ...billing,
    storage: billing.storage as ReturnType<typeof postgresStorage>,
    sql: (text: string) => client.query(text),
    createRole: (grants: readonly string[]) => createPostgresRole(scope, client, { url, schema, grants }),
  }
}
