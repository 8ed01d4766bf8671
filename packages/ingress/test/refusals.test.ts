import { describe, expect, it } from '@jest/globals'
import { InboxIngressError } from '@litebus/core'
import { bench, contractHeaders, givenUpFields as given, type Sent } from './arrange.ts'

describe('an invalid delivery', () => {
  const big = new Uint8Array(2001).fill(32)
  const named = (headers: Sent['headers'], body = '{"id":"1"}'): Sent => ({
    messageId: 'a',
    headers: { ...contractHeaders, ...headers },
    body: new TextEncoder().encode(body),
  })
  const refused = (fields: object): object => ({ code: 'INBOX_INGRESS_REFUSED', ...fields })
  const wrongHeader = (header: string, expected: string, found?: number): object =>
    refused({ reason: 'headers', header, expected, ...(found === undefined ? {} : { found }) })
  const integer = 'an integer from 0 to 2147483647'
  const version = 'litebus-contract-version'
  const many = Object.fromEntries(Array.from({ length: 65 }, (_, n) => [`h${String(n)}`, 1]))
  const heavy = Object.fromEntries(Array.from({ length: 5 }, (_, n) => [`h${String(n)}`, 'x'.repeat(8000)]))
  const cases: readonly [string, Sent, object][] = [
    [
      'a body over the limit',
      { messageId: 'a', body: big },
      refused({ reason: 'size', expected: 'at most 2000 bytes', found: 2001 }),
    ],
    ['no id', {}, refused({ reason: 'identity', expected: 'a message id', found: 0 })],
    [
      'no contract name',
      { messageId: 'a', headers: { 'litebus-contract-version': '1' } },
      wrongHeader('litebus-contract-name', 'a value, or a contractOf that recognizes the message', 0),
    ],
    [
      'a contract name that is blank',
      named({ 'litebus-contract-name': '  ' }),
      wrongHeader('litebus-contract-name', 'a value, or a contractOf that recognizes the message', 0),
    ],
    [
      'a contract name that is a table',
      named({ 'litebus-contract-name': { a: 'secret' } }),
      wrongHeader('litebus-contract-name', 'text'),
    ],
    [
      'no contract version',
      { messageId: 'a', headers: { 'litebus-contract-name': 'order-placed' } },
      wrongHeader(version, 'a value, or a contractOf that recognizes the message', 0),
    ],
    ['a contract version of 0', named({ [version]: 0 }), wrongHeader(version, 'a positive integer', 1)],
    ['a contract version in words', named({ [version]: 'secret' }), wrongHeader(version, integer, 6)],
    [
      'a contract version that is no UTF-8',
      named({ [version]: new Uint8Array([0xff, 0xfe]) }),
      wrongHeader(version, 'text', 2),
    ],
    [
      'an unknown contract',
      named({ 'litebus-contract-name': 'secret' }),
      {
        code: 'CONTRACT_NOT_REGISTERED',
        reason: 'contract',
        expected: 'a registered contract: order-placed',
        found: 6,
      },
    ],
    [
      'a body that is no JSON',
      named({}, '{'),
      { code: 'PAYLOAD_INVALID', reason: 'body', expected: 'a body that can be parsed', found: 1 },
    ],
    [
      'a body that is no UTF-8',
      { messageId: 'a', body: new Uint8Array([0xff, 0xfe]) },
      { code: 'PAYLOAD_INVALID', reason: 'body', expected: 'a body that can be parsed', found: 2 },
    ],
    ['a body that the schema refuses', named({}, '{}'), { code: 'PAYLOAD_INVALID', reason: 'schema' }],
    [
      'an empty body',
      named({}, ''),
      { code: 'PAYLOAD_INVALID', reason: 'body', expected: 'a body that can be parsed', found: 0 },
    ],
  ]
  const strange: readonly [string, Sent][] = [
    ['an id that is too long', { messageId: 'x'.repeat(401) }],
    ['an id with NUL', { messageId: 'x\0' }],
    ['a correlation id that is too long', named({ 'correlation-id': 'x'.repeat(513) })],
    ['a causation id with NUL', named({ 'causation-id': 'secret\0' })],
    ['too many headers', named(many)],
    ['headers that are too long together', named(heavy)],
    ['a header value that is too long', named({ note: 'x'.repeat(8193) })],
    ['a header name that is too long', named({ ['secret'.repeat(30)]: '1' })],
    [
      'a list that fits as a list and not as text',
      named({ note: Array.from({ length: 1000 }, () => 123_456_789) }),
    ],
    ['bytes that fit as bytes and not as text', named({ note: new Uint8Array(8000).fill(0xff) })],
    ['a header name with NUL', named({ 'secret\0': '1' })],
    ['a header without a name', named({ '': 'secret' })],
    ['a header value with a lone surrogate', named({ note: 'secret\ud800' })],
    ['a correlation id with a lone surrogate', named({ 'correlation-id': 'secret\ud800' })],
    ['a key of the broker that is too long', { ...named({}), orderingKey: 'secret'.repeat(100) }],
    ['a header that is too deep', named({ note: [[[[['secret']]]]] })],
  ]
  it.each(strange)(
    'is accepted despite %s, without the values that a row cannot store',
    async (_name, sent) => {
      const parts = bench()
      const subject = parts.ingress({ maxMessageBytes: 2000 })
      parts.put(sent)
      await subject.start()
      await parts.clock.advance(1)
      expect(subject.counts()).toMatchObject({ acked: 1, inFlight: 0 })
      expect(await parts.rows()).toHaveLength(1)
      expect(JSON.stringify(parts.logged)).not.toContain('secret')
      await subject.stop()
    },
  )

  it('with an overlong ordering key gets a stored key that is stable and distinct', async () => {
    const parts = bench()
    const subject = parts.ingress()
    const long = 'k'.repeat(600)
    parts.put(
      ...['1', '1', '2'].map((end, index) => ({ messageId: `m${String(index)}`, orderingKey: long + end })),
    )
    await subject.start()
    await parts.clock.advance(1)
    const keys = new Map((await parts.rows()).map(({ message }) => [message.sourceId, message.orderingKey]))
    const [first, second, other] = ['m0', 'm1', 'm2'].map((id) => keys.get(id))
    expect(first).toMatch(/./)
    expect([second === first, other === first]).toEqual([true, false])
    await subject.stop()
  })

  it.each(cases)(
    'with %s is discarded with the reason logged and no row, and the next delivery is accepted',
    async (_name, sent, wrong) => {
      const parts = bench()
      const subject = parts.ingress({ maxMessageBytes: 2000 })
      parts.put(sent)
      parts.order('good')
      await subject.start()
      await parts.clock.advance(1)
      expect(subject.counts()).toMatchObject({ discarded: 1, acked: 1, inFlight: 0 })
      const line = { ...given, eventId: 3005, source: 'billing', terminal: 'discarded', ...wrong }
      expect(parts.logged.find(({ fields }) => fields.eventId === 3005)?.fields).toEqual(line)
      expect(JSON.stringify(parts.logged)).not.toContain('secret')
      expect(await parts.rows()).toHaveLength(1)
      await subject.stop()
    },
  )

  it.each<[string, Sent['headers'], object]>([
    ['a tenant that is too long', { 'tenant-id': 'x'.repeat(129) }, { header: 'tenant-id', found: 129 }],
  ])('with %s from a trusted publisher is logged with the header name', async (_name, headers, wrong) => {
    const parts = bench()
    const subject = parts.ingress({ trustApplicationHeaders: true })
    parts.put(named({ 'litebus-message-id': 'a', ...headers }))
    await subject.start()
    await parts.clock.advance(1)
    expect(subject.counts()).toMatchObject({ discarded: 1, inFlight: 0 })
    expect(parts.logged.find(({ fields }) => fields.eventId === 3005)?.fields).toMatchObject({
      reason: 'headers',
      ...wrong,
    })
    await subject.stop()
  })

  it('that authorization refuses is logged with the reason, also from an invocation wrapper', async () => {
    const parts = bench()
    const subject = parts.ingress({
      authorizeDelivery({ messageId }) {
        if (messageId !== 'thrown') return false
        throw new InboxIngressError('x', { deliveryFault: { part: 'identity', found: 3 } })
      },
    })
    parts.order('refused', 'thrown')
    await subject.start()
    await parts.clock.advance(1)
    const fields = parts.logged.filter(({ fields: { eventId } }) => eventId === 3005)
    expect(fields).toHaveLength(2)
    expect(fields.map((line) => line.fields)).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ reason: 'authorization' }),
        expect.objectContaining({ reason: 'identity', found: 3 }),
      ]),
    )
    await subject.stop()
  })

  it.each<[string, unknown, object]>([
    ['an unknown part', { part: 'secret', found: 1 }, {}],
    ['no part', undefined, {}],
    ['a custom header', { part: 'headers', header: 'secret', found: 1 }, { reason: 'headers', found: 1 }],
    ['values of other types', { part: 'size', expected: 1, found: 'secret' }, { reason: 'size' }],
    [
      'an overlong text',
      { part: 'size', expected: 'x'.repeat(5000) },
      { reason: 'size', expected: 'x'.repeat(120) },
    ],
  ])(
    'whose custom error names %s is logged with only known, bounded fields',
    async (_name, deliveryFault, wrong) => {
      const parts = bench()
      parts.before = () => {
        throw Object.assign(new InboxIngressError('secret'), { deliveryFault })
      }
      const subject = parts.ingress()
      parts.order('a')
      await subject.start()
      await parts.clock.advance(1)
      const fields = {
        eventId: 3005,
        source: 'billing',
        terminal: 'discarded',
        code: 'INBOX_INGRESS_REFUSED',
      }
      expect(parts.logged.find(({ fields: { eventId } }) => eventId === 3005)?.fields).toEqual({
        ...given,
        ...fields,
        ...wrong,
      })
      await subject.stop()
    },
  )

  it.each(['{"id":"1"}', '{"id":"1"} '])(
    'with the limit of 10 bytes, %p is accepted only if it fits',
    async (text) => {
      const parts = bench()
      const subject = parts.ingress({ maxMessageBytes: 10 })
      parts.put({ messageId: 'a', body: new TextEncoder().encode(text) })
      await subject.start()
      await parts.clock.advance(1)
      expect(subject.counts()).toMatchObject(text.length === 10 ? { acked: 1 } : { discarded: 1 })
      await subject.stop()
    },
  )
})
