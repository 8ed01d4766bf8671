import { describe, expect, test } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, reject, retry } from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { arrange, outbound } from '../../../../packages/transport-azure-service-bus/test/support/arrange.ts'

const contract = defineContract<unknown>({ name: 'orders', version: 1 })
const headers = { 'litebus-contract-name': 'orders', 'litebus-contract-version': '1' }
const handler = defineHandler({ contract, handle: () => reject({ code: 'NO_STOCK' }) })
const subQueue = 'q/$DeadLetterQueue'

describe('a message that its handler rejects', () => {
  test.each([
    ['goes to the sub-queue in one act, with its code as reason', true],
    ['is copied to the destination that the consumer names, where that is asked for', false],
  ])('%s', async (_where, nativeDeadLetter) => {
    await using arranged = await arrange(
      {},
      {
        entities: [
          { name: 'q', nativeDeadLetter },
          { name: 'dead', queue: true },
        ],
      },
    )
    const { server, transport } = arranged
    server.createQueue('dead')
    await transport.publisher.publish([outbound('1', { headers })])
    const sends = server.operations.sends
    await using consumer = createConsumer({
      transport,
      source: 'q',
      handlers: [handler],
      ...(nativeDeadLetter ? {} : { retry: { deadLetterDestination: 'dead' } }),
    })
    await consumer.start()
    const place = nativeDeadLetter ? subQueue : 'dead'
    await eventually(
      () => {
        expect(server.counts(place).ready).toBe(1)
        expect(server.counts('q')).toEqual({ ready: 0, locked: 0, scheduled: 0 })
      },
      { expectation: `a dead letter in ${place}` },
    )
    expect(server.operations.sends - sends).toBe(nativeDeadLetter ? 0 : 1)
    const { deliveries } = await arranged.receive(place)
    await eventually(
      () => {
        expect(deliveries).toHaveLength(1)
      },
      { expectation: 'the dead letter to be read back' },
    )
    expect(deliveries[0]?.message).toMatchObject({ messageId: '1', headers })
    const { DeadLetterReason: reason } = deliveries[0]?.message.headers ?? {}
    expect(reason).toBe(nativeDeadLetter ? 'NO_STOCK' : undefined)
    expect(await deliveries[0]?.accept()).toBe('settled')
    expect(server.counts(place)).toEqual({ ready: 0, locked: 0, scheduled: 0 })
  })
})

describe('a consumer', () => {
  test('knows the delivery limit also where its dead letters are copies', async () => {
    await using arranged = await arrange(
      {},
      { entities: [{ name: 'q', nativeDeadLetter: false, maxDeliveryCount: 3 }] },
    )
    expect(arranged.transport.capabilitiesOf('q')).toMatchObject({ deliveryLimit: 2, parksBeyondLimit: true })
  })

  test('loses no retry copy to a duplicate detection that nobody has declared', async () => {
    await using arranged = await arrange({ duplicateWindowMs: 600_000 })
    const { transport } = arranged
    await transport.publisher.publish([outbound('1', { headers })])
    const attempts: string[] = []
    await using consumer = createConsumer({
      transport,
      source: 'q',
      retry: { mode: 'brokerDelayed', backoff: { initialDelayMs: 1, maxDelayMs: 1 } },
      handlers: [
        defineHandler({
          contract,
          handle(_message, { messageId, attempt }) {
            attempts.push(`${messageId}.${String(attempt)}`)
            return attempt < 3 ? retry({ code: 'LATER' }) : undefined
          },
        }),
      ],
    })
    await consumer.start()
    await eventually(
      () => {
        expect(attempts).toEqual(['1.1', '1.2', '1.3'])
      },
      { expectation: 'three attempts under one id' },
    )
  })

  test('of a subscription is refused where its retry copies would go there', async () => {
    await using arranged = await arrange({}, { entities: [{ name: 'q', queue: true }] })
    const options = {
      transport: arranged.transport,
      source: 'orders/Subscriptions/billing',
      handlers: [handler],
    }
    expect(() => createConsumer({ ...options, retry: { mode: 'brokerDelayed' } })).toThrow('receiveOnly')
    await using consumer = createConsumer({
      ...options,
      retry: { mode: 'brokerDelayed', retryDestination: 'q' },
    })
    expect(consumer.state).toBe('idle')
  })
})
