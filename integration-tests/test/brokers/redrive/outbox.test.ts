import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger as logger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { amqpTransport } from '@litebus/transport-amqp'
import { openConsole, urlIn } from '../../../../packages/console/test/arrange.ts'
import { openBilling } from '../../../support/operations/installation.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/eventually.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const invoiced = defineContract<string>({ name: 'invoiced', version: 1, stream: 'invoices' })

await describeWithServices('dead letters of the outbox', ['rabbitmq'], ({ rabbitmq }) => {
  it('are redriven to RabbitMQ from the console, in the order of their key, or else expire', async () => {
    await using vhost = await rabbitmq.createVhost()
    await using billing = await openBilling(databaseKind)
    const received: string[] = []
    await using mailer = createBus({
      service: 'mailer',
      storage: memoryStorage(),
      transport: amqpTransport({ url: vhost.url, logger }),
      handlers: [defineHandler({ contract: invoiced, handle: (text) => void received.push(text.trim()) })],
      logger,
    })
    await mailer.start()
    const start = (more = {}) =>
      billing.start({ transport: amqpTransport({ url: vhost.url, logger }), publishes: [invoiced], ...more })
    const sender = createBus({
      service: 'billing',
      storage: billing.open(),
      transport: amqpTransport({ url: vhost.url, logger }),
      publishes: [invoiced],
      sendOnly: true,
      logger,
    })
    billing.scope.use(sender)
    await sender.publish(invoiced, 'first'.padEnd(5000), { orderingKey: 'k', correlationId: 'wanted' })
    await sender.publish(invoiced, 'second', { orderingKey: 'k', correlationId: 'wanted' })
    await sender.publish(invoiced, 'unwanted'.padEnd(5000))

    await using pages = openConsole({ storage: billing.storage })
    const list = '?page=messages&axis=outbox&state=parked'
    const strict = await start({
      transport: amqpTransport({ url: vhost.url, logger, maxMessageBytes: 2000 }),
    })
    await pages.shows(list, '2 rows')
    await strict.stop()

    const bus = await start({
      relay: { retention: { retentionMs: 0, dedupRetentionMs: 0, deadLetterMs: 0 } },
    })
    const plan = urlIn(await pages.html(`${list}&correlation-id=wanted`), /href="([^"]+)"[^>]*>Redrive all/u)
    const { headers } = await pages.post(await pages.action(plan), {
      reason: 'the limit was raised',
      count: '1',
    })
    await pages.shows(String(headers.get('location')), 'Finished: 1 of 1')
    await until(() => received.length === 2)
    await bus.drain()
    expect([received, (await billing.storage.outbox.statusCounts()).parked]).toEqual([['first', 'second'], 0])
  })
})
