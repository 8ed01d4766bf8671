import { describe, it } from '@jest/globals'
import { dedupConformance, registerSuite } from '@litebus/conformance'
import pg from 'pg'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { migratedSchema, ownDatabase, postgresDedupBinding, type OpenDatabase } from '../postgres-fixture.ts'
import { postgresStoreSuite } from '../store-suite.ts'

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
    const throughPooler: OpenDatabase = async (scope) => {
      const { owner } = await ownDatabase(scope)
      const client = new pg.Client({ connectionString: owner })
      await client.connect()
      scope.defer(() => client.end())
      await client.query(`do $$ begin create role ${role} login password '${role}';
        exception when duplicate_object or unique_violation then null; end $$`)
      await client.query(grants(migratedSchema))
      const entrance = Object.assign(new URL(owner), { username: role, password: role })
      return { owner, worker: scope.use(await startPgbouncer(entrance.href)).url }
    }
    const suite = postgresStoreSuite('postgres', throughPooler)
    // What a pooler and missing rights can change; the long mode runs everything.
    const touched = suite.cases.filter(({ title }) =>
      /^(?:append|caller's transaction|completion|settle|work signal)/.test(title),
    )
    registerSuite(isLong ? suite : { ...suite, cases: touched }, { describe, it })
    registerSuite(dedupConformance(postgresDedupBinding(throughPooler)), { describe, it })
  },
)
