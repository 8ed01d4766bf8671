import { describe, expect, it } from '@jest/globals'
import { idOfDelivery, type MessageStore, type Transport } from '@litebus/core'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace, type Redrive, type RedriveReport } from '../src/index.ts'
import { approval, bench, credentials, source } from './arrange.ts'

useVirtualTime()

const fast = { approval: approval(), watchMs: 50, ratePerSecond: 1e6 }

/** Handles the pending messages of a store, with success or failure. */
async function handle(inbox: MessageStore, succeeds: (id: string) => boolean): Promise<void> {
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1000, leaseMs: 60_000, maxAttempts: 9 })
  await inbox.settle(
    envelopes.map(({ lease }) =>
      succeeds(lease.id)
        ? { kind: 'succeeded', lease }
        : { kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'AGAIN' },
    ),
  )
}

/** Consumes messages from a queue and returns them. */
async function received(transport: Transport, queue: string): Promise<readonly unknown[]> {
  const seen: unknown[] = []
  const subscription = await transport.consumer.subscribe({ source: queue, maxInFlight: 100 }, (delivery) => {
    seen.push(delivery.message)
    void delivery.accept()
  })
  await new Promise((resolve) => setTimeout(resolve, 20))
  await subscription.stop({ budgetMs: 100 })
  return seen
}

/** Parks every message that comes to the queue of orders. */
function failEverything(transport: Transport) {
  return transport.consumer.subscribe({ source: 'orders', maxInFlight: 1 }, (delivery) => {
    const { headers, body, messageId = '' } = delivery.message
    const copy = { ...headers, 'msg.last-failure-at': new Date().toISOString() } as Record<string, string>
    void transport.publisher
      .publish([{ destination: source, messageId, body, headers: copy }])
      .then(() => delivery.accept())
  })
}

describe('a redrive', () => {
  it('publishes to the origin of each message, with attempts reset and without failure headers', async () => {
    const { park, redrive, ready, transport, audit } = bench()
    const [id] = await park(1)
    const tool = redrive()
    const plan = await tool.plan({ places: [source] })
    expect(plan).toMatchObject({ count: 1, groups: [{ targets: ['orders'], count: 1 }], refusedCount: 0 })
    expect([ready(source), ready('orders'), audit.records]).toEqual([1, 0, []])
    const report = await tool.execute(plan, fast)
    expect(report.groups).toEqual([
      expect.objectContaining({ chosen: 1, moved: 1, failedAgain: 0, kept: {} }),
    ])
    expect([ready(source), ready('orders')]).toEqual([0, 1])
    const [message] = await received(transport, 'orders')
    expect(message).toMatchObject({ messageId: id, body: Buffer.from(`{"id":"${String(id)}"}`) })
    const { headers } = message as { readonly headers: Readonly<Record<string, string>> }
    expect(headers).toMatchObject({
      own: 'header',
      'msg.redrive-id': plan.redriveId,
      'msg.first-failure-at': '2026-01-02T03:04:05.000Z',
    })
    expect(
      Object.keys(headers)
        .filter((name) => name.startsWith('msg.'))
        .sort(),
    ).toEqual(['msg.first-failure-at', 'msg.redrive-id'])
    expect(audit.records.map(({ step, approver, place, target }) => [step, approver, place, target])).toEqual(
      ['intended', 'published', 'settled'].map((step) => [step, 'on-call', source, 'orders']),
    )
  })

  it('continues a group that succeeds, and stops one whose first message fails again', async () => {
    const { inbox, parkRows, redrive } = bench()
    const mended = new Set(await parkRows(30, 'MENDED'))
    await parkRows(30, 'BROKEN')
    const working = { isRunning: true }
    const worker = (async () => {
      while (working.isRunning) {
        await handle(inbox, (id) => mended.has(id))
        await new Promise((resolve) => setTimeout(resolve, 5))
      }
    })()
    const tool = redrive()
    const { groups } = await tool.execute(await tool.plan(), { ...fast, watchMs: 10_000 })
    working.isRunning = false
    await worker
    const byChosen = groups.map(({ moved, completed, failedAgain, stoppedBecause }) => ({
      moved,
      completed,
      failedAgain,
      stoppedBecause,
    }))
    expect(byChosen).toContainEqual({ moved: 30, completed: 30, failedAgain: 0, stoppedBecause: undefined })
    expect(byChosen).toContainEqual({
      moved: 1,
      completed: 0,
      failedAgain: 1,
      stoppedBecause: expect.stringContaining('1 of 1 failed again') as unknown,
    })
    expect((await inbox.statusCounts()).parked).toBe(30)
  })

  it('stops if the redriven messages are not handled', async () => {
    const { parkRows, redrive, inbox } = bench()
    await parkRows(5, 'MENDED')
    const tool = redrive()
    const { groups } = await tool.execute(await tool.plan(), fast)
    expect(groups[0]?.stoppedBecause).toContain('were not handled within 50 ms')
    expect((await inbox.statusCounts()).parked).toBe(4)
  })

  it('keeps dead letters whose copies the broker rejects, and reports why', async () => {
    const { park, redrive, ready } = bench()
    await park(3, { 'msg.origin-destination': 'gone' })
    const tool = redrive()
    const { groups } = await tool.execute(await tool.plan(), fast)
    expect(groups).toEqual([
      expect.objectContaining({
        moved: 0,
        stoppedBecause: 'no dead letter of the first batch could be moved',
      }),
    ])
    expect(Object.values(groups[0]?.kept ?? {})).toEqual([1])
    expect(ready(source)).toBe(3)
  })

  it('does not plan dead letters that target their own place, have no target, or were redriven too often', async () => {
    const { park, redrive, transport } = bench()
    await park(1)
    await transport.publisher.publish([
      { destination: source, messageId: 'foreign', body: Buffer.from('x'), headers: {} },
    ])
    const tool = redrive()
    expect(
      (await tool.plan({ places: [source], target: source })).refused.map(({ reason }) => reason),
    ).toEqual(Array(2).fill('it would come back to orders.dead: name another target'))
    expect(await tool.plan({ places: [source] })).toMatchObject({
      count: 1,
      refused: [
        { letter: { messageId: 'foreign' }, reason: expect.stringContaining('name a target') as unknown },
      ],
    })
    expect(await tool.plan({ places: [source], target: 'elsewhere' })).toMatchObject({ count: 2 })
  })

  it('refuses a message that was redriven three times', async () => {
    const { park, redrive, transport } = bench()
    const [messageId = ''] = await park(1)
    const tool = redrive()
    for (let round = 1; round <= 3; round += 1) {
      await tool.execute(await tool.plan({ places: [source] }), fast)
      await received(transport, 'orders')
      const headers = { 'msg.origin-destination': 'orders', 'msg.last-failure-at': new Date().toISOString() }
      await transport.publisher.publish([{ destination: source, messageId, body: Buffer.from('x'), headers }])
    }
    const plan = await tool.plan({ places: [source] })
    expect([plan.count, plan.refused[0]?.reason]).toEqual([
      0,
      expect.stringContaining('redriven 3 times before'),
    ])
    expect(await tool.plan({ places: [source], maxRedrives: 4 })).toMatchObject({ count: 1 })
  })

  it('stops when its messages are dead-lettered again, without a store to query', async () => {
    const { park, redrive, transport, ready } = bench()
    await park(20)
    const failing = await failEverything(transport)
    const tool = redrive()
    const { groups } = await tool.execute(await tool.plan({ places: [source] }), { ...fast, watchMs: 5000 })
    await failing.stop({ budgetMs: 1000 })
    expect(groups[0]).toMatchObject({ moved: 1, failedAgain: 1 })
    expect(ready(source)).toBe(20)
  })
})

describe('the guard', () => {
  const cases: readonly (readonly [string, (tool: Bench) => Promise<unknown>, RegExp])[] = [
    [
      'no admin credential',
      ({ tool, plan }) => tool({ credentials: undefined as never }).execute(plan, fast),
      /expected an admin credential .* found none/,
    ],
    [
      'no approval',
      ({ tool, plan }) => tool().execute(plan, { ...fast, approval: undefined as never }),
      /expected an approval, found none/,
    ],
    [
      'an approval that has expired',
      ({ tool, plan }) => tool().execute(plan, { ...fast, approval: approval({ expiresAt: new Date(0) }) }),
      /one that has expired/,
    ],
    [
      'one for another place',
      ({ tool, plan }) => tool().execute(plan, { ...fast, approval: approval({ scope: ['inbox'] }) }),
      /expected an approval for orders.dead, found one for inbox/,
    ],
    [
      'one without a reason',
      ({ tool, plan }) => tool().purge(plan, { approval: approval({ reason: ' ' }) }),
      /an approval with reason/,
    ],
    [
      'the principal of the application',
      ({ tool, plan }) => tool({ credentials: { application: ['operator'] } }).execute(plan, fast),
      /who is the application/,
    ],
  ]
  interface Bench {
    readonly tool: (over?: object) => Redrive
    readonly plan: Awaited<ReturnType<Redrive['plan']>>
  }

  it.each(cases)('refuses %s, and changes nothing', async (_, act, message) => {
    const { park, redrive, ready, audit } = bench()
    await park(2)
    const plan = await redrive().plan({ places: [source] })
    await expect(act({ tool: redrive, plan })).rejects.toMatchObject({
      code: 'INVALID_OPERATION',
      message: expect.stringMatching(message) as unknown,
    })
    expect([ready(source), ready('orders'), audit.records]).toEqual([2, 0, []])
  })

  it('is checked for each batch: an approval that expires midway ends the redrive, which can be resumed', async () => {
    const { park, redrive, ready } = bench()
    await park(12)
    const tool = redrive()
    const plan = await tool.plan({ places: [source] })
    const expiring = approval()
    const onProgress = (): void => {
      expiring.expiresAt.setTime(0)
    }
    await expect(tool.execute(plan, { ...fast, approval: expiring, onProgress })).rejects.toThrow(
      /has expired/,
    )
    expect([ready(source), ready('orders')]).toEqual([11, 1])
    const rest = await tool.plan({ places: [source], redriveId: plan.redriveId })
    const report: RedriveReport = await tool.execute(rest, fast)
    expect([report.redriveId, ready(source), ready('orders')]).toEqual([plan.redriveId, 0, 12])
  })

  it('applies to purges too', async () => {
    const { park, parkRows, redrive, ready, inbox } = bench()
    await park(150)
    await parkRows(2, 'A')
    const tool = redrive()
    expect(await tool.purge(await tool.plan(), { approval: approval() })).toBe(152)
    expect([ready(source), (await inbox.statusCounts()).parked]).toEqual([0, 0])
  })
})

it('resumes after the confirmation without publishing again', async () => {
  const { park, redrive, ready, transport, audit } = bench()
  await park(1)
  // Killed before it could remove the dead letter.
  const dying: Transport = {
    ...transport,
    consumer: {
      subscribe: (request, onDelivery) =>
        transport.consumer.subscribe(request, (delivery) => {
          onDelivery({ ...delivery, accept: () => Promise.reject(new Error('killed')) })
        }),
    },
  }
  const place = (by: Transport) => [
    brokerPlace({ transport: by, source, principal: 'operator', quietMs: 20 }),
  ]
  const first = redrive({ places: place(dying), credentials })
  const plan = await first.plan()
  await expect(first.execute(plan, fast)).rejects.toThrow('killed')
  expect([ready(source), ready('orders'), audit.records.at(-1)?.step]).toEqual([1, 1, 'published'])
  const second = redrive({ places: place(transport) })
  await second.execute(await second.plan({ redriveId: plan.redriveId }), fast)
  expect([ready(source), ready('orders')]).toEqual([0, 1])
})

it('never deletes a letter that came back from the redrive that is resumed', async () => {
  const { redrive, ready, transport } = bench()
  const publish = (destination: string, headers: Readonly<Record<string, string>>) =>
    transport.publisher.publish([{ destination, messageId: 'foreign', body: Buffer.from('x'), headers }])
  await publish(source, {})
  const tool = redrive()
  const plan = await tool.plan({ places: [source], target: 'orders' })
  await tool.execute(plan, fast)
  await received(transport, 'orders')
  // It failed again, and its broker parked it without adding headers.
  await publish(source, { 'msg.redrive-id': plan.redriveId })
  const rest = await tool.plan({ places: [source], target: 'orders', redriveId: plan.redriveId })
  expect(rest).toMatchObject({
    count: 0,
    refused: [{ reason: 'it failed again after this redrive: start a new redrive for it' }],
  })
  expect(ready(source)).toBe(1)
})

it('moves and deletes no more than were planned, however many have come since', async () => {
  const { park, redrive, ready } = bench()
  await park(1)
  const tool = redrive()
  const plan = await tool.plan({ places: [source] })
  await park(5)
  expect(await tool.purge(plan, { approval: approval() })).toBe(1)
  expect(ready(source)).toBe(5)
})

it('stops once dead letters are no longer held, instead of publishing the rest', async () => {
  const { park, redrive, ready, transport } = bench()
  await park(30)
  const losing: Transport = {
    ...transport,
    consumer: {
      subscribe: (request, onDelivery) =>
        transport.consumer.subscribe(request, (delivery) => {
          onDelivery({ ...delivery, accept: () => Promise.resolve('revoked') })
        }),
    },
  }
  const places = [brokerPlace({ transport: losing, source, principal: 'operator', quietMs: 20 })]
  const tool = redrive({ places })
  const { groups } = await tool.execute(await tool.plan(), fast)
  expect(groups[0]?.stoppedBecause).toContain('were published but could not be removed')
  expect([ready(source), ready('orders')]).toEqual([30, 1])
})

it('queries the inbox by the ids that an ingress derives, and distinguishes dead letters without ids', async () => {
  const { inbox, redrive, transport, ready } = bench()
  const anonymous = { destination: source, messageId: '', body: Buffer.from('ping'), headers: {} }
  await transport.publisher.publish([anonymous, anonymous])
  const messageId = 'order-7'
  await transport.publisher.publish([{ ...anonymous, messageId }])
  const id = idOfDelivery('orders', messageId)
  await inbox.append([{ id, contractName: 'a', contractVersion: 1, body: Buffer.from('{}') }])
  await handle(inbox, () => true)
  const places = [brokerPlace({ transport, source, inbox, principal: 'operator', quietMs: 20 })]
  const tool = redrive({ places })
  const { groups } = await tool.execute(await tool.plan({ target: 'orders' }), fast)
  expect(groups).toMatchObject([{ chosen: 3, moved: 3, absorbed: 1, completed: 1 }])
  expect([ready(source), ready('orders')]).toEqual([0, 3])
})

it('reports rows that another process has requeued as gone', async () => {
  const { inbox, parkRows, redrive } = bench()
  await parkRows(3, 'A')
  const tool = redrive()
  const plan = await tool.plan()
  const other = { ...inbox, purge: inbox.purge.bind(inbox) }
  await other.requeue({ failureCode: 'A' })
  expect(await tool.purge(plan, { approval: approval() })).toBe(0)
  expect((await inbox.statusCounts()).awaiting).toBe(3)
})

it('stops when dead letters without ids fail again under the new ids of their copies', async () => {
  const { redrive, transport } = bench()
  await transport.publisher.publish(
    ['a', 'b'].map((text) => ({ destination: source, messageId: '', body: Buffer.from(text), headers: {} })),
  )
  const failing = await failEverything(transport)
  const tool = redrive()
  const { groups } = await tool.execute(await tool.plan({ target: 'orders' }), { ...fast, watchMs: 2000 })
  await failing.stop({ budgetMs: 1000 })
  expect(groups).toMatchObject([{ moved: 1, failedAgain: 1 }])
})
