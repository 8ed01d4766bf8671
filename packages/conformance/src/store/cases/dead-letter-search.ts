import { deepStrictEqual } from 'node:assert/strict'
import type { MessageStore } from '@litebus/core'
import type { DeadLetterRecord, DeadLetterSearch, NewMessage } from '@litebus/core/adapter'
import { normalizeError } from '@litebus/core/internal'
import { aMessage, at, deadLettered, leaseAll, messages, only, retried, type StoreCase } from '../support.ts'

const common: Pick<StoreCase, 'concern'> = {
  concern: 'dead-letter search',
}

const cause = {
  contractName: 'orders.placed',
  group: 'default',
  category: 'VALIDATION',
  code: 'POISON',
} as const

async function read(
  store: MessageStore,
  search: DeadLetterSearch,
  { limit = 100, history = false } = {},
): Promise<readonly DeadLetterRecord[]> {
  const records: DeadLetterRecord[] = []
  for await (const record of store.deadLetters.read(search, { limit, history })) records.push(record)
  return records
}

async function park(
  store: MessageStore,
  failure: { readonly text?: string; readonly code?: string },
  over: Partial<NewMessage> = {},
): Promise<string> {
  const message = aMessage(over)
  await store.append([message])
  const envelope = only(await leaseAll(store, { group: over.group ?? 'default' }))
  await store.settle([{ ...deadLettered(envelope), ...failure }])
  return message.id
}

/** Cases for `MessageStore.deadLetters`. */
export const deadLetterSearchCases: readonly StoreCase[] = [
  {
    ...common,
    title: 'counts by cause, with the most frequent errors first',
    async run({ inbox }) {
      for (const text of ['no address', 'no stock', 'order 7: HTTP 503', 'order a-1234: HTTP 503'])
        await park(inbox, { text })
      for (let count = 0; count < 3; count += 1) await park(inbox, {})
      await park(inbox, { code: 'OTHER' })
      await park(inbox, {}, { group: 'mail' })
      await park(inbox, {}, { contractName: 'other' })
      await inbox.append(messages(1))
      const records = await read(inbox, {})
      const counts = (await inbox.deadLetters.count({}, { maxErrors: 2 })).toSorted(
        (a, b) => b.count - a.count,
      )
      deepStrictEqual(
        counts.map(({ count }) => count),
        [7, 1, 1, 1],
      )
      const { errors, ...largest } = at(counts, 0)
      deepStrictEqual(largest, {
        ...cause,
        count: 7,
        attempts: 1,
        oldest: at(records, 0).endedAt,
        newest: at(records, 6).endedAt,
      })
      deepStrictEqual(errors, [
        { text: 'order *: HTTP 503', sample: 'order 7: HTTP 503', count: 2 },
        { text: 'no address', sample: 'no address', count: 1 },
      ])
    },
  },
  {
    ...common,
    title: 'normalizes error texts as normalizeError does',
    async run({ inbox }) {
      const texts = [
        'Status: 404, code 5031, http 50, returned 500-x, answered 503* 7*',
        'barcode 123 x-code 123 a1-code 123 (code 123) code code 200',
        'Größe1ä ٣ 注文12 ſ1 a_1 -1.5e3\n10.0.0.1:5432 ab1c',
        String.raw`50% \1 'q' "$1" \ *`,
      ]
      for (const text of texts) {
        const id = await park(inbox, { text })
        const search = { ids: [id], errors: [normalizeError(text)] }
        const { errors } = only(await inbox.deadLetters.count(search, { maxErrors: 1 }))
        deepStrictEqual(only(errors).text, normalizeError(text))
      }
    },
  },
  {
    ...common,
    title: 'applies each filter to counts and records alike',
    async run(fixture) {
      const { inbox } = fixture
      const odd = String.raw`a"b\'%,{}`
      const first = await park(inbox, { text: 'order one is late' }, { headers: { sourceId: odd } })
      await fixture.pass(20)
      const over = { contractName: 'other', group: 'mail', tenantId: odd, orderingKey: odd, sourceId: odd }
      const second = await park(inbox, { text: 'order 12 is late' }, { ...over, contentType: 'text/plain' })
      const { endedAt } = at(await read(inbox, {}), 1)
      const expected: readonly (readonly [DeadLetterSearch, ...string[]])[] = [
        [{}, first, second],
        [{ ids: [second, 'no UUID'] }, second],
        [{ ids: [] }],
        [{ sourceIds: [odd] }, second],
        [{ sourceIds: [first, second, '\0'] }, first],
        [{ contracts: ['other', '\0'] }, second],
        [{ tenants: [''] }, first],
        [{ groups: ['default'] }, first],
        [{ groups: ['mail', ''] }, second],
        [{ orderingKeys: [odd, '\0'] }, second],
        [{ causes: [cause] }, first],
        [
          {
            causes: [
              { ...cause, code: 'OTHER' },
              { ...cause, group: 'mail' },
            ],
          },
        ],
        [{ causes: [] }],
        [{ errors: ['12 is', 'one'] }, first, second],
        [{ errors: ['order * is'] }, second],
        [{ errors: ['order * is', 'one is'] }, first, second],
        [{ errors: ['order * late'] }],
        [{ errors: [cause.code] }, first, second],
        [{ errors: [cause.code.slice(1)] }],
        [{ errors: ['', '%', '_*', '\0'] }],
        [{ from: endedAt }, second],
        [{ before: endedAt }, first],
        [{ tenants: [odd], groups: ['default'] }],
      ]
      for (const [search, ...ids] of expected) {
        const found = (await read(inbox, search)).map(({ message }) => message.id)
        const { length } = await inbox.deadLetters.count(search, { maxErrors: 0 })
        deepStrictEqual({ search, found, length }, { search, found: ids, length: ids.length })
      }
    },
  },
  {
    ...common,
    title: 'reads the size instead of the body, and earlier failures only on request',
    async run({ inbox }) {
      await inbox.append([aMessage({ body: Buffer.alloc(100_000) })])
      await inbox.settle([retried(only(await leaseAll(inbox)))])
      await inbox.settle([deadLettered(only(await leaseAll(inbox)))])
      for (const history of [false, true]) {
        const { message, bytes, failures, attempts } = only(await read(inbox, {}, { history }))
        deepStrictEqual([message.body.byteLength, bytes, attempts], [0, 100_000, 2])
        deepStrictEqual(
          failures.map(({ code }) => code),
          history ? ['BOOM', 'POISON'] : ['POISON'],
        )
      }
    },
  },
  {
    ...common,
    title: 'reads thousands in order, up to the limit',
    async run({ inbox }) {
      const all = messages(2100)
      for (let start = 0; start < all.length; start += 700) {
        await inbox.append(all.slice(start, start + 700))
        await inbox.settle((await leaseAll(inbox)).map((envelope) => deadLettered(envelope)))
      }
      deepStrictEqual(
        (await read(inbox, {}, { limit: 2050 })).map(({ message }) => message.id),
        all.slice(0, 2050).map(({ id }) => id),
      )
    },
  },
]
