import { describe, expect, it } from '@jest/globals'
import { reject, type InboundMessage } from '@litebus/core'
import { hopCopy, redriveCopy, type Hop } from '@litebus/delivery/internal'
import { bench, contractHeaders } from './arrange.ts'

describe('dead letters of redriven messages', () => {
  it('keep the redrive id, and are not deduplicated against the previous dead letter', async () => {
    const { clock, consumer, put, waiting } = bench([{ name: 'orders.dead', deduplicate: true }])
    const subject = consumer(() => reject({ code: 'NEVER' }))
    put({ messageId: 'a' })
    await subject.start()
    await clock.advance(1)
    put({ messageId: 'a', headers: { ...contractHeaders, 'msg.redrive-id': 'r1' } })
    await clock.advance(1)
    expect(waiting('orders.dead').map(({ headers }) => headers['msg.redrive-id'])).toEqual([undefined, 'r1'])
    await subject.stop()
  })
})

describe('copies', () => {
  const message: InboundMessage = { destination: 'orders', body: Buffer.from('{}'), headers: contractHeaders }
  const hop: Hop = {
    kind: 'deadLetter',
    destination: 'orders.dead',
    failure: { category: 'UNKNOWN', code: 'ERROR' },
    attempt: 1,
    firstFailureAt: new Date(0),
    lastFailureAt: new Date(0),
  }

  it.each<[string, Partial<InboundMessage>]>([
    ['contract', { headers: { ...contractHeaders, 'litebus-contract-name': 'order-cancelled' } }],
    ['tenant', { headers: { ...contractHeaders, 'tenant-id': 'acme' } }],
    ['body', { body: Buffer.from('{"type":"cancelled"}') }],
    ['ordering key', { orderingKey: 'another' }],
    ['source', { destination: 'shipping' }],
  ])(
    'of two messages with the same id but a different %s are both kept by a deduplicating destination',
    async (_, other) => {
      const { transport, waiting } = bench(
        ['orders', 'orders.dead'].map((name) => ({ name, deduplicate: true })),
      )
      for (const each of [message, { ...message, ...other }, message]) {
        await transport.publisher.publish([
          hopCopy(each, 'order-7', hop),
          redriveCopy(each, 'order-7', { destination: 'orders', redriveId: 'r1' }),
        ])
      }
      expect([waiting('orders.dead').length, waiting('orders').length]).toEqual([2, 2])
    },
  )

  it('of a redrive keep typed headers that exceed the LiteBus limits', () => {
    const headers = { signature: Buffer.alloc(20_000, 0xff), route: { via: 'eu' } }
    const copy = redriveCopy({ ...message, headers }, 'a', { destination: 'orders', redriveId: 'r1' })
    expect(Object.keys(copy.typedHeaders ?? {})).toEqual(['signature', 'route'])
  })

  it('omit the additional routing keys of RabbitMQ (CC), which it refuses as text', () => {
    const copied = (CC: string | string[]): unknown =>
      hopCopy({ ...message, headers: { CC } }, 'a', { ...hop, kind: 'retry' }).headers.CC
    expect([copied(['audit']), copied('ada@example.com')]).toEqual([undefined, 'ada@example.com'])
  })
})
