import { expect, it } from '@jest/globals'
import { postgresTransport } from '@litebus/transport-postgres'
import { orderAndBill, orders as orderCount } from '../../../support/processes/order-and-bill.ts'
import { postgres, until } from '../../../support/services/index.ts'
import { charge, openServices, placed } from '../../../support/transports/postgres-services.ts'

const timeoutMs = 180_000

it(
  'runs the example with a database and nothing else',
  async () => {
    expect(await orderAndBill(await postgres(), {})).toBe(orderCount)
  },
  timeoutMs,
)

it('names the package to a service that has commands for another one, but no transport', async () => {
  await using services = await openServices()
  const orders = await services.start({ service: 'orders', sends: [charge] })
  expect(await orders.send(charge, 1)).toMatchObject({ outcome: 'sent' })
  const advice = /commands for billing stay in its own inbox: charge.*@litebus\/transport-postgres/su
  expect(services.warnings.filter((line) => advice.test(line))).toHaveLength(1)
  await until(async () => advice.test((await services.cli('doctor --service orders')).out))
})

it(
  'reports the queue of a retired subscriber, and removes it and no other',
  async () => {
    await using services = await openServices()
    const { cli, url } = services
    expect(await cli('transport queues')).toMatchObject({
      code: 2,
      err: expect.stringContaining('found none'),
    })
    const billing = await services.billing()
    const remove = 'transport remove billing.from.orders'
    const confirmed = `${remove} --confirm billing.from.orders`
    expect(await cli(confirmed)).toMatchObject({ code: 2, err: expect.stringContaining('stop its service') })
    await billing.stop()

    const orders = await services.orders()
    for (const n of [1, 2]) await orders.publish(placed, n, { orderingKey: 'k' })
    await orders.send(charge, 3)
    await orders.drain()
    await services.orders()
    expect(services.warnings.join()).not.toContain('no reader')
    await services.orders({ transport: postgresTransport({ connection: url, unreadWarningMs: 0 }) })
    await until(async () =>
      (await cli('doctor --service orders')).out.includes(
        'litebus transport remove --service orders billing.from.orders',
      ),
    )

    expect(await cli(remove)).toMatchObject({ code: 2, err: expect.stringContaining('nothing was changed') })
    expect(await cli(`${confirmed} --service orders`)).toMatchObject({
      code: 0,
      out: 'Removed billing.from.orders. Messages deleted: 2.',
    })
    expect(JSON.parse((await cli('transport queues --json')).out)).toMatchObject({
      queues: [{ name: 'billing.commands', messages: 1, readers: 0 }],
    })
  },
  timeoutMs,
)

it(
  'redrives what an ingress has discarded',
  async () => {
    await using services = await openServices()
    const { cli, url, handled } = services
    let isAllowed = false
    await services.billing({ ingress: { authorizeDelivery: () => isAllowed } })
    const orders = await services.orders()
    for (const n of [1, 2, 3]) await orders.publish(placed, n, { orderingKey: 'k' })
    await until(async () => (await cli('transport queues --json')).out.includes('"deadLetters":3'))
    isAllowed = true
    const place = `--service billing --transport-database ${url} --queue billing.from.orders.dead`
    const { code, err } = await cli(
      `dead-letters redrive ${place} --application app --approver ops --reason fixed --confirm 3 --no-stages`,
    )
    expect(code === 0 ? '' : err).toBe('')
    await until(() => handled.length === 3)
    expect(handled).toEqual([1, 2, 3])
    expect((await cli('transport queues --json')).out).not.toMatch(/"deadLetters":[^0]/u)
  },
  timeoutMs,
)
