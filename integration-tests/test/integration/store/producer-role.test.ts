import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { createInboxProcessor } from '@litebus/inbox'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'

const contract = defineContract<{ readonly id: string }>({ name: 'order-placed', version: 1 })

await describeWithServices('a role that may only read and insert', ['postgres'], ({ postgres }) => {
  it('passes the probe of the store, and fails that of a processor even while nothing waits', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.createDatabase())
    const common = { listen: false, logger: silentLogger, schema: 'litebus' } as const
    await scope.use(postgresStorage({ ...common, connection: url })).schema.migrate()
    const admin = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
    const role = `producer_${crypto.randomUUID().slice(0, 8)}`
    await admin.query(`create role ${role}; grant usage on schema litebus to ${role};
      grant select, insert on all tables in schema litebus to ${role};
      grant usage, select on all sequences in schema litebus to ${role}`)
    scope.defer(async () => {
      await admin.query(`drop owned by ${role}; drop role ${role}`)
    })
    const pool = scope.adopt(new pg.Pool({ connectionString: url, options: `-c role=${role}` }), (own) =>
      own.end(),
    )
    const { inbox: store } = scope.use(postgresStorage({ ...common, pool }))
    await store.probe()
    const handlers = [defineHandler({ contract, handle: () => undefined })]
    const worker = scope.use(createInboxProcessor({ store, handlers, logger: silentLogger }))
    worker.start()
    await eventually(() => expect(worker.probe()).rejects.toThrow(/failing store operations: lease/u), {
      expectation: 'the probe of the processor to fail',
    })
  })
})
