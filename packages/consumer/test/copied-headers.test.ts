import { describe, expect, it } from '@jest/globals'
import { reject, retry } from '@litebus/core'
import { bench, contractHeaders } from './arrange.ts'

const headers = {
  ...contractHeaders,
  table: { a: 1, deep: { b: 'c' } },
  list: [1, 'two', new Uint8Array([3])],
  bytes: new Uint8Array([0xff, 0xfe]),
  buffer: Buffer.from([0xff]),
  text: new TextEncoder().encode('ž'),
  at: new Date(0),
  big: 2n ** 60n,
  flag: false,
}

describe('headers of copies', () => {
  it('match the original at each attempt and in the dead letter', async () => {
    const { clock, consumer, put, seen, waiting } = bench()
    const subject = consumer(() => retry({ code: 'LATER', afterMs: 1 }), {
      retry: { mode: 'brokerDelayed', maxAttempts: 3, deadLetterDestination: 'orders.dead' },
    })
    put({ messageId: 'a', headers })
    await subject.start()
    await clock.advance(1000)
    const attempts = seen.map(({ context }) => context.headers)
    expect(attempts).toHaveLength(3)
    expect(attempts[0]).toMatchObject({
      table: '{"a":1,"deep":{"b":"c"}}',
      list: '[1,"two","Aw=="]',
      buffer: '"/w=="',
    })
    expect(attempts.slice(1)).toEqual([attempts[0], attempts[0]])
    expect(waiting('orders.dead')[0]?.headers).toMatchObject(attempts[0] ?? {})
    await subject.stop()
  })

  it('that are too long as text are left out, so that the copy can be read', async () => {
    const { clock, consumer, put, seen } = bench()
    const subject = consumer(() => retry({ code: 'LATER', afterMs: 1 }), {
      retry: { mode: 'brokerDelayed', maxAttempts: 2, deadLetterDestination: 'orders.dead' },
    })
    put({
      messageId: 'a',
      headers: { ...contractHeaders, bytes: new Uint8Array(8000).fill(255), note: 'kept', roles: ['admin'] },
    })
    await subject.start()
    await clock.advance(1000)
    const kept = { note: 'kept', roles: '["admin"]' }
    expect(seen.map(({ context }) => context.headers)).toMatchObject([kept, kept])
    await subject.stop()
  })
})

describe('deadLetterHeaders', () => {
  const sent = {
    messageId: 'a',
    orderingKey: 'customer 7',
    headers: {
      ...contractHeaders,
      'litebus-ordering-key': 'customer 7',
      'litebus-idempotency-key': 'order 7',
      note: 'n',
      'X-Api-Key': 'hunter2',
    },
  }

  it.each([
    [{ without: ['Litebus-Ordering-Key', 'litebus-idempotency-key'] }, ['note'], undefined],
    [{ only: ['litebus-ordering-key'] }, ['litebus-ordering-key'], 'customer 7'],
    [{ only: ['x-api-key'] }, ['X-Api-Key'], undefined],
    [{ only: [] }, [], undefined],
    [{}, ['litebus-ordering-key', 'litebus-idempotency-key', 'note'], 'customer 7'],
  ])('with %j keeps the headers %j', async (deadLetterHeaders, names, orderingKey) => {
    const { clock, consumer, put, waiting } = bench()
    const subject = consumer(() => reject({ code: 'NEVER' }), { deadLetterHeaders })
    put(sent)
    await subject.start()
    await clock.advance(1)
    const [dead] = waiting('orders.dead')
    const hop = Object.keys(dead?.headers ?? {}).filter((name) => name.startsWith('msg.'))
    expect(new Set(Object.keys(dead?.headers ?? {}))).toEqual(
      new Set([...Object.keys(contractHeaders), ...names, ...hop]),
    )
    expect(dead?.orderingKey).toBe(orderingKey)
    expect(hop).toHaveLength(7)
    await subject.stop()
  })

  it('refuses anything but a list of names, and reports every fault', () => {
    const { consumer } = bench()
    const wrong = { only: ['', 1 as unknown as string], without: ['note'] }
    expect(() => consumer(() => undefined, { deadLetterHeaders: wrong })).toThrow(/only.*empty.*only.*number/)
    const misspelt = { onyl: [] } as unknown as typeof wrong
    expect(() => consumer(() => undefined, { deadLetterHeaders: misspelt })).toThrow(/onyl/)
  })
})
