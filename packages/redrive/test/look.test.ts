import { describe, expect, it } from '@jest/globals'
import { systemClock, type Transport } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace, createRedrive, memoryAudit } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

describe('the list of dead letters', () => {
  it('groups those of a store and of a broker by cause, and leaves each where it is', async () => {
    const { park, parkRows, redrive, ready } = bench()
    await park(3)
    await park(2, { 'msg.failure-code': 'NO_SUCH_ORDER' })
    await parkRows(4, 'SMTP_550')
    const { groups, cutOff, notes } = await redrive().groups()
    expect(groups.map(({ place, origin, failure, count }) => [place, origin, failure.code, count])).toEqual([
      ['inbox', 'inbox', 'SMTP_550', 4],
      [source, 'orders', 'WAREHOUSE_CLOSED', 3],
      [source, 'orders', 'NO_SUCH_ORDER', 2],
    ])
    expect(groups[1]).toMatchObject({ contract: 'order-placed', attempts: 3, redrives: 0 })
    expect([cutOff, ready(source)]).toEqual([[], 5])
    expect(notes).toEqual([expect.stringContaining('reading counts as a delivery')])
  })

  it('filters by each field, and reports places that were not read to the end', async () => {
    const { park, redrive } = bench()
    const [id = ''] = await park(3)
    await park(1, { 'tenant-id': 't1' })
    const tool = redrive()
    expect(await tool.list({ messageIds: [id] })).toHaveLength(1)
    expect(await tool.list({ tenants: ['t1'] })).toHaveLength(1)
    expect(await tool.list({ contracts: ['other'] })).toEqual([])
    expect(await tool.list({ places: [source], before: new Date('2026-01-01') })).toEqual([])
    expect(await tool.list({ places: [source], from: new Date('2026-01-01') })).toHaveLength(4)
    expect((await tool.groups({ limit: 2 })).cutOff).toEqual([source])
    await expect(tool.groups({ places: ['nowhere'] })).rejects.toThrow(
      /expected places of inbox, orders.dead/,
    )
  })

  it.each([
    [{ 'x-first-death-queue': 'mail', 'x-first-death-reason': 'rejected' }, 'mail', 'REJECTED'],
    [
      {
        'kafka_dlt-original-topic': 'payments',
        'kafka_dlt-exception-fqcn': 'org.shop.PaymentDeclinedException',
      },
      'payments',
      'PAYMENT_DECLINED_EXCEPTION',
    ],
    [
      {
        'MT-Fault-InputAddress': 'rabbitmq://localhost/invoices?durable=true',
        'MT-Fault-ExceptionType': 'Shop.Invoices.TaxException',
      },
      'invoices',
      'TAX_EXCEPTION',
    ],
    [{ 'x-original-exchange': '', 'x-original-routingKey': 'mail' }, 'mail', 'UNKNOWN'],
    [{ 'x-original-exchange': 'shop', 'x-original-routingKey': 'mail' }, '', 'UNKNOWN'],
    [{ DeadLetterReason: 'MaxDeliveryCountExceeded' }, '', 'MAX_DELIVERY_COUNT_EXCEEDED'],
  ])('reads the headers of other programs: %j', async (headers, origin, code) => {
    const { transport, redrive } = bench()
    await transport.publisher.publish([
      { destination: source, messageId: 'a', body: Buffer.from('<xml/>'), headers: headers },
    ])
    expect(await redrive().list()).toEqual([
      expect.objectContaining({ origin, failure: { category: 'UNKNOWN', code }, messageId: 'a', bytes: 6 }),
    ])
  })

  it('refuses to read a queue whose broker drops messages after too many deliveries', async () => {
    const { transport } = bench()
    const limited = {
      ...transport,
      capabilitiesOf: (name: string) => ({ ...transport.capabilitiesOf(name), deliveryLimit: 5 }),
    }
    const tool = createRedrive({
      places: [brokerPlace({ transport: limited, source })],
      audit: memoryAudit(),
    })
    expect((await tool.groups()).notes).toEqual([expect.stringContaining('found a delivery limit of 5')])
    await expect(tool.plan()).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
  })
})

it('finds matching rows behind any number of others', async () => {
  const { parkRows, redrive } = bench()
  await parkRows(5, 'COMMON')
  const messageIds = await parkRows(1, 'RARE')
  const tool = redrive()
  const few = { places: ['inbox'], limit: 2 }
  const { groups, cutOff } = await tool.groups({ ...few, messageIds })
  expect([groups.map(({ failure }) => failure.code), cutOff]).toEqual([['RARE'], []])
  const plan = await tool.plan({ ...few, groups: groups.map(({ groupId }) => groupId) })
  expect((await tool.execute(plan, { approval: approval(), watchMs: 0 })).groups).toMatchObject([
    { moved: 1 },
  ])
})

it('gives a dead letter without an id the same name on every delivery', async () => {
  // Both stand for one letter, so they need the same timestamp.
  const { transport, redrive } = bench({ ...systemClock, now: () => 0 })
  const letter = { destination: source, messageId: '', body: Buffer.from('x') }
  await transport.publisher.publish(
    ['1', '2'].map((count) => ({ ...letter, headers: { 'x-delivery-count': count } })),
  )
  expect(new Set((await redrive().list()).map(({ messageId }) => messageId)).size).toBe(1)
})

it('holds no more bodies than fit, and reports how many do', async () => {
  const { park, transport, ready } = bench()
  await park(30)
  const place = brokerPlace({ transport, source, quietMs: 20, maxHeldBytes: 500, maxSpilledBytes: 0 })
  await expect(place.open(1000)).rejects.toThrow(
    /at most 500 bytes of dead letters, found more.* with a limit of \d+$/,
  )
  expect(ready(source)).toBe(30)
})

it('does not mistake a slow broker for an empty queue', async () => {
  const { park, transport } = bench()
  await park(3)
  const slow: Transport = {
    ...transport,
    consumer: {
      subscribe: (request, onDelivery) =>
        transport.consumer.subscribe(request, (delivery) => {
          setTimeout(onDelivery, 150, delivery)
        }),
    },
  }
  const place = brokerPlace({ transport: slow, source, quietMs: 50 })
  const open = await place.open(10)
  expect(open.letters).toHaveLength(3)
  await open.close()
})

it('does not mistake the gap between two links for the end of the queue', async () => {
  const { park, transport } = bench()
  await park(1)
  // Longer than the idle timeout that ends a read.
  let looksLeft = 6
  const subscribe: Transport['consumer']['subscribe'] = async (request, onDelivery) => {
    const subscription = await transport.consumer.subscribe(request, onDelivery)
    const get = (): string => {
      looksLeft -= 1
      if (looksLeft === 0) void park(2)
      return looksLeft >= 0 ? 'recovering' : 'consuming'
    }
    return Object.create(subscription, { state: { get } }) as typeof subscription
  }
  const place = brokerPlace({ transport: { ...transport, consumer: { subscribe } }, source, quietMs: 20 })
  const open = await place.open(10)
  expect(open.letters).toHaveLength(3)
  await open.close()
})

it('browses without receiving if the broker supports it, and receives only for a redrive', async () => {
  const { park, transport, redrive, ready } = bench()
  await park(3)
  let subscriptions = 0
  const browsable: Transport = {
    ...transport,
    // The broker parks messages over the delivery limit, and browsing does not count towards it.
    capabilitiesOf: (name) => ({
      ...transport.capabilitiesOf(name),
      deliveryLimit: 9,
      parksBeyondLimit: true,
    }),
    consumer: {
      subscribe: (request, onDelivery) => {
        subscriptions += 1
        return transport.consumer.subscribe(request, onDelivery)
      },
    },
    browser: {
      async browse(name, limit) {
        const seen: Delivery[] = []
        const subscription = await transport.consumer.subscribe(
          { source: name, maxInFlight: limit },
          (delivery) => seen.push(delivery),
        )
        await new Promise((resolve) => setTimeout(resolve, 20))
        await subscription.stop({ budgetMs: 0 })
        return seen
      },
    },
  }
  const places = [brokerPlace({ transport: browsable, source, principal: 'operator', quietMs: 20 })]
  const tool = redrive({ places })
  const { groups, notes } = await tool.groups()
  const plan = await tool.plan()
  expect([groups[0]?.count, notes, plan.count, subscriptions]).toEqual([3, [], 3, 0])
  expect(plan.notes).toEqual([expect.stringContaining('after 9 deliveries the broker moves it')])
  await tool.execute(plan, { approval: approval(), watchMs: 0, ratePerSecond: 1e6 })
  expect([ready(source), ready('orders'), subscriptions]).toEqual([0, 3, 1])
})

it('ignores an origin that the audit cannot store, so that the other dead letters still move', async () => {
  const { park, redrive } = bench()
  await park(1, { 'msg.origin-destination': 'or\0ders' })
  await park(1)
  expect(await redrive().plan()).toMatchObject({
    count: 1,
    refused: [{ reason: expect.stringContaining('name a target') as unknown }],
  })
})
