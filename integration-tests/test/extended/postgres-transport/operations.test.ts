import { expect, it } from '@jest/globals'
import { defineHandler } from '@litebus/core'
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
    await orders.drain(timeoutMs)
    await services.orders()
    expect(services.warnings.join()).not.toContain('no reader')
    await services.orders({ transport: postgresTransport({ connection: url, unreadWarningMs: 0 }) })
    await until(async () =>
      (await cli('doctor --service orders')).out.includes(
        'litebus transport remove --service orders billing.from.orders',
      ),
    )

    expect((await cli('doctor --service orders')).out).not.toContain('--transport-database')
    expect(await cli(remove)).toMatchObject({ code: 2, err: expect.stringContaining('nothing was changed') })
    expect(await cli(`${confirmed} --service orders`)).toMatchObject({
      code: 0,
      out: 'Removed billing.from.orders. Messages deleted: 2.',
      err: expect.stringContaining('no --reason'),
    })
    expect(JSON.parse((await cli('transport queues --json')).out)).toMatchObject({
      queues: [{ name: 'billing.commands', messages: 1, readers: 0 }],
    })
    const purge = 'transport purge billing.commands --confirm billing.commands --approver on-call'
    expect(await cli(`${purge} --reason=`)).toMatchObject({ code: 2 })
    await cli(`${purge} --reason restored`)
    expect((await cli('transport audit')).out).toMatch(
      /reason\n.*purge +billing.commands +1 +on-call +restored\n.*remove +billing.from.orders +2 .*none given$/u,
    )
  },
  timeoutMs,
)

it(
  'prints a command that removes a queue in another database and schema',
  async () => {
    await using shared = await (await postgres()).createDatabase()
    await using services = await openServices()
    const elsewhere = () => ({
      transport: postgresTransport({ connection: shared.url, schema: 'queues', unreadWarningMs: 0 }),
    })
    await (await services.billing(elsewhere())).stop()
    const orders = await services.orders(elsewhere())
    await orders.publish(placed, 1)
    await orders.drain(timeoutMs)
    await services.orders(elsewhere())
    const printed = async () =>
      /litebus (transport remove .*)/u.exec((await services.cli('doctor --service orders')).out)?.[1] ?? ''
    await until(async () => (await printed()) !== '')
    const line = await printed()
    expect(line).not.toContain('@')
    expect(await services.cli(`${line} --confirm billing.from.orders`)).toMatchObject({
      code: 0,
      out: 'Removed billing.from.orders. Messages deleted: 1.',
    })
  },
  timeoutMs,
)

it(
  'reports no loss for a removed subscription, even the last one, but does for a dropped schema',
  async () => {
    await using services = await openServices()
    const { cli, handled, warnings, pool } = services
    const remove = async (queue: string) => {
      expect(await cli(`transport remove ${queue} --confirm ${queue}`)).toMatchObject({ code: 0 })
    }
    const handlers = [defineHandler({ contract: placed, handle: () => undefined })]
    await (await services.billing({ service: 'mail', handlers })).stop()
    const billing = await services.billing()
    // A publisher inspects its stream when it starts.
    await (await services.orders()).stop()
    await remove('mail.from.orders')
    const orders = await services.orders()
    const alarm = /has lost the stream|reach none/u
    expect(warnings.join()).not.toMatch(alarm)
    await orders.publish(placed, 1)
    await until(() => handled.length === 1)

    await billing.stop()
    await remove('billing.from.orders')
    await orders.publish(placed, 2)
    await until(async () => (await orders.drain()).unpublished === 0, { timeoutMs, intervalMs: 500 })
    const returned = await services.billing()
    await orders.publish(placed, 3)
    await until(() => handled.length === 2)
    expect(handled).toEqual([1, 3])
    await orders.stop()
    await (await services.orders()).stop()
    expect(warnings.join()).not.toMatch(alarm)

    await returned.stop()
    await pool.query('drop schema "litebus-transport" cascade')
    await (await services.orders()).stop()
    expect(warnings.join()).toMatch(alarm)
    await services.billing()
    warnings.length = 0
    await services.orders()
    expect(warnings.join()).not.toMatch(/Its events wait|have not returned/u)
  },
  timeoutMs,
)

it(
  'purges the messages of one queue, and keeps its subscription and dead letters',
  async () => {
    await using services = await openServices()
    const { cli, handled } = services
    const billing = await services.billing({ ingress: { authorizeDelivery: () => false } })
    const orders = await services.orders()
    await orders.publish(placed, 1, { orderingKey: 'k' })
    await until(async () => (await cli('transport queues --json')).out.includes('"deadLetters":1'))
    const purge = 'transport purge billing.from.orders'
    const confirmed = `${purge} --confirm billing.from.orders`
    expect(await cli(confirmed)).toMatchObject({ code: 2, err: expect.stringContaining('stop its service') })
    await billing.stop()
    for (const n of [2, 3]) await orders.publish(placed, n, { orderingKey: 'k' })
    await orders.send(charge, 4)
    await orders.drain(timeoutMs)
    expect(await cli(purge)).toMatchObject({ code: 2, err: expect.stringContaining('nothing was changed') })
    expect(await cli(confirmed)).toMatchObject({
      code: 0,
      out: 'Purged billing.from.orders. Messages deleted: 2.',
    })
    expect((await cli('transport queues --json')).out).toContain('"deadLetters":1')

    await orders.publish(placed, 5, { orderingKey: 'k' })
    await orders.drain(timeoutMs)
    await (await services.billing()).drain(timeoutMs)
    expect(handled.toSorted()).toEqual([4, 5])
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
      `dead-letters redrive ${place} --all --application app --approver ops --reason fixed --confirm 3 --no-stages`,
    )
    expect(code === 0 ? '' : err).toBe('')
    await until(() => handled.length === 3)
    expect(handled).toEqual([1, 2, 3])
    expect((await cli('transport queues --json')).out).not.toMatch(/"deadLetters":[^0]/u)
  },
  timeoutMs,
)

it(
  'reports a dead letter of the transport, with a command that lists it',
  async () => {
    await using services = await openServices()
    const billing = await services.billing({ maxMessageBytes: 40_000 })
    const orders = await services.orders()
    const { id } = await orders.publish(placed, 'x'.repeat(50_000) as never, { orderingKey: 'k' })
    await orders.publish(placed, 1, { orderingKey: 'k' })
    await until(() => services.handled.length === 1)
    await billing.stop()
    await services.billing()
    const printed = async () =>
      /never reached the inbox: 1.*\n.*litebus (.*)/u.exec(
        (await services.cli('doctor --service billing')).out,
      )?.[1] ?? ''
    await until(async () => (await printed()) !== '')
    expect(await services.cli(await printed())).toMatchObject({ code: 0, out: expect.stringContaining(id) })
  },
  timeoutMs,
)
