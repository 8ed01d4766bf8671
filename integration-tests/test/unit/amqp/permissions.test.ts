import { describe, expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler } from '@litebus/core'
import { amqpTransport } from '@litebus/transport-amqp'
import { scriptBroker } from '../../../../packages/transport-amqp/test/support/scripted-broker.ts'
import { eventually } from '../../../support/services/eventually.ts'

const orderPlaced = defineContract({ name: 'order-placed', version: 1 })

const refusal = "ACCESS_REFUSED - read access to queue 'orders' in vhost '/' refused for user 'billing'"
const inUse = "ACCESS_REFUSED - queue 'orders' in vhost '/' in exclusive use"

/** A consumer whose broker refuses each subscription with 403 while a refusal text is set. */
function arrange(text: string) {
  const answer: { text: string | undefined } = { text }
  const broker = scriptBroker({
    version: '3.13.0',
    refuse: ({ method }) =>
      method === 'consume' && answer.text !== undefined
        ? { closes: 'channel', code: 403, text: answer.text }
        : undefined,
  })
  const transport = amqpTransport({
    connect: () => broker.connect(),
    reconnect: { initialDelayMs: 1, maxDelayMs: 5 },
    topology: { queues: [{ name: 'orders' }, { name: 'dead' }] },
  })
  const consumer = createConsumer({
    transport,
    source: 'orders',
    restartDelayMs: 5,
    retry: { deadLetterDestination: 'dead' },
    handlers: [defineHandler({ contract: orderPlaced, handle: () => undefined })],
  })
  return { answer, broker, transport, consumer }
}

describe('a consumer that RabbitMQ refuses', () => {
  it('does not start without read permission, and reports the error text of the broker', async () => {
    const { transport, consumer } = arrange(refusal)
    await expect(consumer.start()).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
      message: expect.stringContaining(refusal) as unknown,
    })
    await transport.close()
  })

  it('starts, and waits until an exclusive consumer of the queue is gone', async () => {
    const { answer, transport, consumer } = arrange(inUse)
    await consumer.start()
    expect(consumer.state).toBe('recovering')
    answer.text = undefined
    await eventually(
      () => {
        expect(consumer.state).toBe('consuming')
      },
      { expectation: 'the consumer to consume', intervalMs: 5 },
    )
    await consumer.stop()
    await transport.close()
  })

  it('resumes when a permission that was revoked while it ran is restored', async () => {
    const { answer, broker, transport, consumer } = arrange(refusal)
    answer.text = undefined
    await consumer.start()
    const consumes = (): number => broker.asked.filter(({ method }) => method === 'consume').length
    answer.text = refusal
    broker.cancelConsumer()
    await eventually(
      () => {
        expect(consumes()).toBeGreaterThan(3)
      },
      { expectation: 'it to be refused', intervalMs: 1 },
    )
    answer.text = undefined
    await eventually(
      () => {
        expect(consumer.state).toBe('consuming')
      },
      { expectation: 'the consumer to consume', intervalMs: 1 },
    )
    await consumer.stop()
    await transport.close()
  })
})
