import { expect, it } from '@jest/globals'
import type { Delivery, SubscriptionState } from '@litebus/core/adapter'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import type { SqsFault } from '../../../../integration-tests/support/services/sqs/sqs-proxy.ts'
import { sqsTime } from '../../../../integration-tests/support/services/sqs/sqs-time.ts'
import { arrangeQueue, requestsOf } from '../support/arrange-queue.ts'
import { until } from '../../../../integration-tests/support/services/eventually.ts'

/** Expires only when a test skips it, and before the visibility timeout. */
const requestTimeoutMs = 20_000

await describeWithServices('receiving from SQS', ['sqs'], ({ sqs }) => {
  it('keeps in-flight and prefetched messages hidden from other consumers', async () => {
    const time = sqsTime()
    await using queue = await arrangeQueue(sqs, { options: time.options })
    const { transport, proxy, name } = queue
    await transport.publisher.publish(Array.from({ length: 5 }, (_, index) => queue.message(String(index))))
    const mine: Delivery[] = []
    const others: Delivery[] = []
    await transport.consumer.subscribe({ source: name, maxInFlight: 1, prefetch: 5 }, (one) => mine.push(one))
    await until(async () => (await queue.count()).hidden === 5, { expectation: 'all to be received' })
    await queue.connect().consumer.subscribe({ source: name, maxInFlight: 5 }, (one) => others.push(one))
    await until(() => mine.length === 1, { expectation: 'the first delivery' })
    await time.passWithExtensions(proxy, 2)
    for (let count = 1; count <= 5; count += 1) {
      await until(() => mine.length === count, { expectation: 'the next delivery' })
      expect(await mine[count - 1]?.accept()).toBe('settled')
    }
    expect(others).toEqual([])
    expect(mine.map(({ deliveryCount }) => deliveryCount)).toEqual([1, 1, 1, 1, 1])
    expect(await queue.count()).toEqual({ ready: 0, hidden: 0 })
  })

  it.each<[string, SqsFault]>([
    ['fails', { kind: 'refuse', status: 500, code: 'InternalError' }],
    ['is throttled', { kind: 'refuse', status: 400, code: 'OverLimit' }],
    ['never ends', { kind: 'stall' }],
    ['loses its answer', { kind: 'lose' }],
    ['loses half of its answer', { kind: 'lose', after: 'half' }],
    [
      'has a wrong checksum',
      {
        kind: 'change',
        answer: (answer) => ({
          Messages: ((answer['Messages'] ?? []) as readonly object[]).map((one) => ({
            ...one,
            MD5OfBody: '0',
          })),
        }),
      },
    ],
  ])('goes on after a receive that %s, and loses nothing', async (_, fault) => {
    const time = sqsTime()
    const options = fault.kind === 'stall' ? { ...time.options, requestTimeoutMs } : time.options
    await using queue = await arrangeQueue(sqs, { options })
    const { transport, proxy, name } = queue
    await transport.publisher.publish([queue.message('a')])
    proxy.meet('ReceiveMessage', fault)
    const states: SubscriptionState[] = []
    const deliveries: Delivery[] = []
    const subscription = await transport.consumer.subscribe(
      { source: name, maxInFlight: 5, onStateChange: (state) => states.push(state) },
      (one) => deliveries.push(one),
    )
    if (fault.kind === 'stall') {
      await until(() => requestsOf(proxy, 'ReceiveMessage') > 0)
      await time.expire(proxy)
    } else if (fault.kind !== 'refuse') {
      await until(() => requestsOf(proxy, 'ReceiveMessage') > 1, { expectation: 'the next receive' })
      await time.expire(proxy)
    }
    await until(() => deliveries.length === 1, { expectation: 'the message' })
    expect(await deliveries[0]?.accept()).toBe('settled')
    expect(states).toContain('recovering')
    expect(subscription.state).toBe('consuming')
  })

  it('retries only the deletes that failed', async () => {
    await using queue = await arrangeQueue(sqs)
    const { transport, proxy, name } = queue
    await transport.publisher.publish(['a', 'b', 'c'].map((id) => queue.message(id)))
    const deliveries: Delivery[] = []
    await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) => deliveries.push(one))
    await until(() => deliveries.length === 3, { expectation: 'the messages' })
    proxy.meet('DeleteMessageBatch', {
      kind: 'change',
      answer: () => ({
        Successful: [{ Id: '0' }],
        Failed: [{ Id: '1', Code: 'InternalError', SenderFault: false }],
      }),
    })
    const results = await Promise.all(deliveries.map((one) => one.accept()))
    expect(results).toEqual(['settled', 'settled', 'settled'])
    const [all = [], ...again] = proxy.requests
      .filter(({ action }) => action === 'DeleteMessageBatch')
      .map(({ body }) =>
        (body['Entries'] as readonly { readonly ReceiptHandle: string }[]).map((one) => one.ReceiptHandle),
      )
    expect(all).toHaveLength(3)
    expect(again.flat().sort()).toEqual(all.slice(1).sort())
  })

  it.each([
    ['accepted', 'DeleteMessageBatch', 0],
    ['returned', 'ChangeMessageVisibilityBatch', 1],
  ] as const)('is %s although the first request for it is never answered', async (how, action, left) => {
    const { options } = sqsTime()
    await using queue = await arrangeQueue(sqs, { options: { ...options, requestTimeoutMs } })
    const { transport, proxy, name } = queue
    await transport.publisher.publish([queue.message('a')])
    const deliveries: Delivery[] = []
    const subscription = await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) =>
      deliveries.push(one),
    )
    await until(() => deliveries.length === 1, { expectation: 'the message' })
    await subscription.pause()
    proxy.meet(action, { kind: 'stall' })
    const [delivery] = deliveries
    const result = how === 'accepted' ? delivery?.accept() : delivery?.returnToQueue()
    await until(() => requestsOf(proxy, action) > 0)
    await options.clock.skip(requestTimeoutMs)
    expect(await result).toBe('settled')
    expect(requestsOf(proxy, action)).toBe(2)
    const { ready, hidden } = await queue.count()
    expect(ready + hidden).toBe(left)
  })

  it('holds messages that arrive during a pause, so that pauses do not raise the receive count', async () => {
    const time = sqsTime()
    await using queue = await arrangeQueue(sqs, { options: { ...time.options, receiveWaitMs: 20_000 } })
    const { transport, proxy, name } = queue
    const deliveries: Delivery[] = []
    const subscription = await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) =>
      deliveries.push(one),
    )
    await until(() => requestsOf(proxy, 'ReceiveMessage') === 1, { expectation: 'a receive that waits' })
    await subscription.pause()
    await transport.publisher.publish([queue.message('a')])
    await until(() => Number.isFinite(proxy.leastHiddenMs()), { expectation: 'the message to be received' })
    await time.passWithExtensions(proxy, 2)
    expect(deliveries).toEqual([])
    await subscription.resume()
    await until(() => deliveries.length === 1, { expectation: 'the message' })
    expect(deliveries[0]?.deliveryCount).toBe(1)
    expect(await deliveries[0]?.accept()).toBe('settled')
  })

  it('gives back what arrives after a stop, before the transport is closed', async () => {
    await using queue = await arrangeQueue(sqs, {
      options: { visibilityTimeoutMs: 60_000, receiveWaitMs: 20_000, closeTimeoutMs: 15_000 },
    })
    const { transport, proxy, name } = queue
    const subscription = await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, () => undefined)
    await until(() => requestsOf(proxy, 'ReceiveMessage') === 1, { expectation: 'a receive that waits' })
    await subscription.stop({ budgetMs: 0 })
    await queue.connect().publisher.publish([queue.message('a')])
    await transport.close()
    expect(await queue.count()).toEqual({ ready: 1, hidden: 0 })
  })

  it('receives for sixty subscriptions at a time, and settles while publishes hang', async () => {
    await using queue = await arrangeQueue(sqs, {
      options: { receiveWaitMs: 20_000, requestTimeoutMs: 20_000, maxConcurrentPublishes: 60 },
    })
    const { transport, proxy, name } = queue
    await transport.publisher.publish([queue.message('a')])
    const deliveries: Delivery[] = []
    const subscribe = (): Promise<unknown> =>
      transport.consumer.subscribe({ source: name, maxInFlight: 1 }, (one) => deliveries.push(one))
    await Promise.all(Array.from({ length: 60 }, subscribe))
    await until(() => requestsOf(proxy, 'ReceiveMessage') >= 60, { expectation: 'all receives to wait' })
    proxy.always('SendMessageBatch', { kind: 'stall' })
    const abort = new AbortController()
    let published = false
    const batch = Array.from({ length: 600 }, (_, index) => queue.message(String(index)))
    const publishing = transport.publisher.publish(batch, { signal: abort.signal }).finally(() => {
      published = true
    })
    await until(() => requestsOf(proxy, 'SendMessageBatch') > 49, { expectation: 'publishes to stand still' })
    await until(() => deliveries.length === 1, { expectation: 'the message' })
    expect(await deliveries[0]?.accept()).toBe('settled')
    expect(published).toBe(false)
    abort.abort()
    await publishing
  })

  it('answers unknown for an expired handle of a FIFO queue, and hands the message out again', async () => {
    const time = sqsTime()
    await using queue = await arrangeQueue(sqs, { fifo: true, options: time.options })
    const { transport, proxy, name } = queue
    await transport.publisher.publish([queue.message('a', { orderingKey: 'k' })])
    const deliveries: Delivery[] = []
    proxy.always('ChangeMessageVisibilityBatch', { kind: 'refuse', status: 500, code: 'InternalError' })
    await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) => deliveries.push(one))
    await until(() => deliveries.length === 1, { expectation: 'the message' })
    await time.expire(proxy)
    expect(await deliveries[0]?.accept()).toBe('unknown')
    proxy.always('ChangeMessageVisibilityBatch')
    await until(() => deliveries.length === 2, { expectation: 'the message again' })
    expect(deliveries[1]?.deliveryCount).toBeGreaterThan(1)
    expect(await deliveries[1]?.accept()).toBe('settled')
  })

  it('costs no receive while it waits: three at most with three allowed and an outage of many timeouts', async () => {
    await using dead = await arrangeQueue(sqs)
    const arn = `arn:aws:sqs:us-east-1:000000000000:${dead.name}`
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: arn, maxReceiveCount: 3 })
    const time = sqsTime()
    await using queue = await arrangeQueue(sqs, { attributes: { RedrivePolicy }, options: time.options })
    const { transport, name, proxy } = queue
    await transport.publisher.publish([queue.message('a')])
    const deliveries: Delivery[] = []
    await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) => deliveries.push(one))
    expect(transport.capabilitiesOf(name)).toMatchObject({ deliveryLimit: 2, parksBeyondLimit: true })
    await until(() => deliveries.length > 0, { expectation: 'the message' })
    await time.passWithExtensions(proxy, 4)
    expect(deliveries).toHaveLength(1)
    for (const count of [1, 2, 3]) {
      await until(() => deliveries.length === count, { expectation: 'the delivery' })
      await deliveries[count - 1]?.returnToQueue()
    }
    await until(async () => (await dead.count()).ready === 1, { expectation: 'the dead letter' })
  })

  it.each(['order 7', undefined])(
    'keeps a copy in the group of its original, whose key is %p',
    async (key) => {
      await using queue = await arrangeQueue(sqs, { fifo: true })
      const { transport, name } = queue
      const keys: (string | undefined)[] = []
      await transport.consumer.subscribe({ source: name, maxInFlight: 5 }, (one) => {
        keys.push(one.message.orderingKey)
        void one.accept()
      })
      for (const count of [1, 2]) {
        const orderingKey = keys[0] ?? key
        await transport.publisher.publish([
          queue.message(`copy ${String(count)}`, orderingKey === undefined ? {} : { orderingKey }),
        ])
        await until(() => keys.length === count, { expectation: 'the message' })
      }
      expect(keys[1]).toBe(keys[0])
      expect(typeof keys[0]).toBe(typeof key)
    },
  )
})
