import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { postgresStorage, type PostgresPool } from '@litebus/storage-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const placed = defineContract<{ readonly isGood: boolean }>({ name: 'order-placed', version: 1 })

await describeWithServices('a worker that is cut off from PostgreSQL', ['postgres'], ({ postgres }) => {
  it('aborts its handler before another worker takes over the key, which ends on its last message', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.migratedDatabase())
    const { hostname, port } = new URL(url)
    const proxy = scope.use(await startTcpProxy({ host: hostname, port: Number(port || 5432) }))
    const pool = scope.adopt(new pg.Pool({ connectionString: url }), (opened) => opened.end())
    const direct = scope.use(postgresStorage({ pool }))
    const contract = defineContract<{ readonly n: number }>({ name: 'step', version: 1 })
    await createInbox({ store: direct.inbox, contracts: [contract] }).acceptBatch(
      [1, 2, 3].map((n) => ({ contract, message: { n }, options: { orderingKey: 'account' } })),
    )
    const events: string[] = []
    const start = (name: string, store: typeof direct.inbox): void => {
      const handler = defineHandler({
        contract,
        async handle({ n }, { signal }) {
          events.push(`${name} ${String(n)}`)
          if (name === 'second') return
          await once(signal, 'abort')
          events.push('aborted')
        },
      })
      const options = { store, handlers: [handler], logger: silentLogger, graceMs: 0, abortWaitMs: 100 }
      scope.use(createInboxProcessor(options)).start()
    }
    start('first', scope.use(postgresStorage({ connection: proxy.through(url), logger: silentLogger })).inbox)
    await eventually(
      async () => {
        expect((await pool.query('select from litebus.owner')).rowCount).toBe(1)
        expect(events).toEqual(['first 1'])
      },
      { expectation: 'the first worker to be registered and in its handler' },
    )
    proxy.refuse()
    proxy.cut()
    start('second', direct.inbox)
    await eventually(
      () => {
        expect(events).toContain('second 3')
      },
      { expectation: 'a takeover before the lease expires', timeoutMs: 50_000 },
    )
    proxy.accept()
    expect(events).toEqual(['first 1', 'aborted', 'second 1', 'second 2', 'second 3'])
  }, 90_000)

  it('reports no outcome as stored for a message that another worker has leased meanwhile', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.migratedDatabase())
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
