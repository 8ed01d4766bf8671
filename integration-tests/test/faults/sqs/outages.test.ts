import { randomUUID } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { openSqsFixture } from '../../../../packages/transport-sqs/test/support/sqs-fixture.ts'
import { openIngress } from '../../../support/ingress/open-ingress.ts'
import { openFragileStore, storeOutages } from '../../../support/ingress/store-outages.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { countSqsMessages, createSqsQueue, withSqs } from '../../../support/services/sqs/sqs-client.ts'
import { startSqsProxy } from '../../../support/services/sqs/sqs-proxy.ts'
import { sqsTime } from '../../../support/services/sqs/sqs-time.ts'
import { eventually } from '../../../support/services/index.ts'
import { withDeliveries } from '../../../support/transports/altered-transport.ts'
import { openPath } from '../../../support/transports/message-path.ts'

const long = process.env['LITEBUS_LONG'] === '1'
/** The long run lets the visibility timeouts pass in real time. */
const realOutageMs = 210_000
const maxReceiveCount = 3
const messages = 30

await describeWithServices('an outage of the store behind SQS', ['postgres', 'sqs'], ({ postgres, sqs }) => {
  it.concurrent.each(['standard', 'fifo'] as const)(
    'of many visibility timeouts costs the messages of a %s queue no receives, and dead-letters none',
    async (kind) => {
      await using space = await sqs.createQueues()
      await using proxy = await startSqsProxy(space.url)
      const time = sqsTime()
      const open: Parameters<typeof openPath>[0]['open'] = (scope) =>
        openSqsFixture(scope, { url: proxy.url, prefix: space.prefix }, kind, time.options)
      await openPath({ database: await postgres.migratedDatabase(), open }, async (path) => {
        const end = kind === 'fifo' ? '.fifo' : ''
        const name = `${space.prefix}${randomUUID().slice(0, 8)}`
        const [source, dead] = [`${name}${end}`, `${name}-dead${end}`]
        await withSqs(space.url, async (client) => {
          const deadLetterTargetArn = await createSqsQueue(client, { name: dead })
          const RedrivePolicy = JSON.stringify({ deadLetterTargetArn, maxReceiveCount })
          await createSqsQueue(client, { name: source, attributes: { RedrivePolicy } })
        })
        const fragile = await openFragileStore(path)
        const receives: number[] = []
        const subject = await openIngress(path, {
          source: { source, destination: source },
          inboxStore: fragile.storage.inbox,
          maxInFlightMessages: 16,
          settlementBudgetMs: 60_000,
          clock: time.options.clock,
          wrap: (transport) =>
            withDeliveries(transport, (delivery) => {
              receives.push(delivery.deliveryCount ?? Number.NaN)
              return delivery
            }),
        })
        await subject.ingress.start()
        const endOutage = await storeOutages[0]?.begin(fragile)
        for (let index = 0; index < messages; index += 1) await subject.order(`order-${String(index)}`)
        await eventually(
          () => {
            expect(subject.ingress.pausedBy).toContain('store')
          },
          { expectation: 'intake to pause' },
        )
        if (long) await new Promise((resolve) => setTimeout(resolve, realOutageMs))
        else await time.passWithExtensions(proxy, maxReceiveCount + 0.5)
        await endOutage?.()
        await eventually(
          () => {
            expect(subject.ingress.counts()).toMatchObject({ acked: messages, inFlight: 0 })
          },
          { expectation: 'every message to be accepted', timeoutMs: 30_000 },
        )
        expect(receives).toEqual(Array.from({ length: messages }, () => 1))
        expect(await path.inboxRows()).toHaveLength(messages)
        await withSqs(space.url, async (client) => {
          for (const queue of [source, dead])
            expect(await countSqsMessages(client, queue)).toEqual({ ready: 0, hidden: 0 })
        })
      })
    },
    realOutageMs + 90_000,
  )
})
