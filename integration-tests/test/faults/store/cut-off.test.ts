import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { postgresStorage, type PostgresPool } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const placed = defineContract<{ readonly isGood: boolean }>({ name: 'order-placed', version: 1 })

await describeWithServices('a worker that is cut off from PostgreSQL', ['postgres'], ({ postgres }) => {
  it('reports no outcome as stored for a message that another worker has leased meanwhile', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.createDatabase())
    const direct = scope.adopt(new pg.Pool({ connectionString: url }), (pool) => pool.end())
    const refused = Promise.withResolvers<undefined>()
    let isCutOff = false
    const pool: PostgresPool = {
      connect(callback) {
        if (isCutOff) {
          refused.resolve(undefined)
          callback(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }), undefined)
        } else direct.connect(callback)
      },
    }
    const storage = scope.use(postgresStorage({ pool, listen: false, logger: silentLogger }))
    await storage.schema.migrate()
    const inbox = createInbox({ store: storage.inbox, contracts: [placed] })
    await inbox.acceptBatch([true, false].map((isGood) => ({ contract: placed, message: { isGood } })))
    const warnings: string[] = []
    await using worker = createInboxProcessor({
      store: storage.inbox,
      logger: { ...silentLogger, warn: (text: string) => warnings.push(text) },
      handlers: [
        defineHandler({
          contract: placed,
          handle({ isGood }) {
            isCutOff = true
            return isGood ? undefined : reject({ code: 'NO' })
          },
        }),
      ],
    })
    const pass = worker.processPending()
    await refused.promise
    // Simulates the takeover that other workers do within seconds, long before the leases expire.
    await direct.query("update litebus.inbox_queue set owner = 'another', generation = generation + 1")
    isCutOff = false
    expect(await pass).toMatchObject({ succeeded: 0, deadLettered: 0, leaseLost: 2 })
    expect(warnings).toEqual(['a message was not settled and may run again'])
  })
})
