import { expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { openInstallation } from '../../../support/operations/installation.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'
import { until } from '../../../support/services/eventually.ts'

const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })

await describeWithServices('default buses', ['rabbitmq'], ({ rabbitmq }) => {
  it('keep events through a broker outage without using attempts, and deliver them in order', async () => {
    await using vhost = await rabbitmq.createVhost()
    const { hostname, port } = new URL(vhost.url)
    await using proxy = await startTcpProxy({ host: hostname, port: Number(port || 5672) })
    await using installation = await openInstallation()
    const transport = () => amqpTransport({ url: proxy.through(vhost.url), logger: silentLogger })
    const seen: number[] = []
    await installation.start({
      transport: transport(),
      handlers: [defineHandler({ contract: placed, handle: (step) => void seen.push(step) })],
    })
    const orders = await installation.start({
      service: 'orders',
      transport: transport(),
      handlers: [],
      publishes: [placed],
    })
    const publish = (step: number) => orders.publish(placed, step, { orderingKey: 'k' })
    await publish(1)
    await orders.drain()

    proxy.refuse()
    proxy.cut()
    const { id } = await publish(2)
    await publish(3)
    // A due time after the creation shows that the relay has tried the message and released it.
    await until(async () => {
      const record = await orders.storage.outbox.get(id)
      return record?.attempts === 0 && Number(record.dueAt) > Number(record.message.createdAt)
    })

    proxy.accept()
    await until(() => seen.length >= 3)
    expect(seen).toEqual([1, 2, 3])
  }, 90_000)
})
