import { describe, expect, it } from '@jest/globals'
import { wireHeaders, type InboundMessage, type Transport } from '@litebus/core'
import type { Delivery, OutboundMessage } from '@litebus/core/adapter'
import { useVirtualTime } from '../../../integration-tests/support/time/virtual-time.ts'
import { brokerPlace } from '../src/index.ts'
import { approval, bench, source } from './arrange.ts'

useVirtualTime()

type Letter = Partial<InboundMessage>

const fast = { approval: approval(), watchMs: 0, ratePerSecond: 1e6 }
const timestamp = new Date('2026-01-02T03:04:05Z')
/** In AMQP the time is a property of the message, which its copies keep. */
const stamped = { timestamp, brokerProperties: { timestamp: timestamp.getTime() / 1000 } }

/** A place whose letters share id and body. Its settlements can fail, or succeed without a response. */
function placeWith(letters: Letter[], facts: Partial<Delivery> = {}) {
  const { transport: memory, redrive } = bench()
  const copies: OutboundMessage[] = []
  let accepting: 'works' | 'fails' | 'unanswered' = 'works'
  let reconnect = (): void => undefined
  const deliveryOf = (letter: Letter): Delivery =>
    ({
      ...facts,
      message: { destination: source, messageId: 'a', body: Buffer.from('x'), headers: {}, ...letter },
      returnToQueue: () => Promise.resolve('settled'),
      accept() {
        if (accepting !== 'fails') letters.splice(letters.indexOf(letter), 1)
        return Promise.resolve(accepting === 'works' ? 'settled' : 'unknown')
      },
    }) as Delivery
  const transport: Transport = {
    ...memory,
    publisher: {
      publish(messages) {
        copies.push(...messages)
        return memory.publisher.publish(messages)
      },
    },
    consumer: {
      subscribe(request, take) {
        for (const letter of letters) take(deliveryOf(letter))
        reconnect = () => {
          request.onRevoked?.()
          for (const letter of letters.toReversed()) take(deliveryOf(letter))
        }
        return memory.consumer.subscribe(request, take)
      },
    },
  }
  const place = brokerPlace({ transport, source, principal: 'operator', quietMs: 2 })
  const tool = redrive({ places: [place] })
  return {
    place,
    copies,
    reconnect() {
      reconnect()
    },
    run: async (redriveId: string, accept: typeof accepting = 'works') => {
      accepting = accept
      await tool.execute(await tool.plan({ target: 'orders', redriveId, limit: 1 }), fast)
    },
  }
}

describe.each<[string, Letter, Letter]>([
  ['contract', {}, { headers: { [wireHeaders.contractName]: 'b' } }],
  ['tenant', { headers: { [wireHeaders.tenantId]: 'a' } }, { headers: { [wireHeaders.tenantId]: 'b' } }],
  ['ordering key', { orderingKey: 'a' }, { orderingKey: 'b' }],
  ['content type', {}, { contentType: 'text/plain' }],
  ['a property', { brokerProperties: { type: 'a' } }, { brokerProperties: { type: 'b' } }],
  ['a nested header', { headers: { own: { n: [1n] } } }, { headers: { own: { n: [2n] } } }],
  ['the type of a header', { headers: { own: 1 } }, { headers: { own: '1' } }],
  ['time', {}, { timestamp: new Date(1) }],
])('letters that differ only in %s', (_, first, second) => {
  const both = (): Letter[] => [first, second].map((letter) => ({ timestamp, ...letter }))

  it('are both published if the first was removed without a response', async () => {
    const { run, copies } = placeWith(both())
    await run('r1', 'unanswered')
    await run('r2')
    expect(copies).toHaveLength(2)
  })

  it('are not mixed up by a purge when they are redelivered in another order', async () => {
    const letters = both()
    const others = letters.slice(1)
    const broker = placeWith(letters)
    const open = await broker.place.open(2)
    broker.reconnect()
    await open.purge(open.letters.slice(0, 1))
    await open.close()
    expect(letters).toEqual(others)
  })

  it('are not deduplicated by the target, while a repeated copy is', async () => {
    const { place, copies } = placeWith(both())
    const open = await place.open(2)
    await open.publish([...open.letters, ...open.letters], { redriveId: 'r1', target: 'orders' })
    await open.close()
    expect(new Set(copies.map(({ deduplicationId }) => deduplicationId)).size).toBe(2)
  })
})

it.each<[string, Letter, Letter]>([
  ['with the id of its redrive', { timestamp }, { timestamp, headers: { 'msg.redrive-id': 'r1' } }],
  ['without headers or a time', {}, {}],
  ['without headers, with the time of its publisher', { ...stamped }, { ...stamped }],
])('publishes a copy that came back %s, after two unanswered settlements', async (_, letter, back) => {
  const letters = [letter]
  const { run, copies } = placeWith(letters)
  await run('r1', 'fails')
  await run('r2', 'unanswered')
  letters.push(back)
  await run('r3')
  expect(copies.at(-1)?.headers).toMatchObject({ 'msg.redrive-id': 'r3' })
})

it('publishes another record at the same offset of a recreated log', async () => {
  const letters: Letter[] = [{ timestamp }]
  const { run, copies } = placeWith(letters, { staysReadable: true, deliveryId: `${source}-0-0` })
  await run('r1')
  letters.push({ timestamp, body: Buffer.from('y') })
  await run('r2')
  expect(copies).toHaveLength(2)
})

it('recognizes a published dead letter with reordered headers and delivery counters', async () => {
  const letters: Letter[] = [{ timestamp, headers: { a: '1', b: '2' } }]
  const { run, copies } = placeWith(letters)
  await run('r1', 'fails')
  letters[0] = { timestamp, headers: { b: '2', a: '1', 'x-delivery-count': 2, 'x-acquired-count': 2 } }
  await run('r2')
  expect([copies.length, letters.length]).toEqual([1, 0])
})
