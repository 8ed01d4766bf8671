import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { PrometheusExporter } from '@opentelemetry/exporter-prometheus'
import { MeterProvider } from '@opentelemetry/sdk-metrics'
import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, defineJob, reject, silentLogger } from '@litebus/core'
import { transportInstruments } from '@litebus/core/adapter'
import { createInbox, createInboxProcessor } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { openTelemetry } from '@litebus/opentelemetry'
import { createOutbox, createOutboxProcessor } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { postgresTransportDefaults } from '@litebus/transport-postgres'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { freePort } from '../../../support/services/free-port.ts'
import { eventually } from '../../../support/services/index.ts'
import { createOwnedHome } from '../../../support/services/owned-home.ts'
import { runCommand } from '../../../support/services/run-command.ts'
import { charge, openServices } from '../../../support/transports/postgres-services.ts'

const folder = new URL('../../../../packages/opentelemetry/', import.meta.url)
const orderPlaced = defineContract<{ id: number }>({ name: 'order-placed', version: 1 })
const checkout = defineJob<number>({ name: 'checkout', version: 1 })

interface Dashboard {
  readonly templating: { readonly list: readonly { readonly name: string; readonly query: string }[] }
  readonly panels: readonly {
    readonly title: string
    readonly targets: readonly { readonly expr: string }[]
  }[]
}

/** A service that publishes to itself until it is disposed of. */
async function busyService(port: number) {
  const exporter = new PrometheusExporter({ host: '127.0.0.1', port })
  const meterProvider = new MeterProvider({ readers: [exporter] })
  const telemetry = openTelemetry({ meterProvider })
  const storage = memoryStorage()
  const transport = memoryTransport({ broker: memoryBroker({ queues: [{ name: 'billing' }] }) })
  const outbox = createOutbox({ store: storage.outbox, contracts: [orderPlaced], telemetry })
  const relay = createOutboxProcessor({
    store: storage.outbox,
    transport,
    telemetry,
    routing: { resolve: () => ({ destination: 'billing' }) },
  })
  const inbox = createInbox({ store: storage.inbox, contracts: [orderPlaced] })
  const ingress = createIngress({
    transport,
    source: 'billing',
    allowLossyDiscards: true,
    inbox,
    contracts: [orderPlaced],
    telemetry,
  })
  let handled = 0
  const handler = defineHandler({
    contract: orderPlaced,
    handle: () => (handled++ % 10 === 0 ? reject({ code: 'CLOSED' }) : undefined),
  })
  // Only the Kafka transport reports this gauge.
  telemetry.observe(transportInstruments.lag, () => 1)
  const worker = createInboxProcessor({
    store: storage.inbox,
    telemetry,
    logger: silentLogger,
    handlers: [handler],
  })
  const workflow = defineWorkflow({
    contract: checkout,
    async handle(_, { step, receive }) {
      await step('authorize', () => reject({ code: 'DECLINED' })).catch(() => undefined)
      await receive('order', orderPlaced, { timeoutMs: 1 })
    },
  })
  const bus = createBus({
    storage: memoryStorage(),
    handlers: [handler, workflow],
    telemetry,
    logger: silentLogger,
  })
  await bus.start()
  await ingress.start()
  relay.start()
  worker.start()
  const orders = setInterval(() => {
    void outbox.enqueue(orderPlaced, { id: 1 })
    void bus.send(checkout, 1)
  }, 20)
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(orders)
      await Promise.all([bus.stop(), relay.stop(), worker.stop(), ingress.stop()])
      await transport.close()
      await meterProvider.shutdown()
    },
  }
}

/** A service that has had no message yet, and has only a relay or only a consumer. */
async function idleService(port: number, part: 'relay' | 'consumer') {
  const meterProvider = new MeterProvider({ readers: [new PrometheusExporter({ host: '127.0.0.1', port })] })
  const transport = memoryTransport({
    broker: memoryBroker({ queues: [{ name: 'mail' }, { name: 'mail.dead' }] }),
  })
  const common = { transport, telemetry: openTelemetry({ meterProvider }) }
  const running =
    part === 'relay'
      ? createOutboxProcessor({
          ...common,
          store: memoryStorage().outbox,
          routing: { resolve: () => ({ destination: 'mail' }) },
        })
      : createConsumer({
          ...common,
          source: 'mail',
          retry: { deadLetterDestination: 'mail.dead' },
          handlers: [defineHandler({ contract: orderPlaced, handle: () => undefined })],
        })
  await running.start()
  return {
    async [Symbol.asyncDispose]() {
      await running.stop()
      await transport.close()
      await meterProvider.shutdown()
    },
  }
}

/** Starts Prometheus with the shipped alerts, less their waiting times. */
async function startPrometheus(
  home: Awaited<ReturnType<typeof createOwnedHome>>,
  server: string,
  port: number,
  ports: Readonly<Record<string, number>>,
) {
  const config = join(home.path, 'prometheus.yml')
  const jobs = Object.entries(ports).map(
    ([job, target]) => `
  - job_name: ${job}
    scrape_interval: 1s
    scrape_timeout: 1s
    static_configs: [{ targets: ['127.0.0.1:${String(target)}'] }]`,
  )
  const rules = await readFile(new URL('prometheus/alerts.yml', folder), 'utf8')
  await writeFile(join(home.path, 'alerts.yml'), rules.replaceAll(/for: \d+m/gu, 'for: 0s'))
  await writeFile(
    config,
    `global: { evaluation_interval: 1s }\nrule_files: [alerts.yml]\nscrape_configs:${jobs.join('')}\n`,
  )
  await home.spawn({
    name: 'prometheus',
    command: server,
    args: [
      `--config.file=${config}`,
      `--storage.tsdb.path=${join(home.path, 'data')}`,
      `--web.listen-address=127.0.0.1:${String(port)}`,
    ],
    stopSignal: 'SIGTERM',
  })
}

await describeWithServices('Prometheus', ['prometheus', 'postgres'], ({ prometheus }) => {
  it('fires each alert on the series of its fault, and none on a healthy run', async () => {
    const cwd = fileURLToPath(new URL('prometheus/', folder))
    const answer = await runCommand(prometheus.promtool, ['test', 'rules', 'alerts.test.yml'], { cwd })
    expect(answer).toContain('SUCCESS')
  })

  it('fires an alert for a lost queue', async () => {
    await using services = await openServices()
    await (await services.billing()).stop()
    const orders = await services.orders()
    await orders.send(charge, 1)
    await orders.drain()
    await orders.stop()
    await services.pool.query(`drop schema "${postgresTransportDefaults.schema}" cascade`)
    const [billing, port] = [await freePort(), await freePort()]
    const meterProvider = new MeterProvider({
      readers: [new PrometheusExporter({ host: '127.0.0.1', port: billing })],
    })
    services.defer(() => meterProvider.shutdown())
    await services.billing({ telemetry: openTelemetry({ meterProvider }) })
    await using home = await createOwnedHome('litebus-prometheus-')
    await startPrometheus(home, prometheus.server, port, { billing })
    const labels = { alertname: 'LiteBusQueueProblems', job: 'billing', severity: 'ticket' }
    await eventually(
      async () => {
        const answer = await fetch(`http://127.0.0.1:${String(port)}/api/v1/alerts`)
        expect(await answer.json()).toMatchObject({
          data: {
            alerts: expect.arrayContaining([
              expect.objectContaining({ state: 'firing', labels: expect.objectContaining(labels) }),
            ]),
          },
        })
      },
      { expectation: 'the alert', timeoutMs: 120_000, intervalMs: 250 },
    )
  }, 180_000)

  it('has data of a running service for every query of the dashboard', async () => {
    const dashboard = JSON.parse(await readFile(new URL('grafana/litebus.json', folder), 'utf8')) as Dashboard
    const ports = { billing: await freePort(), consumer: await freePort(), relay: await freePort() }
    const port = await freePort()
    await using service = await busyService(ports.billing)
    await using consumer = await idleService(ports.consumer, 'consumer')
    await using relay = await idleService(ports.relay, 'relay')
    expect([service, consumer, relay]).not.toContain(undefined)
    await using home = await createOwnedHome('litebus-prometheus-')
    await startPrometheus(home, prometheus.server, port, ports)
    const queries = dashboard.panels.flatMap(({ title, targets }) => targets.map(({ expr }) => [title, expr]))
    expect(queries.length).toBeGreaterThan(12)
    await eventually(
      async () => {
        const empty = await Promise.all(
          queries.map(async ([title = '', expr = '']) => {
            const query = expr.replaceAll('$job', '.*').replaceAll('$__rate_interval', '1m')
            const url = `http://127.0.0.1:${String(port)}/api/v1/query?${new URLSearchParams({ query }).toString()}`
            const answer = (await (await fetch(url)).json()) as {
              readonly error?: string
              readonly data?: { readonly result: readonly unknown[] }
            }
            return (answer.data?.result.length ?? 0) > 0 ? undefined : `${title}: ${answer.error ?? expr}`
          }),
        )
        expect(empty.filter((line) => line !== undefined)).toEqual([])
      },
      { expectation: 'data for every query', timeoutMs: 60_000, intervalMs: 250 },
    )
    const { query = '' } = dashboard.templating.list.find(({ name }) => name === 'job') ?? {}
    const match = new URLSearchParams({ 'match[]': /^label_values\((.+), job\)$/.exec(query)?.[1] ?? '' })
    await eventually(
      async () => {
        const answer = await fetch(
          `http://127.0.0.1:${String(port)}/api/v1/label/job/values?${match.toString()}`,
        )
        expect(await answer.json()).toMatchObject({ data: Object.keys(ports) })
      },
      { expectation: 'every service in the list of jobs' },
    )
  }, 180_000)
})
