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

const lost = [
  ['a function', { send: () => 1 }, 'message.send: a function'],
  ['a blob', { image: new Blob(['a']) }, 'message.image: an instance of Blob'],
  ['a file', { upload: new File(['secret'], 'a.txt') }, 'message.upload: an instance of File'],
  ['a huge integer', [10n ** 10_000n], 'message[0]: a bigint of more than 10000 digits'],
  ['a value under a key that may be personal data', { 'ann@example.org': Symbol() }, 'message.*: a symbol'],
  [
    'several values',
    { at: new Date(0), lines: [{ answer: new Response() }, /a/] },
    'message.lines[0].answer: an instance of Response, message.lines[1]: an instance of RegExp',
  ],
  [
    'a private field',
    new (class Money {
      #cents = 5
      currency = 'EUR'
      get cents() {
        return this.#cents
      }
    })(),
    'message: an instance of Money',
  ],
  [
    'the last of many values',
    { lines: new Array<number>(20_000).fill(1), total: () => 1 },
    'message.total: a function',
  ],
] as const

describe('a message that cannot be stored whole', () => {
  it.each(lost)('because of %s is refused with its path', async (_, message, loss) => {
    const { inbox, count } = inboxWith({})
    await expect(inbox.accept(anything, message)).rejects.toMatchObject({
      code: 'PAYLOAD_INVALID',
      message: expect.stringContaining(`found ${loss};`),
    })
    expect(await count()).toBe(0)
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
