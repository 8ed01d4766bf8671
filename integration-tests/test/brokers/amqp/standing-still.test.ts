import { expect, it } from '@jest/globals'
import { StoreUnavailableError } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { createIngress, type Ingress } from '@litebus/ingress'
import { memoryStorage } from '@litebus/storage-memory'
import { amqpTransport } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

await describeWithServices(
  'of two ingresses on a queue with a single active consumer',
  ['rabbitmq'],
  ({ rabbitmq }) => {
    it.each([
      ['quorum', 'stands still without its store'],
      ['classic', 'stands still without its store'],
      ['quorum', 'stops'],
      ['classic', 'stops'],
    ] as const)(
      'the second accepts nothing ahead of the messages that the first holds (%s queue), when the first %s',
      async (kind, what) => {
        await using resources = new AsyncDisposableStack()
        const vhost = resources.use(await rabbitmq.createVhost())
        const source = `${vhost.prefix}orders`
        const queue = { name: source, kind, ordered: true }
        const admin = await connect(vhost.url)
        resources.defer(() => admin.close())
        const channel = await admin.createConfirmChannel()
        const { inbox } = memoryStorage()
        const written: string[] = []

        /** Accepts into the common inbox, as soon as `usable` says that it can. */
        const startIngress = async (usable: () => Promise<void>): Promise<Ingress> => {
          const transport = resources.use(amqpTransport({ url: vhost.url, topology: { queues: [queue] } }))
          let probes = 0
          const ingress = resources.use(
            createIngress({
              transport,
              source,
              allowLossyDiscards: true,
              contracts: [orderPlaced],
              // The store fails only after the start.
              probe: () => (probes++ === 0 ? Promise.resolve() : usable()),
              inbox: createInbox({
                contracts: [orderPlaced],
                store: {
                  ...inbox,
                  async append(messages, options) {
                    await usable()
                    const results = await inbox.append(messages, options)
                    written.push(...messages.map(({ sourceId = '' }) => sourceId))
                    return results
                  },
                },
              }),
            }),
          )
          await ingress.start()
          return ingress
        }
        const publish = async (...ids: readonly string[]): Promise<void> => {
          for (const messageId of ids) {
            const headers = { ...contractHeaders, 'litebus-ordering-key': 'customer' }
            channel.sendToQueue(source, Buffer.from(orderBody(messageId)), { messageId, headers })
          }
          await channel.waitForConfirms()
          // Whoever is the active consumer has them now.
          await eventually(
            async () => {
              expect((await channel.checkQueue(source)).messageCount).toBe(0)
            },
            { expectation: 'the messages to be delivered' },
          )
        }

        const gate = Promise.withResolvers<undefined>()
        let isOut = true
        const outage = (): Promise<void> =>
          isOut ? Promise.reject(new StoreUnavailableError('out of reach')) : Promise.resolve()
        const stops = what === 'stops'
        const first = await startIngress(stops ? () => gate.promise : outage)
        const second = await startIngress(() => Promise.resolve())
        await publish('a', 'b')
        await eventually(
          () => {
            // Deliveries that arrive while it is paused are buffered and not counted.
            expect(first.counts().deliveries).toBeGreaterThan(stops ? 1 : 0)
            expect(first.pausedBy).toEqual(stops ? [] : ['store'])
          },
          { expectation: 'the first one to hold them' },
        )
        const stopped = stops ? first.stop() : undefined
        await publish('c', 'd')
        expect(second.counts().deliveries).toBe(0)
        isOut = false
        gate.resolve(undefined)
        await stopped
        await eventually(
          () => {
            expect(written).toEqual(['a', 'b', 'c', 'd'])
          },
          { expectation: 'all of them in order' },
        )
        await first.stop()
        await publish('e')
        await eventually(
          () => {
            expect(written).toEqual(['a', 'b', 'c', 'd', 'e'])
            expect(second.counts().acked).toBe(stops ? 3 : 1)
          },
          { expectation: 'the second one to continue' },
        )
      },
    )
  },
)
