import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import {
  dedupConformance,
  operationsConformance,
  registerSuite,
  storeConformance,
  type StoreSuiteOptions,
} from '@litebus/conformance'
import pg from 'pg'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { expectPacketsInUse } from '../../../../integration-tests/support/services/postgres/packet-use.ts'
import { testedVersion } from '../../../../integration-tests/support/services/postgres/postgres-binaries.ts'
import { postgresDatabases } from '../../../../integration-tests/support/services/postgres/postgres-databases.ts'
import type { RunningService } from '../../../../integration-tests/support/services/service-definition.ts'
import {
  freshSchema,
  migratedSchema,
  ownDatabase,
  postgresBinding,
  postgresDedupBinding,
  postgresOperationsBinding,
} from '../postgres-fixture.ts'
import { postgresStoreSuite } from '../store-suite.ts'

const isLong = process.env['LITEBUS_LONG'] === '1'
const options: StoreSuiteOptions = isLong ? { checkerMs: 600_000, raceRows: 20_000 } : {}

expectPacketsInUse(1)
registerSuite(postgresStoreSuite('postgres', ownDatabase, options), { describe, it })
registerSuite(dedupConformance(postgresDedupBinding()), { describe, it })
registerSuite(operationsConformance(postgresOperationsBinding), { describe, it })

const binding = postgresBinding('postgres under REPEATABLE READ')
const withSnapshots = storeConformance({
  ...binding,
  async open(scope) {
    const fixture = await binding.open(scope)
    return {
      ...fixture,
      async begin() {
        const open = await fixture.begin()
        await (open.transaction as pg.PoolClient).query('set transaction isolation level repeatable read')
        return open
      },
    }
  },
})
registerSuite(
  { ...withSnapshots, cases: withSnapshots.cases.filter(({ title }) => title.endsWith('its snapshot')) },
  { describe, it },
)

async function versionOf(url: string): Promise<number> {
  const client = new pg.Client({ connectionString: url })
  await client.connect()
  const { rows } = await client.query<{ version: number }>(
    `select current_setting('server_version_num')::int / 10000 as version`,
  )
  await client.end()
  return rows[0]?.version ?? 0
}

// The other tests leave out the versions between the oldest and the installed one.
if (isLong && testedVersion === 18) {
  for (const version of [16, 17] as const) {
    await describeWithServices(`on PostgreSQL ${String(version)}`, ['startPostgresNode'], (services) => {
      let server: RunningService
      beforeAll(async () => {
        const node = await services.startPostgresNode({ version })
        server = postgresDatabases(node.url, async () => node[Symbol.asyncDispose]())
      }, 300_000)
      afterAll(async () => {
        await server[Symbol.asyncDispose]()
      })
      it('runs against that server version', async () => {
        expect(await versionOf(server.url)).toBe(version)
      })
      const suite = postgresStoreSuite(`postgres ${String(version)}`, async (scope) => ({
        owner: scope.use(await server.openSpace(freshSchema(), migratedSchema)).url,
      }))
      registerSuite(suite, { describe, it })
    })
  }
}
