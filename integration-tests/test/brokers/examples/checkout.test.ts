import { expect, test } from '@jest/globals'
import { newStream, startService } from '../../../support/processes/service-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/eventually.ts'

const post = async (url: string, body: object) =>
  (
    await fetch(url, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    })
  ).status

await describeWithServices('the checkout example', ['postgres', 'rabbitmq'], ({ postgres, rabbitmq }) => {
  test('accepts an early payment, ignores its repeat, and refunds a second one', async () => {
    await using database = await postgres.createDatabase()
    await using vhost = await rabbitmq.createVhost()
    const env = { DATABASE_URL: database.url, AMQP_URL: vhost.url, STREAM: newStream() }
    await using checkout = await startService('checkout', env)
    await using orders = await startService('orders', env)
    expect(await post(`${checkout.url}/payments`, {})).toBe(400)
    for (const paymentId of ['a', 'a', 'b'])
      await post(`${checkout.url}/payments`, { orderId: '7', paymentId })
    await post(`${orders.url}/orders`, { orderId: '7' })
    await eventually(
      async () => {
        const state: unknown = await (await fetch(`${checkout.url}/checkouts/7`)).json()
        expect(state).toEqual({ stage: 'paid', payments: [{ id: 'a' }, { id: 'b', refund: 'succeeded' }] })
      },
      { expectation: 'the refund' },
    )
    expect(await checkout.terminate()).toBe(0)
  }, 120_000)
})
