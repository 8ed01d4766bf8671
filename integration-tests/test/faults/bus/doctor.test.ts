import { expect, it } from '@jest/globals'
import { createOperations } from '@litebus/operations'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { openInstallation } from '../../../support/operations/installation.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/eventually.ts'

await describeWithServices(
  'litebus doctor',
  ['startPgbouncer', 'startPostgresNode'],
  ({ startPgbouncer, startPostgresNode }) => {
    it('reports the instance that listens through a pooler, and not the one with a direct connection', async () => {
      await using billing = await openInstallation()
      const { url } = billing.scope.use(await startPgbouncer(billing.url))
      await billing.start({ storage: postgresStorage({ connection: url, listen: billing.url }) })
      await billing.start({}, url)
      const doctor = () => billing.cliAs(url)('doctor')
      await until(async () => (await doctor()).code === 3)
      expect((await doctor()).out).toMatch(/^warning \(pooler\).* Reported by \S+\n {2}Set listen [^\n]+$/u)
    })

    it('reports that autovacuum is off', async () => {
      await using node = await startPostgresNode({})
      await using storage = postgresStorage({ connection: node.url })
      await storage.schema.migrate()
      const client = new pg.Client(node.url)
      await client.connect()
      await client.query('alter system set autovacuum = off')
      await client.query('select pg_reload_conf()')
      await client.end()
      const operations = createOperations({ storage })
      await until(async () => (await operations.doctor()).length > 0)
      expect(await operations.doctor()).toMatchObject([
        { check: 'retention', problem: expect.stringContaining('Autovacuum is off') },
      ])
    })
  },
)
