import { afterAll, beforeAll, describe, it } from '@jest/globals'
import { dedupConformance, registerSuite, storeConformance } from '@litebus/conformance'
import pg from 'pg'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { databaseUrl, postgresBinding, postgresDedupBinding } from '../postgres-fixture.ts'

const role = 'litebus_worker'
const isLong = process.env['LITEBUS_LONG'] === '1'

/** The rights that the README names. */
const grants = (schema: string): string => `
  grant usage on schema "${schema}" to ${role};
  grant select, insert, update, delete on all tables in schema "${schema}" to ${role};
  grant usage, select on all sequences in schema "${schema}" to ${role};
  grant execute on all functions in schema "${schema}" to ${role}`

await describeWithServices(
  'through PgBouncer in transaction mode, with the least rights',
  ['startPgbouncer'],
  ({ startPgbouncer }) => {
    const scope = new AsyncDisposableStack()
    let worker = ''

    beforeAll(async () => {
      const owner = new pg.Client({ connectionString: databaseUrl() })
      await owner.connect()
      await owner.query(`do $$ begin create role ${role} login password '${role}';
        exception when duplicate_object or unique_violation then null; end $$`)
      await owner.end()
      const entrance = new URL(databaseUrl())
      entrance.username = role
      entrance.password = role
      worker = scope.use(await startPgbouncer(entrance.href)).url
    })

    afterAll(() => scope.disposeAsync())

    const accessOf = () => ({
      owner: databaseUrl(),
      worker,
      grant: (client: pg.Client, schema: string) => client.query(grants(schema)),
    })
    const suite = storeConformance(postgresBinding('postgres', accessOf))
    // What a pooler and missing rights can change; the long mode runs everything.
    const touched = suite.cases.filter(({ title }) =>
      /^(?:append|caller's transaction|completion|settle|work signal)/.test(title),
    )
    registerSuite(isLong ? suite : { ...suite, cases: touched }, { describe, it })
    registerSuite(dedupConformance(postgresDedupBinding(accessOf)), { describe, it })
  },
)
