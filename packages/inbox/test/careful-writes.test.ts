import { runInNewContext } from 'node:vm'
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
  ['a response', { answer: new Response() }, 'message.answer: a Response becomes {}'],
  ['a file', { upload: new File(['secret'], 'a.txt') }, 'message.upload: a File becomes {}'],
  ['a URL', { link: new URL('https://example.org') }, 'message.link: a URL becomes the result of its toJSON'],
  [
    'a private field',
    new (class Money {
      #cents = 5
      currency = 'EUR'
      get cents() {
        return this.#cents
      }
    })(),
    'message: a Money loses its methods, accessors and private fields',
  ],
  ['a sparse array', new Array<number>(1), 'message[0]: undefined becomes null'],
  [
    'the last of many values',
    { lines: new Array<number>(20_000).fill(1), total: Number.NaN },
    'message.total: NaN becomes null',
  ],
] as const

describe('a message that JSON would change', () => {
  it.each(changed)('because of %s is refused with its path', async (_, message, loss) => {
    const { inbox, count } = inboxWith({})
    await expect(inbox.accept(anything, message)).rejects.toMatchObject({
      code: 'PAYLOAD_INVALID',
      message: expect.stringContaining(`found ${loss};`),
    })
    expect(await count()).toBe(0)
  })

  it('is written without a warning if strictPayloads is false', async () => {
    const { inbox, logged, count } = inboxWith({ strictPayloads: false })
    for (const [, message] of changed) await inbox.accept(anything, message)
    expect(await count()).toBe(changed.length)
    expect(logged).toEqual([])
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
    const { inbox } = inboxWith({ contracts: [dated] })
    const dates = Array.from({ length: 9 }, () => new Date(0))
    await inbox.accept(dated, { dates })
    await expect(inbox.accept(dated, { dates, last })).rejects.toThrow(loss)
  })

  it.each([
    ['plain values', { a: [1, 'ž 🎉', null, true], b: undefined }],
    [
      'an instance of a class without methods',
      new (class Dto {
        id = 7
      })(),
    ],
    ['an object without a prototype', Object.assign(Object.create(null), { id: 7 })],
    ['an object of another realm', runInNewContext('({ lines: [{ id: 7 }] })')],
    ['a lone surrogate, which JSON escapes', '\ud800'],
    ['two equal objects', [{ a: 1 }, { a: 1 }]],
  ])('is not reported for %s', async (_, message) => {
    const { inbox, count } = inboxWith({})
    await inbox.accept(anything, message)
    expect(await count()).toBe(1)
  })
})
