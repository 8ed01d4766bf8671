import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { amqpTransport } from '@litebus/transport-amqp'
import pg from 'pg'
import { webhookBodies } from '../../../support/payloads/webhook-bodies.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'

const opened = defineContract({ name: 'opened', version: 1 })
const closed = defineContract({ name: 'closed', version: 1 })
const keyOf = (n: number) => `key-${String(n % 20)}`
const webhookOf = (n: number) => webhookBodies[n % webhookBodies.length]

await describeWithServices('two default buses', ['postgres', 'rabbitmq'], ({ postgres, rabbitmq }) => {
  test('lose nothing through a new handler, an invalid payload, a kill and a worker that is cut off', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await postgres.createDatabase())
    const vhost = scope.use(await rabbitmq.createVhost())
    const proxy = scope.use(await startTcpProxy({ port: Number(new URL(url).port) }))
    const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
    await pool.query('create table effects (at serial, worker text, key text, n int, webhook text)')
    await pool.query('create table warnings (worker text, text text)')
    const { inbox } = scope.use(postgresStorage({ pool, schema: 'receiver' }))
    const start = async (NAME: string, CONTRACTS: string, STORE_URL = url) =>
      scope.use(
        await startWorker('webhook-receiver', {
          NAME,
          CONTRACTS,
          STORE_URL,
          EFFECTS_URL: url,
          AMQP_URL: vhost.url,
        }),
      )
    const until = (expectation: string, check: () => Promise<void>) =>
      eventually(check, { expectation, timeoutMs: 100_000, intervalMs: 200 })
    const sender = scope.use(
      createBus({
        storage: postgresStorage({ pool, schema: 'sender' }),
        transport: amqpTransport({ url: vhost.url }),
        sends: [opened, closed],
        routing: { resolve: () => ({ destination: 'webhooks' }) },
      }),
    )
    let sent = 0
    const send = async (count: number) => {
      for (const end = sent + count; sent < end; sent++)
        await sender.send(
          sent % 3 === 0 ? closed : opened,
          { n: sent, webhook: webhookOf(sent) },
          { orderingKey: keyOf(sent) },
        )
    }
    const untilWorking = (worker: string) =>
      until(`${worker} to handle a message`, async () => {
        await send(2)
        expect(
          (await pool.query('select from effects where worker = $1', [worker])).rowCount,
        ).toBeGreaterThan(0)
      })

    const old = await start('old', 'opened')
    await sender.start()
    await send(60)
    await sender.send(opened, { n: 'invalid' }, { orderingKey: keyOf(0) })
    await untilWorking('old')
    const killed = await start('killed', 'opened,closed')
    old.terminate()
    expect(await old.ended).toBe(0)
    await send(60)
    await untilWorking('killed')
    await killed.kill()
    await send(120)
    await Promise.all([
      start('cut off', 'opened,closed', proxy.through(url)),
      start('healthy', 'opened,closed'),
    ])
    await untilWorking('cut off')
    proxy.refuse()
    proxy.cut()
    await send(20)
    await until('the worker that is cut off to give up its leases', async () => {
      const { rows } = await pool.query("select text from warnings where worker = 'cut off'")
      expect(rows).toContainEqual({ text: expect.stringContaining('running handlers are aborted') })
    })
    proxy.accept()

    await until('the invalid message to be the only dead letter', async () => {
      const { records } = await inbox.query({ states: ['parked'] })
      expect(records.map(({ message }) => Buffer.from(message.body).toString())).toEqual(['{"n":"invalid"}'])
      expect(records[0]?.failures.at(-1)?.text).toContain('at n')
    })
    // It blocks its key until an operator decides.
    await inbox.purge({ states: ['parked'] })
    await until('all other messages to succeed', async () => {
      expect((await inbox.query({ states: ['succeeded'], limit: 1000 })).records.length).toBe(sent)
    })
    const { rows } = await pool.query<{ key: string; n: number; webhook: string }>(
      'select * from effects order by at',
    )
    const all = Array.from({ length: sent }, (_, n) => n)
    expect(
      new Set(rows.filter(({ n, webhook }) => webhook === JSON.stringify(webhookOf(n))).map(({ n }) => n)),
    ).toEqual(new Set(all))
    expect(new Map(rows.map(({ key, n }) => [key, n]))).toEqual(new Map(all.map((n) => [keyOf(n), n])))
  }, 300_000)
})
