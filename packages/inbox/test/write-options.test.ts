import { describe, expect, it } from '@jest/globals'
import { defineContract, type Inbox, type WriteItem } from '@litebus/core'
import type { MemoryTransaction } from '@litebus/storage-memory'
import { createInbox } from '../src/index.ts'
import { bench, orderPlaced } from './arrange.ts'

const order = { id: '1' }
const text = (value: string): Uint8Array => new TextEncoder().encode(value)

describe('the options of a write', () => {
  it.each([
    [
      'an undefined transaction',
      { transaction: undefined },
      'expected transaction to have a value, found undefined; pass the open transaction',
    ],
    ['an undefined idempotency key', { idempotency: undefined }, 'expected idempotency to have a value'],
    ['a misspelt transaction', { transation: {} }, 'expected no write option transation'],
    ['a transaction in place of the options', { isOpen: true }, 'expected no write option isOpen'],
  ])('refuse %s, and nothing is written', async (_what, options, fault) => {
    const { inbox, rows } = bench()
    const refused = { code: 'OPTIONS_INVALID', faults: [expect.stringContaining(fault)] }
    await expect(inbox.accept(orderPlaced, order, options as never)).rejects.toMatchObject(refused)
    const item = { contract: orderPlaced, message: order }
    await expect(inbox.acceptBatch([item], options as never)).rejects.toMatchObject({
      code: 'OPTIONS_INVALID',
    })
    const slot = { ...item, options } as unknown as WriteItem
    await expect(inbox.acceptBatch([slot])).rejects.toMatchObject({ code: 'OPTIONS_INVALID' })
    expect(await rows()).toEqual([])
  })

  it.each<[string, object, string]>([
    ['an ordering key', { orderingKey: 'k' }, 'expected orderingKey in the options of its message'],
    ['a transaction', { transaction: {} }, 'expected transaction in the options of the whole batch'],
  ])('refuse %s set directly on a batch item, where it would be ignored', async (_what, beside, fault) => {
    const { inbox, rows } = bench()
    const items = [{ contract: orderPlaced, message: order, ...beside }]
    await expect(inbox.acceptBatch(items)).rejects.toMatchObject({
      code: 'OPTIONS_INVALID',
      faults: [expect.stringContaining(fault)],
    })
    expect(await rows()).toEqual([])
  })

  it.each<[string, (inbox: Inbox<MemoryTransaction>) => Promise<unknown>]>([
    ['no contract', (inbox) => inbox.accept(undefined as never, order)],
    ['the name of a contract', (inbox) => inbox.accept('order-placed' as never, order)],
    ['a list of options', (inbox) => inbox.accept(orderPlaced, order, [] as never)],
    ['no batch', (inbox) => inbox.acceptBatch(null as never)],
    ['a null batch item', (inbox) => inbox.acceptBatch([null] as never)],
  ])('refuse %s with a code, and say what was expected', async (_what, write) => {
    const { inbox, rows } = bench()
    await expect(write(inbox)).rejects.toMatchObject({
      code: 'OPTIONS_INVALID',
      faults: [expect.stringMatching(/^expected .*(?:found|list)/u)],
    })
    expect(await rows()).toEqual([])
  })

  it.each<[string, object]>([
    ['headers', { headers: null }],
    ['headers', { headers: ['a'] }],
    ['headers', { headers: 'a' }],
    ['headers', { headers: new Map([['a', 'b']]) }],
    ['trace', { trace: 'a' }],
    ['visibility', { visibility: { at: new Date(), afterMs: 1 } }],
    ['visibility', { visibility: {} }],
    ['from', { from: {} }],
    ['from', { sendKey: 'a' }],
  ])('refuse a value of %s that would be ignored: %j', async (name, options) => {
    const { inbox, rows } = bench()
    await expect(inbox.accept(orderPlaced, order, options as never)).rejects.toMatchObject({
      code: 'ARGUMENT_INVALID',
      message: expect.stringContaining(`expected ${name}`) as unknown,
    })
    expect(await rows()).toEqual([])
  })

  it.each([Promise.resolve(order), new WeakSet()])(
    'are not needed to refuse a message that JSON would turn into {}: %p',
    async (message) => {
      const { inbox, rows } = bench()
      const contract = defineContract<unknown>({ name: 'anything', version: 1 })
      const anything = createInbox({ store: bench().storage.inbox, contracts: [contract] })
      await expect(anything.accept(contract, message)).rejects.toMatchObject({ code: 'PAYLOAD_INVALID' })
      await expect(inbox.accept(orderPlaced, message as never)).rejects.toMatchObject({
        code: 'PAYLOAD_INVALID',
      })
      expect(await rows()).toEqual([])
    },
  )

  it('may be left out altogether', async () => {
    const { inbox } = bench()
    expect((await inbox.accept(orderPlaced, order, undefined)).outcome).toBe('accepted')
    expect(await inbox.acceptBatch([{ contract: orderPlaced, message: order }], undefined)).toHaveLength(1)
  })
})

describe('received bytes', () => {
  it.each([
    ['are not UTF-8', Uint8Array.from([0x7b, 0x22, 0xff, 0x22, 0x7d])],
    ['are not JSON', text('{"id":')],
    ['are empty', new Uint8Array()],
    ['are refused by the schema', text('{"id":1}')],
  ])('that %s are refused before they are written', async (_what, body) => {
    const { inbox, rows } = bench()
    await expect(inbox.accept(orderPlaced, order, { body })).rejects.toMatchObject({
      code: 'PAYLOAD_INVALID',
    })
    expect(await rows()).toEqual([])
  })

  it('that are not a byte array are refused', async () => {
    const { inbox } = bench()
    await expect(inbox.accept(orderPlaced, order, { body: '{}' as never })).rejects.toMatchObject({
      code: 'ARGUMENT_INVALID',
    })
  })

  it('that can be read are stored as they are', async () => {
    const { inbox, storage } = bench()
    const body = text(' { "id" : "\\u0031" }\n')
    await inbox.accept(orderPlaced, order, { body })
    const { envelopes } = await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 1000, maxAttempts: 1 })
    expect(Buffer.from(envelopes[0]?.message.body ?? []).equals(body)).toBe(true)
  })

  it('that the caller has validated are not validated again', async () => {
    const { inbox } = bench()
    const options = { body: text('?'), bodyIsValidated: true }
    const receipt = await inbox.accept(orderPlaced, order, options)
    expect(receipt.outcome).toBe('accepted')
  })
})
