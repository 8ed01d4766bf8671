import { deserialize, serialize } from 'node:v8'
import { expect, test } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  silentLogger,
  type MessageContract,
  type InboxStore,
} from '@litebus/core'
import { createInbox, createInboxProcessor, type InboxOptions } from '@litebus/inbox'

interface Appointment {
  readonly at: Date
  readonly note?: string | undefined
}

const json = defineContract<unknown>({ name: 'json', version: 1 })
/** As a schema with `z.coerce.date()` would. */
const dated = defineContract<Appointment>({
  name: 'dated',
  version: 1,
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => {
        const { at, ...rest } = value as Appointment
        return { value: { ...rest, at: new Date(at) } }
      },
    },
  },
})
const structured = defineContract<unknown>({
  name: 'structured',
  version: 1,
  serializer: { contentType: 'application/x-v8', serialize, deserialize },
})
const contracts = [json, dated, structured]
const at = new Date('2026-01-02T03:04:05.678Z')
const circular: { self?: unknown } = {}
circular.self = circular
const tenMegabytes = 'ž'.repeat(5 * 1024 * 1024)

/** Writes a message, and returns what its handler gets and what was logged over it. */
async function carry<TTransaction>(
  store: InboxStore<TTransaction>,
  { contract, message }: { readonly contract: MessageContract<unknown>; readonly message: unknown },
  options: Pick<InboxOptions<never>, 'maxMessageBytes'> = {},
) {
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (_: string, fields?: object) => warnings.push(fields) }
  const arrived: unknown[] = []
  const handlers = contracts.map((one) =>
    defineHandler({ contract: one, handle: (body) => void arrived.push(body) }),
  )
  await using worker = createInboxProcessor({ store, handlers, logger: silentLogger, retention: false })
  await createInbox({ store, contracts, logger, ...options }).accept(contract, message)
  await worker.processPending()
  return { arrived, warnings }
}

/** What every store has to do with the values that messages have. */
export function describeValues<TTransaction>(open: () => InboxStore<TTransaction>): void {
  const plain = [
    ['emoji and letters', '👩‍👩‍👧 ž 漢'],
    ['a lone surrogate', { text: 'a\ud83d' }],
    ['the largest exact integer', Number.MAX_SAFE_INTEGER],
    ['text of 10 MB', tenMegabytes],
  ] as const
  test.each(plain)('%s arrives as it was written', async (_, message) => {
    const options = { maxMessageBytes: 11 * 1024 * 1024 }
    const { arrived, warnings } = await carry(open(), { contract: json, message }, options)
    expect(arrived).toHaveLength(1)
    // Not by toEqual, which would print all of it.
    expect(arrived[0] === message || JSON.stringify(arrived[0]) === JSON.stringify(message)).toBe(true)
    expect(warnings).toEqual([])
  })

  test('an undefined property arrives as a missing one', async () => {
    const message = { a: 1, b: undefined }
    const { arrived } = await carry(open(), { contract: json, message })
    expect(arrived).toStrictEqual([{ a: 1 }])
  })

  test('a date arrives as a Date when the schema converts its string', async () => {
    const message: Appointment = { at, note: undefined }
    const contract = dated as MessageContract<unknown>
    const { arrived, warnings } = await carry(open(), { contract, message })
    expect(arrived).toStrictEqual([{ at }])
    expect(warnings).toEqual([])
  })

  test('a serializer of the contract preserves values that JSON cannot', async () => {
    const message = { at, counts: new Map([['a', 2n ** 80n]]), total: Number.NaN, tags: new Set(['ž']) }
    const { arrived } = await carry(open(), { contract: structured, message })
    expect(arrived).toStrictEqual([message])
  })

  test('values that JSON lacks keep their types', async () => {
    const message = { at, counts: new Map([['a', 2n ** 80n]]), total: Number.NaN, list: [undefined] }
    const { arrived, warnings } = await carry(open(), { contract: json, message })
    expect(arrived).toStrictEqual([message])
    expect(warnings).toEqual([])
  })

  const refused: readonly (readonly [string, unknown, string])[] = [
    ['text of 10 MB, by default', tenMegabytes, 'found 10485762; raise maxMessageBytes'],
    ['nothing', undefined, 'found undefined; send null'],
    [
      'a promise that nobody awaited',
      Promise.resolve(1),
      'found message: an instance of Promise; convert it',
    ],
    ['what contains itself', circular, 'found message.self: a value that contains itself; convert it'],
  ]
  test.each(refused)('%s is refused before anything is written', async (_, message, sentence) => {
    const store = open()
    const before = await store.statusCounts()
    await expect(carry(store, { contract: json, message })).rejects.toThrow(sentence)
    expect(await store.statusCounts()).toEqual(before)
  })
}
