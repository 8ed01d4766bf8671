import { describe, expect, it } from '@jest/globals'
import { defineContract, silentLogger, type LogFields } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createInbox, type InboxOptions } from '../src/index.ts'

const anything = defineContract<unknown>({ name: 'anything', version: 1 })

function inboxWith(options: Partial<InboxOptions<never>>) {
  const storage = memoryStorage()
  const logged: [string, LogFields | undefined][] = []
  const logger = { ...silentLogger, warn: (text: string, fields?: LogFields) => logged.push([text, fields]) }
  const inbox = createInbox({ store: storage.inbox, contracts: [anything], logger, ...options })
  const count = async () => (await storage.inbox.statusCounts()).awaiting
  return { storage, inbox, logged, count }
}

describe('a writer that requires a transaction', () => {
  it('refuses a write without one before anything is written, alone and in a batch', async () => {
    const { storage, inbox, count } = inboxWith({ requireTransaction: true })
    const refusal = { code: 'INVALID_OPERATION', message: expect.stringContaining('pass { transaction }') }
    await expect(inbox.accept(anything, 1)).rejects.toMatchObject(refusal)
    await expect(inbox.acceptBatch([{ contract: anything, message: 1 }])).rejects.toMatchObject(refusal)
    expect(await count()).toBe(0)
    await storage.transaction(async (transaction) => {
      await inbox.accept(anything, 1, { transaction: transaction as never })
    })
    expect(await count()).toBe(1)
  })
})

const changed = [
  ['a map', { lines: new Map([['secret', 1]]) }, 'message.lines: a Map becomes {}'],
  ['a set', { tags: new Set(['secret']) }, 'message.tags: a Set becomes {}'],
  ['NaN', { total: [1, Number.NaN] }, 'message.total[1]: NaN becomes null'],
  ['infinity', -Infinity, 'message: -Infinity becomes null'],
  ['a date', { order: { placed: new Date(0) } }, 'message.order.placed: a Date becomes text'],
  ['an invalid date', { at: new Date(Number.NaN) }, 'message.at: an invalid Date becomes null'],
  [
    'several values',
    { at: new Date(0), lines: [{ total: Number.NaN }, new Map()] },
    'message.at: a Date becomes text, message.lines[0].total: NaN becomes null, message.lines[1]: a Map becomes {}',
  ],
  [
    'a value under a key that may be personal data',
    { 'ann@example.org': Number.NaN },
    'message.*: NaN becomes null',
  ],
  ['an undefined array element', [undefined], 'message[0]: undefined becomes null'],
  ['a function', { send: () => 1 }, 'message.send: a function is left out'],
  ['bytes', { image: new Uint8Array(2) }, 'message.image: bytes become an object'],
  ['a buffer', { image: new ArrayBuffer(2) }, 'message.image: bytes become an object'],
  ['a sparse array', new Array<number>(1), 'message[0]: undefined becomes null'],
  [
    'the last of many values',
    { lines: new Array<number>(20_000).fill(1), total: Number.NaN },
    'message.total: NaN becomes null',
  ],
] as const

describe('a message that JSON would change', () => {
  it.each(changed)(
    'because of %s is refused by a strict writer, which names the path',
    async (_, message, loss) => {
      const { inbox, count } = inboxWith({ strictPayloads: true })
      await expect(inbox.accept(anything, message)).rejects.toMatchObject({
        code: 'PAYLOAD_INVALID',
        message: expect.stringContaining(`found ${loss};`),
      })
      expect(await count()).toBe(0)
    },
  )

  it('is written by a non-strict writer, and logged once per contract without its content', async () => {
    const { inbox, logged, count } = inboxWith({})
    for (const [, message] of changed.filter(([name]) => name !== 'a function'))
      await inbox.accept(anything, message)
    expect(await count()).toBe(changed.length - 1)
    expect(logged).toEqual([
      [
        'JSON serialization changes a message: its receiver gets different values',
        { contractName: 'anything', contractVersion: 1, loss: 'message.lines: a Map becomes {}' },
      ],
    ])
  })

  it('is logged regardless of how many messages of its contract were written before', async () => {
    const { inbox, logged } = inboxWith({})
    await inbox.acceptBatch(Array.from({ length: 500 }, () => ({ contract: anything, message: 1 })))
    await inbox.accept(anything, Number.NaN)
    expect(logged.map(([, fields]) => fields?.['loss'])).toEqual(['message: NaN becomes null'])
  })

  it.each([
    [new Map(), 'message.last: a Map becomes {}'],
    [new Date(0), 'a Date becomes text'],
  ])('is refused for %p even if it follows dates that its schema restores', async (last, loss) => {
    const validate = (value: unknown) => {
      const { dates, ...rest } = value as { readonly dates: readonly string[] }
      return { value: { dates: dates.map((date) => new Date(date)), ...rest } }
    }
    const schema = { '~standard': { version: 1, vendor: 'test', validate } } as const
    const dated = defineContract<unknown>({ name: 'dated', version: 1, schema })
    const { inbox } = inboxWith({ contracts: [dated], strictPayloads: true })
    const dates = Array.from({ length: 9 }, () => new Date(0))
    await inbox.accept(dated, { dates })
    await expect(inbox.accept(dated, { dates, last })).rejects.toThrow(loss)
  })

  it.each([
    ['plain values', { a: [1, 'ž 🎉', null, true], b: undefined }],
    ['an object with toJSON', { price: { toJSON: () => '1.20' } }],
    ['a lone surrogate, which JSON escapes', '\ud800'],
    ['two equal objects', [{ a: 1 }, { a: 1 }]],
  ])('is not reported for %s', async (_, message) => {
    const { inbox, count } = inboxWith({ strictPayloads: true })
    await inbox.accept(anything, message)
    expect(await count()).toBe(1)
  })
})
