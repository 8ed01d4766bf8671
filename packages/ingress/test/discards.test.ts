import { describe, expect, it } from '@jest/globals'
import { OptionsError } from '@litebus/core'
import { memoryTransport } from '@litebus/transport-memory'
import { bench, contractHeaders } from './arrange.ts'

const poison = (id: string) => ({ messageId: id, headers: {} })

describe('onDiscard: deadLetter', () => {
  it('settles the original only after a copy with the reserved headers is confirmed', async () => {
    const parts = bench()
    const confirm = parts.broker.faults.holdConfirms()
    const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.dead' } })
    const body = new TextEncoder().encode('not json')
    const headers = { ...contractHeaders, note: 'kept', Authorization: 'Bearer hunter2' }
    parts.put({ messageId: 'a', body, headers })
    await subject.start()
    await parts.clock.advance(1)
    expect(parts.broker.count('billing').unsettled).toBe(1)
    confirm()
    await parts.clock.advance(1)
    expect(subject.counts()).toMatchObject({ acked_dead_letter: 1, discarded: 0, inFlight: 0 })
    const [dead] = parts.waiting('billing.dead')
    expect(dead?.body).toEqual(body)
    const at = new Date(parts.clock.now() - 2).toISOString()
    expect(dead).toMatchObject({ messageId: 'a' })
    expect(dead?.headers).toEqual({
      ...contractHeaders,
      note: 'kept',
      'msg.dead-letter': 'true',
      'msg.failure-category': 'DESERIALIZATION',
      'msg.failure-code': 'PAYLOAD_INVALID',
      'msg.origin-destination': 'billing',
      'msg.retry-attempt': '1',
      'msg.first-failure-at': at,
      'msg.last-failure-at': at,
    })
    expect(parts.events()).toEqual([3005])
    await subject.stop()
  })

  it('keeps the time of the first failure of a redriven message, unless it is malformed', async () => {
    const parts = bench()
    const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.dead' } })
    const [earlier, now] = ['2001-02-03T04:05:06.000Z', new Date(parts.clock.now()).toISOString()]
    for (const time of [earlier, 'soon'])
      parts.put({ messageId: time, headers: { 'msg.first-failure-at': time } })
    await subject.start()
    await parts.clock.advance(1)
    const times = parts.waiting('billing.dead').map(({ headers }) => headers['msg.first-failure-at'])
    expect(times).toEqual([earlier, now])
    await subject.stop()
  })

  it('that is unreachable holds the delivery, and requeues it at the hold limit instead of discarding it', async () => {
    const parts = bench()
    parts.broker.deleteQueue('billing.dead')
    const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.dead' }, holdLimitMs: 60_000 })
    parts.put(poison('a'))
    await subject.start()
    await parts.clock.advance(59_000)
    expect([subject.state, subject.pausedBy]).toEqual(['paused', ['handoff']])
    await parts.clock.advance(1100)
    expect(subject.state).toBe('suspended')
    expect(subject.counts()).toMatchObject({ deliveries: 1, returned: 1, discarded: 0 })
    expect(parts.events()).toEqual([])
    parts.broker.declareQueue({ name: 'billing.dead' })
    await parts.clock.advance(60_000)
    expect(subject.counts()).toMatchObject({ deliveries: 2, acked_dead_letter: 1 })
    await subject.stop()
  })

  it('gives the copy of each delivery without an id a distinct id', async () => {
    const parts = bench([{ name: 'billing.dead', deduplicate: true }])
    const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.dead' } })
    parts.put({ headers: contractHeaders }, { headers: contractHeaders })
    await subject.start()
    await parts.clock.advance(1)
    expect(parts.waiting('billing.dead')).toHaveLength(2)
    await subject.stop()
  })

  it('that refuses even the stripped copy discards at once with event 3005 instead of holding forever', async () => {
    const parts = bench()
    const subject = parts.ingress({
      transport: memoryTransport({ broker: parts.broker, maxMessageBytes: 5000 }),
      onDiscard: { deadLetter: 'billing.dead' },
      maxMessageBytes: 1000,
    })
    parts.put(
      { messageId: 'beyond', body: new Uint8Array(5001) },
      { messageId: 'copied', body: new Uint8Array(3000) },
    )
    parts.put({
      messageId: 'stripped',
      body: new Uint8Array(4300),
      headers: { ...contractHeaders, 'correlation-id': 'x'.repeat(700) },
    })
    parts.order('valid')
    await subject.start()
    await parts.clock.advance(1)
    expect(subject.counts()).toMatchObject({ discarded: 1, acked_dead_letter: 2, acked: 1, inFlight: 0 })
    expect(parts.waiting('billing.dead').map(({ messageId }) => messageId)).toEqual(['copied', 'stripped'])
    expect(parts.logged.filter(({ fields }) => fields.terminal === 'discarded')).toMatchObject([
      { fields: { eventId: 3005, reason: 'size', found: 5001 } },
    ])
    expect(subject.pausedBy).toEqual([])
    await subject.stop()
  })

  it('logs and counts a native dead letter as a dead letter, not as a loss', async () => {
    const parts = bench([{ name: 'billing', deadLetter: 'native' }, { name: 'native' }])
    const subject = parts.ingress()
    parts.put(poison('a'))
    await subject.start()
    await parts.clock.advance(1)
    expect(parts.waiting('native')).toHaveLength(1)
    expect(parts.logged.filter(({ fields }) => fields.eventId === 3005)).toMatchObject([
      { message: 'messages became dead letters', fields: { messageId: 'a', terminal: 'discarded' } },
    ])
    expect(parts.counted.get('litebus.messages.given_up')).toBe(1)
    await subject.stop()
  })

  it('keeps the headers of an oversized message, which may be its only type information', async () => {
    const parts = bench()
    const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.dead' }, maxMessageBytes: 5 })
    parts.put({ messageId: 'a', headers: { 'ce-type': 'order-placed' } })
    await subject.start()
    await parts.clock.advance(1)
    expect(parts.waiting('billing.dead')).toMatchObject([{ headers: { 'ce-type': 'order-placed' } }])
    await subject.stop()
  })

  it('does not copy an oversized message if the broker dead-letters it', async () => {
    const parts = bench([{ name: 'billing', deadLetter: 'native' }, { name: 'native' }])
    const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.dead' }, maxMessageBytes: 5 })
    parts.order('a')
    await subject.start()
    await parts.clock.advance(1)
    expect([parts.waiting('native').length, parts.waiting('billing.dead').length]).toEqual([1, 0])
    await subject.stop()
  })
})

describe('pauseAfterConsecutiveDiscards', () => {
  it.each([1, 5])(
    'with %p in flight pauses intake instead of draining the queue, until an operator resumes it',
    async (maxInFlightMessages) => {
      const parts = bench()
      const subject = parts.ingress({ pauseAfterConsecutiveDiscards: 3, maxInFlightMessages })
      parts.put(...Array.from({ length: 10 }, (_, index) => poison(`p${String(index)}`)))
      await subject.start()
      await parts.clock.advance(60_000)
      expect([subject.state, subject.pausedBy]).toEqual(['paused', ['discards']])
      expect(subject.counts().discarded).toBe(3)
      const { ready, unsettled } = parts.broker.count('billing')
      expect(ready + unsettled).toBe(7)
      subject.resume()
      await parts.clock.advance(60_000)
      expect([subject.counts().discarded, subject.state]).toEqual([6, 'paused'])
      const stopped = subject.stop()
      await parts.clock.advance(1)
      expect((await stopped).outcome).toBe('graceful')
      expect(parts.broker.count('billing').ready).toBe(4)
    },
  )

  it('counts only consecutive discards', async () => {
    const parts = bench()
    const subject = parts.ingress({ pauseAfterConsecutiveDiscards: 3, maxInFlightMessages: 1 })
    parts.put(poison('a'), poison('b'), { messageId: 'good' }, poison('c'), poison('d'))
    await subject.start()
    await parts.clock.advance(1)
    expect([subject.state, subject.counts().discarded]).toEqual(['consuming', 4])
    await subject.stop()
  })

  it('does not count requeued deliveries', async () => {
    const parts = bench()
    parts.broker.deleteQueue('billing.dead')
    const subject = parts.ingress({
      pauseAfterConsecutiveDiscards: 1,
      onDiscard: { deadLetter: 'billing.dead' },
      holdLimitMs: 1000,
    })
    parts.put(poison('a'))
    await subject.start()
    await parts.clock.advance(2000)
    expect([subject.counts().returned, subject.pausedBy]).toEqual([1, []])
    await subject.stop()
  })
})

describe('options', () => {
  it('are refused with every fault at once', () => {
    const parts = bench()
    const create = (): unknown =>
      parts.ingress({
        source: ' ',
        contracts: [],
        maxMessageBytes: -1,
        maxInFlightMessages: 5,
        batch: { enabled: true, size: 6 },
        identity: 'brokerDelivery',
        trustApplicationHeaders: true,
        backlog: { high: 0, low: 5, pendingCount: () => Promise.resolve(0) },
        onDiscard: { deadLetter: ' ' },
        pauseAfterConsecutiveDiscards: 0,
        requeueBackoff: { multiplier: 0 },
        holdLimitMs: Number.NaN,
      })
    expect(create).toThrow(OptionsError)
    expect(create).toThrow(
      /source.*at least one contract.*maxMessageBytes.*deadLetter.*pauseAfterConsecutiveDiscards.*backlog\.high.*holdLimitMs.*requeueBackoff\.multiplier.*batch\.size of at most maxInFlightMessages \(5\), found 6.*trustApplicationHeaders/,
    )
  })

  it('refuses the source as its own dead-letter destination', () => {
    const parts = bench()
    expect(() => parts.ingress({ onDiscard: { deadLetter: 'billing' } })).toThrow(/other than the source/)
  })
})

it('logs at start that the onDiscard destination does not exist', async () => {
  const parts = bench()
  const subject = parts.ingress({ onDiscard: { deadLetter: 'billing.daed' } })
  await subject.start()
  await parts.clock.advance(1)
  expect(parts.logged).toMatchObject([
    { level: 'error', fields: { option: 'onDiscard.deadLetter', destination: 'billing.daed' } },
  ])
  await subject.stop()
})
