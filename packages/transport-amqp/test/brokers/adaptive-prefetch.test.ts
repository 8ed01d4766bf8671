import { expect, it } from '@jest/globals'
import { silentLogger, systemClock } from '@litebus/core'
import type { Delivery } from '@litebus/core/adapter'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import { eventually } from '../../../../integration-tests/support/services/index.ts'

await describeWithServices('a prefetch of 2, or 50 if bodies are small', ['rabbitmq'], ({ rabbitmq }) => {
  async function open(scope: AsyncDisposableStack, queue: Partial<AmqpQueue> = {}) {
    const { url } = scope.use(await rabbitmq.createVhost())
    const state = { ms: 0, sent: 0, revoked: 0, held: [] as Delivery[], acked: [] as number[] }
    const changed = Promise.withResolvers<undefined>()
    const transport = scope.use(
      amqpTransport({
        url,
        topology: { queues: [{ name: 'q', ordered: true, ...queue }] },
        logger: {
          ...silentLogger,
          info(text) {
            if (text.includes('size of bodies')) changed.resolve(undefined)
          },
        },
        clock: { ...systemClock, monotonic: () => state.ms },
      }),
    )
    let isAcking = false
    const ack = () => {
      for (const delivery of state.held.splice(0)) {
        state.acked.push(Number(delivery.message.messageId))
        void delivery.accept()
      }
    }
    const onRevoked = () => void (state.revoked += state.held.splice(0).length)
    await transport.consumer.subscribe(
      { source: 'q', maxInFlight: 2, maxInFlightIfSmall: 50, onRevoked },
      (delivery) => {
        state.held.push(delivery)
        if (isAcking) ack()
      },
    )
    const until = (check: () => void) => eventually(check, { expectation: 'the deliveries to arrive' })
    const untilHeld = (count: number) =>
      until(() => {
        expect(state.held.length).toBe(count)
      })
    return {
      state,
      changed: changed.promise,
      send: async (count: number, bytes: number) => {
        const message = { destination: 'q', body: Buffer.alloc(bytes), headers: {} }
        await transport.publisher.publish(
          Array.from({ length: count }, () => ({ ...message, messageId: String(state.sent++) })),
        )
      },
      /** Expects that `held` deliveries come without an ack, and then all of them in order. */
      finish: async (held: number) => {
        await untilHeld(held)
        isAcking = true
        ack()
        await until(() => {
          expect(state.acked).toEqual(Array.from({ length: state.sent }, (_, n) => n))
        })
        isAcking = false
      },
    }
  }
  const large = 4 * 1024 * 1024

  it('falls at 32 MiB and rises again, without repeating or reordering a delivery', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, send, finish, changed } = await open(scope)
    await send(60, 300)
    await finish(50)
    await send(12, large)
    await changed
    await finish(8)
    await send(1000, 300)
    await finish(2)
    state.ms += 60_000
    await send(60, 300)
    await finish(50)
    expect(state.revoked).toBe(0)
  })

  it('falls even if the held deliveries are not settled', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, send, finish, changed } = await open(scope)
    await send(12, large)
    await changed
    state.ms += 5000
    await finish(2)
    expect(state.revoked).toBe(8)
  })

  it('stays low on a queue that would be deleted with its channel', async () => {
    await using scope = new AsyncDisposableStack()
    const { state, send, finish } = await open(scope, { kind: 'classic', autoDelete: true })
    await send(12, large)
    await finish(2)
    expect(state.revoked).toBe(0)
  })
})
