import { deepStrictEqual } from 'node:assert/strict'
import type { MessageFilter } from '@litebus/core'
import { aMessage, aRequest, at, deadLettered, messages, rejects, type StoreCase } from '../support.ts'

/** Invalid input from an operator or an untyped caller. */
const wrongFilters: readonly object[] = [
  { state: ['parked'] },
  { states: ['dead'] },
  { states: 'parked' },
  { ids: ['order-1'] },
  { ids: aMessage().id },
  { contracts: [1] },
  { tenants: null },
  { orderingKey: 7 },
  { orderingKey: 'a\0' },
  { failureCode: '\ud800' },
  { createdFrom: '2026-01-01' },
  { createdBefore: new Date(Number.NaN) },
]

/** Cases for invalid operator input: an ignored filter would requeue or delete too much. */
export const administrationInputCases: readonly StoreCase[] = [
  {
    concern: 'administration',
    title: 'refuses a filter that it does not understand, and touches nothing',
    async run({ inbox }) {
      await inbox.append(messages(2))
      await inbox.settle([deadLettered(at((await inbox.lease(aRequest({ limit: 1 }))).envelopes, 0))])
      for (const filter of wrongFilters as readonly MessageFilter[]) {
        for (const refused of [
          () => inbox.query(filter),
          () => inbox.requeue(filter),
          () => inbox.purge(filter, { all: true }),
        ]) {
          await rejects(refused(), 'ARGUMENT_INVALID')
        }
      }
      deepStrictEqual(await inbox.purge({ states: [] }), 0)
      const { awaiting, parked } = await inbox.statusCounts()
      deepStrictEqual([awaiting, parked], [1, 1])
    },
  },
  {
    concern: 'administration',
    title: 'refuses an undefined filter value, and changes nothing for it',
    async run({ inbox }) {
      await inbox.append(messages(2))
      await inbox.settle([deadLettered(at((await inbox.lease(aRequest({ limit: 1 }))).envelopes, 0))])
      const missing = { tenants: undefined } as never as MessageFilter
      await rejects(inbox.query(missing), 'ARGUMENT_INVALID')
      await rejects(inbox.requeue(missing), 'ARGUMENT_INVALID')
      await rejects(inbox.purge(missing), 'ARGUMENT_INVALID')
      await rejects(inbox.purge({ ...missing, states: ['awaiting'] }), 'ARGUMENT_INVALID')
      deepStrictEqual(await inbox.purge({ states: ['awaiting'] }), 1)
      await inbox.requeue({})
      const { awaiting, parked } = await inbox.statusCounts()
      deepStrictEqual([awaiting, parked], [1, 0])
    },
  },
  {
    concern: 'administration',
    title: 'refuses a limit, a cursor, an id or a time to keep that cannot be',
    async run({ inbox }) {
      await inbox.append(messages(1))
      for (const limit of [0, 1.5, -1, Number.NaN, '10' as never]) {
        await rejects(inbox.query({ limit }), 'ARGUMENT_INVALID')
        await rejects(inbox.requeue({}, { limit }), 'ARGUMENT_INVALID')
        await rejects(inbox.purge({}, { all: true, limit }), 'ARGUMENT_INVALID')
        await rejects(inbox.runRetention({ limit }), 'ARGUMENT_INVALID')
      }
      await rejects(inbox.query({ limit: 1001 }), 'ARGUMENT_INVALID')
      await rejects(inbox.purge({}, { all: 'no' as never }), 'ARGUMENT_INVALID', 'INVALID_OPERATION')
      for (const after of ['', 'x', '-1', '9'.repeat(30)]) {
        await rejects(inbox.query({ after }), 'ARGUMENT_INVALID')
      }
      await rejects(inbox.get('order-1'), 'ARGUMENT_INVALID')
      for (const retentionMs of [-1, Number.NaN, '1' as never]) {
        await rejects(inbox.runRetention({ retentionMs }), 'ARGUMENT_INVALID')
        await rejects(inbox.runRetention({ dedupRetentionMs: retentionMs }), 'ARGUMENT_INVALID')
      }
      const misspelt = { limt: 1 } as never
      await rejects(inbox.requeue({}, misspelt), 'ARGUMENT_INVALID')
      await rejects(inbox.purge({ states: ['awaiting'] }, misspelt), 'ARGUMENT_INVALID')
      await rejects(inbox.runRetention(misspelt), 'ARGUMENT_INVALID')
      deepStrictEqual((await inbox.query({})).records.length, 1)
    },
  },
  {
    concern: 'administration',
    title: 'knows an id in upper case',
    async run({ inbox }) {
      const message = aMessage()
      await inbox.append([message])
      const upper = message.id.toUpperCase()
      deepStrictEqual((await inbox.get(upper))?.message.id, message.id)
      deepStrictEqual((await inbox.query({ ids: [upper] })).records.length, 1)
    },
  },
]
