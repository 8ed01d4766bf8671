import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { ServiceBusClient, type ServiceBusReceivedMessage, type ServiceBusReceiver } from '@azure/service-bus'
import { manualClock } from '@litebus/conformance'
import { eventually } from '../../../support/services/index.ts'
import {
  startServiceBus,
  type ServiceBusServer,
} from '../../../support/services/servicebus/start-service-bus.ts'

const retryOptions = { maxRetries: 0, timeoutInMs: 30_000 }
const withoutRenewal = { maxAutoLockRenewalDurationInMs: 0 }

/** The server for tests, seen by the SDK without LiteBus: what it enforces is what the service enforces. */
describe('Service Bus for tests, through the SDK', () => {
  const clock = manualClock()
  let server: ServiceBusServer
  let client: ServiceBusClient
  let queues = 0

  beforeAll(async () => {
    server = await startServiceBus({
      clock,
      keys: { all: ['Send', 'Listen'], sender: ['Send'], listener: ['Listen'] },
    })
    client = new ServiceBusClient(server.connectionString(), { retryOptions })
  })
  afterAll(async () => {
    await client.close()
    await server[Symbol.asyncDispose]()
  })
  const createQueue = (options?: Parameters<ServiceBusServer['createQueue']>[1]): string => {
    queues += 1
    const name = `queue-${String(queues)}`
    server.createQueue(name, options)
    return name
  }
  const receiveOne = async (receiver: Pick<ServiceBusReceiver, 'receiveMessages'>) => {
    const [message] = await receiver.receiveMessages(1, { maxWaitTimeInMs: 30_000 })
    expect(message).toBeDefined()
    return message as ServiceBusReceivedMessage
  }

  test('carries bytes, properties and ids of single messages and of batches', async () => {
    const queue = createQueue()
    const sender = client.createSender(queue)
    await sender.sendMessages({
      body: Buffer.from([1, 2, 255]),
      messageId: 'one',
      applicationProperties: { text: 'x', number: 1, flag: true, nothing: null },
    })
    const batch = await sender.createMessageBatch()
    expect(batch.maxSizeInBytes).toBe(262_144)
    for (const id of ['two', 'three']) expect(batch.tryAddMessage({ body: { id }, messageId: id })).toBe(true)
    await sender.sendMessages(batch)
    const receiver = client.createReceiver(queue, withoutRenewal)
    const first = await receiveOne(receiver)
    expect(first).toMatchObject({ messageId: 'one', deliveryCount: 0 })
    expect([...(first.body as Buffer)]).toEqual([1, 2, 255])
    expect(first.applicationProperties).toEqual({ text: 'x', number: 1, flag: true, nothing: null })
    await receiver.completeMessage(first)
    for (const id of ['two', 'three']) {
      const message = await receiveOne(receiver)
      expect(message.body).toEqual({ id })
      await receiver.completeMessage(message)
    }
    expect(server.counts(queue)).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })

  test('counts failed deliveries and moves a message with its reason when there were too many', async () => {
    const queue = createQueue({ maxDeliveryCount: 2 })
    await client.createSender(queue).sendMessages({ body: 'x', messageId: 'failing' })
    const receiver = client.createReceiver(queue, withoutRenewal)
    for (const count of [0, 1]) {
      const message = await receiveOne(receiver)
      expect(message.deliveryCount).toBe(count)
      await receiver.abandonMessage(message)
    }
    const dead = await receiveOne(
      client.createReceiver(queue, { subQueueType: 'deadLetter', ...withoutRenewal }),
    )
    expect(dead).toMatchObject({ messageId: 'failing', deadLetterReason: 'MaxDeliveryCountExceeded' })
  })

  test('keeps the reason of an explicitly dead-lettered message', async () => {
    const queue = createQueue()
    await client.createSender(queue).sendMessages({ body: 'x' })
    const receiver = client.createReceiver(queue, withoutRenewal)
    const options = { deadLetterReason: 'CODE', deadLetterErrorDescription: 'text' }
    await receiver.deadLetterMessage(await receiveOne(receiver), options)
    const dead = await receiveOne(
      client.createReceiver(queue, { subQueueType: 'deadLetter', ...withoutRenewal }),
    )
    expect(dead).toMatchObject({ deadLetterReason: 'CODE', deadLetterErrorDescription: 'text' })
  })

  test('takes no settlement after a lock has expired, and delivers again', async () => {
    const queue = createQueue({ lockDurationMs: 200 })
    await client.createSender(queue).sendMessages({ body: 'x' })
    const receiver = client.createReceiver(queue, withoutRenewal)
    const late = await receiveOne(receiver)
    await clock.advance(200)
    const again = await receiveOne(receiver)
    expect(again.deliveryCount).toBe(1)
    await expect(receiver.completeMessage(late)).rejects.toMatchObject({ code: 'MessageLockLost' })
  })

  test('renews a lock, so that it outlives its duration', async () => {
    const queue = createQueue({ lockDurationMs: 5000 })
    await client.createSender(queue).sendMessages({ body: 'x' })
    const receiver = client.createReceiver(queue, withoutRenewal)
    const held = await receiveOne(receiver)
    await clock.advance(4999)
    await receiver.renewMessageLock(held)
    await clock.advance(4999)
    await receiver.completeMessage(held)
    expect(server.counts(queue)).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })

  test('schedules, cancels and shows messages', async () => {
    const queue = createQueue()
    const sender = client.createSender(queue)
    const soon = new Date(clock.now() + 2000)
    await sender.scheduleMessages({ body: 'later', messageId: 'later' }, soon)
    const [never] = await sender.scheduleMessages([{ body: 'never' }], soon)
    if (never !== undefined) await sender.cancelScheduledMessages(never)
    await sender.sendMessages({ body: 'batched', messageId: 'batched', scheduledEnqueueTimeUtc: soon })
    const receiver = client.createReceiver(queue, withoutRenewal)
    const shown = await receiver.peekMessages(5)
    expect(shown.map(({ messageId }) => messageId)).toEqual(['later', 'batched'])
    await clock.advance(1999)
    expect(server.counts(queue)).toEqual({ ready: 0, locked: 0, scheduled: 2 })
    await clock.advance(1)
    expect(server.counts(queue)).toEqual({ ready: 2, locked: 0, scheduled: 0 })
    const first = await receiveOne(receiver)
    await receiver.completeMessage(first)
    expect(new Set([first.messageId, (await receiveOne(receiver)).messageId])).toEqual(
      new Set(['later', 'batched']),
    )
  })

  test('gives a session to one receiver at a time, in order, and waits for one that is free', async () => {
    const queue = createQueue({ requiresSession: true })
    const sender = client.createSender(queue)
    await sender.sendMessages([
      { body: 1, sessionId: 'A' },
      { body: 2, sessionId: 'B' },
      { body: 3, sessionId: 'A' },
    ])
    const first = await client.acceptNextSession(queue, withoutRenewal)
    expect(first.sessionId).toBe('A')
    await expect(client.acceptSession(queue, 'A')).rejects.toMatchObject({ code: 'SessionCannotBeLocked' })
    const bodies: unknown[] = []
    for (const message of await first.receiveMessages(2, { maxWaitTimeInMs: 30_000 })) {
      bodies.push(message.body)
      await first.completeMessage(message)
    }
    expect(bodies).toEqual([1, 3])
    expect((await first.renewSessionLock()).getTime()).toBeGreaterThan(clock.now())
    const second = await client.acceptNextSession(queue, withoutRenewal)
    expect(second.sessionId).toBe('B')
    const waiting = client.acceptNextSession(queue, withoutRenewal)
    await sender.sendMessages({ body: 4, sessionId: 'C' })
    expect((await waiting).sessionId).toBe('C')
    await expect(sender.sendMessages({ body: 5 })).rejects.toThrow('SessionId')
  })

  test('copies to the subscriptions of a topic whose filter matches', async () => {
    server.createTopic('orders', { all: {}, paid: { filter: { subject: 'paid' } } })
    await client.createSender('orders').sendMessages([{ body: 1, subject: 'paid' }, { body: 2 }])
    expect(server.counts('orders/Subscriptions/all').ready).toBe(2)
    expect((await receiveOne(client.createReceiver('orders', 'paid', withoutRenewal))).body).toBe(1)
    expect(server.counts('orders/Subscriptions/paid').ready).toBe(0)
  })

  test('drops duplicates within the window, and refuses what is too large', async () => {
    const queue = createQueue({ duplicateWindowMs: 60_000 })
    const sender = client.createSender(queue)
    for (const body of ['first', 'second']) await sender.sendMessages({ body, messageId: 'same' })
    expect(server.counts(queue).ready).toBe(1)
    const batch = await sender.createMessageBatch()
    expect(batch.tryAddMessage({ body: Buffer.alloc(262_144) })).toBe(false)
    await expect(sender.sendMessages({ body: Buffer.alloc(262_145) })).rejects.toMatchObject({
      code: 'MessageSizeExceeded',
    })
  })

  test('enforces the rights of each key, and reports missing entities', async () => {
    const queue = createQueue()
    await using listener = asDisposable(
      new ServiceBusClient(server.connectionString('listener'), { retryOptions }),
    )
    await expect(listener.client.createSender(queue).sendMessages({ body: 'x' })).rejects.toMatchObject({
      code: 'UnauthorizedAccess',
    })
    await expect(client.createSender('missing').sendMessages({ body: 'x' })).rejects.toMatchObject({
      code: 'MessagingEntityNotFound',
    })
  })

  test('misbehaves on demand: busy, silent, cut', async () => {
    const queue = createQueue()
    const sender = client.createSender(queue)
    server.faults.throttleSends = 1
    await expect(sender.sendMessages({ body: 'x' })).rejects.toMatchObject({ code: 'ServiceBusy' })
    await sender.sendMessages({ body: 'x' })
    const received: string[] = []
    await using other = asDisposable(new ServiceBusClient(server.connectionString(), { retryOptions }))
    const receiver = other.client.createReceiver(queue, withoutRenewal)
    const subscription = receiver.subscribe({
      processMessage: (message) => {
        received.push(message.body as string)
        return Promise.resolve()
      },
      processError: () => Promise.resolve(),
    })
    await eventually(
      () => {
        expect(received).toEqual(['x'])
      },
      { expectation: 'the first message' },
    )
    server.cutConnections()
    await using fresh = asDisposable(new ServiceBusClient(server.connectionString(), { retryOptions }))
    await fresh.client.createSender(queue).sendMessages({ body: 'after the cut' })
    await eventually(
      () => {
        expect(received).toContain('after the cut')
      },
      { expectation: 'one after the cut' },
    )
    await subscription.close()
  })
})

function asDisposable(client: ServiceBusClient): AsyncDisposable & { readonly client: ServiceBusClient } {
  return { client, [Symbol.asyncDispose]: () => client.close() }
}
