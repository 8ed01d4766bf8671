import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import pg from 'pg'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { postgresStorage } from '../../src/index.ts'

await describeWithServices('the Citus marker on plain PostgreSQL', ['postgres'], ({ postgres }) => {
  it('is written only once its triggers are enabled, which leaves the schema valid', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.createDatabase())
    const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
    const storage = scope.use(postgresStorage({ pool }))
    await storage.schema.migrate()
    await pool.query('insert into litebus.citus_marker values (1)')
    const appendMarks = async (): Promise<boolean> => {
      await storage.outbox.append([
        { id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('1') },
      ])
      return (await pool.query('select from litebus.citus_marker')).rowCount === 0
    }
    expect(await appendMarks()).toBe(false)
    await pool.query('alter table litebus.outbox_message enable trigger user')
    expect(await appendMarks()).toBe(true)
    expect(await storage.schema.validate()).toEqual({ valid: true, faults: [] })
  })
})
