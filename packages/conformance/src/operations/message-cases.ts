import { deepStrictEqual, ok } from 'node:assert/strict'
import type { MessageSummary, SearchField } from '@litebus/core/adapter'
import { aMessage, at, deadLettered, leaseAll, messages, only, retried, succeeded } from '../store/support.ts'
import { readAll, type OperationsCase, type OperationsFixture } from './operations-fixture.ts'

const textFields = ['sourceId', 'orderingKey', 'correlationId', 'causationId'] as const
const long = 'é'.repeat(300)
const oddTexts = [
  'a',
  'A',
  'a"b',
  'a"c',
  'a\\',
  '%',
  "'; --",
  '<b>\n\u202e😀',
  '","sourceId":"a',
  `${long}1`,
  `${long}2`,
]

function find(
  { operations }: OperationsFixture,
  text: string,
  ...by: SearchField[]
): Promise<MessageSummary[]> {
  return readAll((range) => operations.find('inbox', { text, by }, range))
}

const ids = (list: readonly { readonly id: string }[]): string[] => list.map(({ id }) => id)

/** Stores five messages of one correlation id: succeeded, dead-lettered, retried, leased and waiting. */
async function storeOnePerState({ inbox }: OperationsFixture): Promise<void> {
  await inbox.append(messages(4, () => ({ correlationId: 'c', headers: { secret: 'hidden' } })))
  const leased = await leaseAll(inbox)
  await inbox.settle([
    ...succeeded(leased.slice(0, 1)),
    deadLettered(at(leased, 1)),
    retried(at(leased, 2), 60_000),
  ])
  await inbox.append([aMessage({ correlationId: 'c' })])
}

/** Operators find messages, and see what holds them up. */
export const messageCases: readonly OperationsCase[] = [
  {
    concern: 'search',
    title: 'finds messages in every state, newest first, with their failures and without their content',
    async run(fixture) {
      await storeOnePerState(fixture)
      const found = await find(fixture, 'c', 'id', ...textFields)
      deepStrictEqual(
        found.map(({ state, failures, bytes }) => [state, failures[0]?.code, bytes]),
        [
          ['awaiting', undefined, 11],
          ['leased', undefined, 11],
          ['retryScheduled', 'BOOM', 11],
          ['parked', 'POISON', 11],
          ['succeeded', undefined, 11],
        ],
      )
      ok(!/hidden|body/u.test(JSON.stringify(found)))
    },
  },
  ...textFields.map((field): OperationsCase => ({
    concern: 'search',
    title: `matches ${field} exactly, whatever it contains, and not a header of that name`,
    async run(fixture) {
      const headers = { first: '}"', [field]: 'a' }
      const stored = oddTexts.map((text) => aMessage({ [field]: text, headers }))
      await fixture.inbox.append([...stored, aMessage({ headers })])
      for (const [index, text] of oddTexts.entries())
        deepStrictEqual(ids(await find(fixture, text, field)), [at(stored, index).id], text)
      deepStrictEqual(await find(fixture, 'a', ...textFields.filter((other) => other !== field)), [])
    },
  })),
  {
    concern: 'search',
    title: 'lists a message once if several fields match',
    async run(fixture) {
      const first = aMessage()
      const { id } = first
      const stored = [first, aMessage({ orderingKey: id, sourceId: id }), aMessage({ correlationId: id })]
      await fixture.inbox.append(stored)
      deepStrictEqual(ids(await find(fixture, id, 'id', ...textFields)), ids(stored).reverse())
    },
  },
  {
    concern: 'search',
    title: 'finds a message only by its id after retention has deleted its payload',
    async run(fixture) {
      const { inbox, operations } = fixture
      const message = aMessage({ correlationId: 'c' })
      await inbox.append([message])
      await inbox.settle(succeeded(await leaseAll(inbox)))
      await fixture.pass(20)
      ok((await operations.oldestPayloadAgeMs('inbox')) > 0)
      await inbox.runRetention({ retentionMs: 0 })
      deepStrictEqual(await operations.oldestPayloadAgeMs('inbox'), 0)
      deepStrictEqual(await find(fixture, 'c', 'correlationId'), [])
      deepStrictEqual(only(await find(fixture, message.id, 'id')).bytes, undefined)
    },
  },
  {
    concern: 'ordering keys',
    title: 'lists a blocked key per tenant and group, with its dead letter and the number waiting',
    async run({ inbox, operations }) {
      const scopes = [{}, { tenantId: 't' }, { group: 'mail' }].map((scope) => ({
        ...scope,
        orderingKey: 'k',
      }))
      const heads = scopes.map((scope) => aMessage(scope))
      await inbox.append([...heads, aMessage()])
      const leased = [...(await leaseAll(inbox)), ...(await leaseAll(inbox, { group: 'mail' }))]
      await inbox.settle(leased.map((envelope) => deadLettered(envelope)))
      await inbox.append(scopes.flatMap((scope, index) => messages(index, () => scope)))
      const blocked = await readAll((range) => operations.blockedKeys('inbox', range))
      deepStrictEqual(
        blocked.map(({ blockedBy, deadLetters, waiting }) => [blockedBy.id, deadLetters, waiting]),
        heads.map(({ id }, index) => [id, 1, index]),
      )
      deepStrictEqual(await operations.blockedKeys('outbox', { limit: 1 }), [])
    },
  },
  {
    concern: 'ordering keys',
    title: 'names the message for which another one waits',
    async run({ inbox, operations }) {
      const stored = messages(3, () => ({ orderingKey: 'k' }))
      const [first = '', , last = ''] = ids(stored)
      await inbox.append(stored)
      deepStrictEqual(await operations.waitsFor('inbox', first), undefined)
      deepStrictEqual((await operations.waitsFor('inbox', last))?.id, first)
      await inbox.settle([deadLettered(only(await leaseAll(inbox, { maxPerKey: 1 })))])
      deepStrictEqual((await operations.waitsFor('inbox', last))?.state, 'parked')
    },
  },
  {
    concern: 'activity',
    title: 'counts the due messages of each group',
    async run(fixture) {
      await storeOnePerState(fixture)
      await fixture.inbox.append(messages(2, () => ({ group: 'mail' })))
      deepStrictEqual(await fixture.operations.backlogs('inbox'), [
        { group: 'default', due: 1, hasProcessor: true },
        { group: 'mail', due: 2, hasProcessor: false },
      ])
    },
  },
  {
    concern: 'activity',
    title: 'counts each message of the window once, except delayed ones',
    async run(fixture) {
      const { inbox, operations } = fixture
      deepStrictEqual((await operations.activity('inbox', 600_000, 60)).cohorts, [])
      await storeOnePerState(fixture)
      await inbox.append([aMessage({ visibility: { afterMs: 600_000 } })])
      const { from, to, cohorts } = await operations.activity('inbox', 600_000, 60)
      const counts = { succeeded: 0, parked: 0, unfinished: 0 }
      for (const { count, end } of cohorts) counts[end?.state ?? 'unfinished'] += count
      deepStrictEqual([to - from, counts], [600_000, { succeeded: 1, parked: 1, unfinished: 3 }])
    },
  },
]
