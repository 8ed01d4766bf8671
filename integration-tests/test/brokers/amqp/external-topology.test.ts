import { expect, it } from '@jest/globals'
import { createConsumer } from '@litebus/consumer'
import { defineHandler, reject, silentLogger, StoreUnavailableError } from '@litebus/core'
import { createInbox } from '@litebus/inbox'
import { createIngress } from '@litebus/ingress'
import { memoryStorage } from '@litebus/storage-memory'
import { amqpTransport, type AmqpQueue } from '@litebus/transport-amqp'
import { connect } from 'amqplib'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually } from '../../../support/services/index.ts'
import { contractHeaders, orderBody, orderPlaced } from '../../../support/transports/message-path.ts'

await describeWithServices(
  'RabbitMQ settings that are made outside the application',
  ['rabbitmq'],
  ({ rabbitmq }) => {
    const arrange = async (resources: AsyncDisposableStack) => {
      const { url, prefix } = resources.use(await rabbitmq.createVhost())
      const [source, dead] = [`${prefix}orders`, `${prefix}dead`]
      const admin = await connect(url)
      resources.defer(() => admin.close())
      const channel = await admin.createConfirmChannel()
      const warnings: string[] = []
      const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) }
      const open = (...queues: AmqpQueue[]) =>
        resources.use(amqpTransport({ url, logger, topology: { queues } }))
      const send = async (): Promise<void> => {
        channel.sendToQueue(source, Buffer.from(orderBody('a')), { messageId: 'a', headers: contractHeaders })
        await channel.waitForConfirms()
      }
      const next = (queue: string) =>
        eventually(
          async () => {
            const message = await channel.get(queue)
            if (message === false) throw new Error('the queue is empty')
            return message
          },
          { expectation: `a message in ${queue}` },
        )
      return { source, dead, channel, warnings, logger, open, send, next }
    }
    const handlers = [defineHandler({ contract: orderPlaced, handle: () => reject({ code: 'NO_CUSTOMER' }) })]

    it.each(['ingress', 'consumer'])(
      'cost no delivery of the default limit when the %s restarts during a store outage',
      async (kind) => {
        await using resources = new AsyncDisposableStack()
        const { source, dead, channel, logger, open, send, next } = await arrange(resources)
        await channel.assertQueue(source, { arguments: { 'x-queue-type': 'quorum' } })
        await send()
        const down = (): Promise<never> => Promise.reject(new StoreUnavailableError('down'))
        const contracts = [orderPlaced]
        const inbox = createInbox({ contracts, store: { ...memoryStorage().inbox, append: down } })
        const dedup = { store: { ...memoryStorage().dedup, probe: down, claim: down } }
        const common = { transport: open(), source, logger }
        for (let start = 0; start < 23; start += 1) {
          await using receiver =
            kind === 'ingress'
              ? createIngress({ ...common, allowLossyDiscards: true, inbox, contracts, probe: down })
              : createConsumer({ ...common, handlers, dedup, retry: { deadLetterDestination: dead } })
          await receiver.start()
        }
        expect((await next(source)).fields.redelivered).toBe(false)
      },
    )

    it('may bind the dead-letter exchange that a consumer relies on, if that exchange exists', async () => {
      await using resources = new AsyncDisposableStack()
      const { source, dead, channel, warnings, logger, open, send, next } = await arrange(resources)
      const queue = { name: source, deliveryLimit: 5, deadLetter: { exchange: dead } }
      const start = () =>
        resources.use(createConsumer({ transport: open(queue), source, handlers, logger })).start()
      await expect(start()).rejects.toMatchObject({ code: 'TOPOLOGY_MISMATCH' })
      await channel.assertExchange(dead, 'fanout')
      await channel.assertQueue(dead)
      await channel.bindQueue(dead, dead, '')
      await start()
      expect(warnings).toEqual([expect.stringContaining('cannot be verified')])
      await send()
      expect((await next(dead)).properties.messageId).toBe('a')
    })

    it('may supply the target for a delivery limit in the arguments', async () => {
      await using resources = new AsyncDisposableStack()
      const { source, dead, warnings, logger, open } = await arrange(resources)
      const transport = open({ name: source, arguments: { 'x-delivery-limit': 5 } }, { name: dead })
      await resources
        .use(createConsumer({ transport, source, handlers, logger, retry: { deadLetterDestination: dead } }))
        .start()
      expect(warnings).toEqual([expect.stringContaining('exceed its x-delivery-limit')])
    })
  },
)
