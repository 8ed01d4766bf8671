import { expect, it } from '@jest/globals'
import { amqpTransport } from '@litebus/transport-amqp'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { until } from '../../../support/services/index.ts'
import { charge, openServices, placed } from '../../../support/transports/postgres-services.ts'

await describeWithServices(
  'the steps from PostgreSQL to a broker',
  ['postgres', 'rabbitmq'],
  ({ rabbitmq }) => {
    it('deliver what waits in the old queues and on the broker once and in order, without an alarm', async () => {
      await using vhost = await rabbitmq.createVhost()
      await using project = await createExampleProject()
      await using services = await openServices()
      const { cli, handled } = services
      const onBroker = () => ({ transport: amqpTransport({ url: vhost.url }) })
      await (await services.billing()).stop()
      let orders = await services.orders()
      const sent: number[] = []
      const sendSome = async (): Promise<void> => {
        for (let count = 0; count < 10; count += 1) {
          const n = sent.push(sent.length + 1)
          await orders.publish(placed, n, { orderingKey: 'k' })
          await orders.send(charge, -n, { orderingKey: 'k' })
        }
      }
      await sendSome()
      await orders.drain()

      const code =
        /## Move to a broker.*?```ts\n(.*?)```/su.exec(readPage('docs/brokers/postgresql.md'))?.[1] ?? ''
      await project.add({ name: 'subscribe', code })
      await project.run('subscribe', { AMQP_URL: vhost.url, SHARED_DATABASE_URL: services.url })

      await sendSome()
      await orders.stop()
      orders = await services.orders(onBroker())
      await sendSome()

      const billing = await services.billing()
      await until(async () => !/"messages":[^0]/u.test((await cli('transport queues --json')).out))
      await billing.stop()
      await services.billing(onBroker())
      await services.pool.query('drop schema "litebus-transport" cascade')

      await until(() => handled.length >= 2 * sent.length)
      expect(handled.filter((n) => n > 0)).toEqual(sent)
      expect(handled.filter((n) => n < 0).map((n) => -n)).toEqual(sent)
      expect(services.warnings.join()).not.toMatch(/has lost|was missing/u)
    }, 180_000)
  },
)
