import { randomBytes } from 'node:crypto'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { litebus } from '../../../packages/cli/test/run-litebus.ts'
import { postgres } from '../services/index.ts'

export const job = defineContract<string>({ name: 'job', version: 1 })
const schema = 'litebus_billing'

/** The grants that the manual gives for a role that only inspects. */
export const readGrants = ['usage on', 'select on all tables in']
/** Those for an application or operator. */
export const writeGrants = [
  'usage on',
  'select, insert, update, delete on all tables in',
  'usage, select on all sequences in',
]

/** A fresh database with the schema of the service `billing`. */
export async function openInstallation() {
  const scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase(schema))
  const client = scope.adopt(new pg.Client(url), (opened) => opened.end())
  await client.connect()
  const storage = scope.use(postgresStorage({ connection: url, schema, listen: false, logger: silentLogger }))
  await client.query(`set search_path = ${schema}`)
  const cliAs =
    (database: string) =>
    (...args: readonly string[]) =>
      litebus(args, { env: { LITEBUS_DATABASE_URL: database, LITEBUS_SERVICE: 'billing', USER: 'on-call' } })
  return {
    url,
    storage,
    scope,
    cliAs,
    cli: cliAs(url),
    sql: (text: string) => client.query(text),
    async start(this: void, options: Partial<BusOptions<unknown>> = {}, connection = url) {
      const bus = scope.use(
        createBus<unknown>({
          service: 'billing',
          storage: postgresStorage({ connection, logger: silentLogger }),
          handlers: [defineHandler({ contract: job, handle: () => undefined })],
          logger: silentLogger,
          ...options,
        }),
      )
      await bus.start()
      return bus
    },
    async createRole(grants: readonly string[]) {
      const name = `role_${randomBytes(6).toString('hex')}`
      await client.query(`create role ${name} login password 'unguessable'`)
      scope.defer(async () => {
        await client.query(`drop owned by ${name}; drop role ${name}`)
      })
      for (const grant of grants) await client.query(`grant ${grant} schema ${schema} to ${name}`)
      return { name, url: Object.assign(new URL(url), { username: name, password: 'unguessable' }).href }
    },
    [Symbol.asyncDispose]: () => scope.disposeAsync(),
  }
}
