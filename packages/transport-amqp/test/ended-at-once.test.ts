import { describe, expect, it } from '@jest/globals'
import type { Delivery } from '@litebus/core/adapter'
import { amqpTransport } from '@litebus/transport-amqp'
import { eventually } from '../../../integration-tests/support/services/eventually.ts'
import { scriptBroker, type ScriptedBroker } from './support/scripted-broker.ts'

describe('a consumer that the broker cancels as soon as it starts', () => {
  it.each([
    ['at its start', 1],
    ['on resubscribe', 2],
  ])('consumes again: %s', async (_name, ended) => {
    let begun = 0
    const broker: ScriptedBroker = scriptBroker({
      version: '3.13.0',
      refuse({ method }) {
        if (method === 'consume') {
          begun += 1
          // The consume response and the cancel arrive in one read, and the cancel is processed first.
          if (begun === ended) broker.cancelConsumer()
        }
        return undefined
      },
    })
    const deliveries: Delivery[] = []
    await using transport = amqpTransport({
      connect: () => broker.connect(),
      reconnect: { initialDelayMs: 1, maxDelayMs: 5 },
    })
    const subscription = await transport.consumer.subscribe({ source: 'q', maxInFlight: 1 }, (delivery) => {
      deliveries.push(delivery)
    })
    if (ended === 2) broker.cancelConsumer()
    await eventually(
      () => {
        expect(begun).toBe(ended + 1)
        expect(subscription.state).toBe('consuming')
      },
      { expectation: 'one more consumer', intervalMs: 1 },
    )
    broker.deliver({})
    expect(deliveries).toHaveLength(1)
  })
})
