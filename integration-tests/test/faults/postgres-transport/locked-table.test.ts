import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger } from '@litebus/core'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'

await describeWithServices('the PostgreSQL transport', ['postgres'], ({ postgres }) => {
  it('leaves no session and no message behind when a publish times out on a locked table', async () => {
    await using database = await postgres.createDatabase()
    await using scope = new AsyncDisposableStack()
    const clock = manualClock()
    const transport = scope.use(
      postgresTransport({ connection: database.url, schema: 'queues', clock, logger: silentLogger }),
    )
    await transport.queues.create('orders')
    const admin = scope.adopt(new pg.Pool({ connectionString: database.url }), (pool) => pool.end())
    const count = async (from: string) => (await admin.query(`select from ${from}`)).rowCount
    const waiting = "pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'"
    const locker = scope.adopt(await admin.connect(), (client) => {
      client.release(true)
    })
    await locker.query('begin; lock table queues.transport_outbox_queue')

    const message = { destination: 'orders', messageId: 'one', body: Buffer.from('{}'), headers: {} }
    const outcomes = transport.publisher.publish([message])
    await until(async () => (await count(waiting)) === 1)
    await clock.advance(10_000)
    expect(await outcomes).not.toMatchObject([{ status: 'confirmed' }])
    await until(async () => (await count(waiting)) === 0)
    await locker.query('commit')
    expect(await count('queues.transport_outbox_message')).toBe(0)
  }, 60_000)
})
