import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { amqpTransport, type AmqpPublishProperties } from '@litebus/transport-amqp'
import { describeWithServices } from '../../../../integration-tests/support/services/describe-with-services.ts'
import type { TestVhost } from '../../../../integration-tests/support/services/index.ts'

type Case = readonly [
  name: string,
  properties: () => AmqpPublishProperties,
  headers?: Readonly<Record<string, string>>,
]

await describeWithServices(
  'a message that the broker answers by closing the channel',
  ['rabbitmq'],
  ({ rabbitmq }) => {
    let vhost: TestVhost

    beforeAll(async () => {
      vhost = await rabbitmq.createVhost()
    })
    afterAll(async () => {
      await vhost[Symbol.asyncDispose]()
    })

    it.each<Case>([
      ['headers beyond the negotiated frame', () => ({}), { a: 'x'.repeat(5000), b: 'x'.repeat(5000) }],
      ['a negative expiration', () => ({ expirationMs: -1000 })],
      ['an expiration with a fraction', () => ({ expirationMs: 1.5 })],
      ['an expiration of NaN', () => ({ expirationMs: Number.NaN })],
      ['an expiration that is too long', () => ({ expirationMs: 2 ** 32 })],
      ['the pseudo queue for replies', () => ({ replyTo: 'amq.rabbitmq.reply-to' })],
      ['properties that cannot be written', () => ({ appId: 'x'.repeat(256) })],
      [
        'properties that throw',
        () => {
          throw new Error('a bug')
        },
      ],
    ])('is rejected alone: %s', async (_name, own, headers = {}) => {
      const url = new URL(vhost.url)
      url.searchParams.set('frameMax', '8192')
      const queue = `${vhost.prefix}closers`
      await using transport = amqpTransport({
        url: url.href,
        topology: { queues: [{ name: queue, kind: 'classic' }] },
        properties: ({ messageId }) => (messageId === 'odd' ? own() : { expirationMs: 60_000 }),
      })
      const body = Buffer.alloc(20_000)
      // With up to 73 bytes of overhead, this fills the frame.
      const largest = 8192 - 73
      const outcomes = await transport.publisher.publish([
        { destination: queue, messageId: 'before', body, headers: { a: 'x'.repeat(largest) } },
        { destination: queue, messageId: 'odd', body, headers },
        { destination: queue, messageId: 'behind', body, headers: {} },
      ])
      expect(outcomes).toEqual([
        { status: 'confirmed' },
        { status: 'rejected', failure: { category: 'VALIDATION', code: 'HEADER_INVALID' } },
        { status: 'confirmed' },
      ])
    })
  },
)
