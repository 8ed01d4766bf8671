import { afterEach, beforeEach, expect, it } from '@jest/globals'
import { noTelemetry } from '@litebus/core'
import type { LeasedEnvelope, LeaseRequest } from '@litebus/core/adapter'
import { postgresStorage } from '../../src/index.ts'
import { idsOf, leaseNext, messagesOf, openGatedStore, type GatedStore } from '../gated-lease.ts'

const request = { owner: 'w', limit: 10, leaseMs: 60_000, maxAttempts: 5 }
let store: GatedStore
let ids: readonly string[]
let first: LeasedEnvelope

const lease = (over: Partial<LeaseRequest> = {}) => leaseNext(store.storage.inbox, { ...request, ...over })
const sql = (text: string) => store.operator.query(text)

/** The first of five messages is leased, the second is the anchor, and the others sleep. */
beforeEach(async () => {
  store = await openGatedStore()
  await sql(`set search_path = "${store.schema}"`)
  const messages = messagesOf('key', 5)
  ids = messages.map(({ id }) => id)
  await store.storage.inbox.append(messages)
  ;[first] = (await lease({ maxPerKey: 1 })) as [LeasedEnvelope]
})

afterEach(async () => {
  await store[Symbol.asyncDispose]()
})

async function failFirst(kind: 'retry' | 'deadLettered'): Promise<void> {
  await store.storage.inbox.settle([
    { kind, lease: first.lease, delayMs: 3_600_000, category: 'UNKNOWN', code: 'X' },
  ])
  expect(await lease()).toEqual([])
  expect((await sql('select from inbox_queue where is_asleep')).rowCount).toBe(4)
}

it.each([
  ['retry', 'origin', 0],
  ['retry', 'replica', 1],
  ['deadLettered', 'origin', 0],
  ['deadLettered', 'replica', 1],
] as const)(
  'resumes a key whose %s row is deleted by hand in the role %s, with %d repairs',
  async (kind, role, expected) => {
    await failFirst(kind)
    await sql(
      `set session_replication_role = ${role}; delete from inbox_queue where seq = 1; delete from inbox_dead`,
    )
    let repairs = 0
    await using other = postgresStorage({
      connection: store.url,
      schema: store.schema,
      listen: false,
      telemetry: { ...noTelemetry, count: (_, value) => void (repairs += value) },
    })
    expect(idsOf(await leaseNext(other.inbox, request))).toEqual(ids.slice(1))
    expect(repairs).toBe(expected)
  },
)

it('resumes a blocked key when the policy changes', async () => {
  await failFirst('deadLettered')
  expect(idsOf(await lease({ onKeyDeadLetter: 'skip' }))).toEqual(ids.slice(1))
})

it.each(['retry', 'deadLettered'] as const)(
  'puts no row to sleep behind a %s row that is being deleted',
  async (kind) => {
    await failFirst(kind)
    await sql('begin; delete from inbox_queue; delete from inbox_dead')
    await store.storage.inbox.append(messagesOf('key', 2))
    expect(await lease()).toEqual([])
    await sql('commit')
    expect(await lease()).toHaveLength(2)
  },
)

it('completes a message at REPEATABLE READ while later ones arrive and fall asleep', async () => {
  await sql('begin isolation level repeatable read; select 1')
  await store.storage.inbox.append(messagesOf('key', 2))
  expect(await lease()).toEqual([])
  await store.storage.inbox.completeIn(first.lease, store.operator)
  await sql('commit')
  expect(await lease()).toHaveLength(6)
})

it.each([2, 10])('recovers a lost run of up to %d rows that had slept', async (maxPerKey) => {
  await store.storage.inbox.settle([{ kind: 'succeeded', lease: first.lease }])
  const [second] = (await lease({ maxPerKey })) as [LeasedEnvelope]
  await store.storage.inbox.settle([{ kind: 'succeeded', lease: second.lease }])
  await sql('update inbox_queue set lease_expires_at = now() where lease_expires_at is not null')
  expect(idsOf(await lease())).toEqual(ids.slice(2))
})

it('resumes ready rows after the clock was set back', async () => {
  await store.storage.inbox.release([first.lease], { delayMs: 0 })
  await sql("update inbox_queue set queued_at = queued_at + interval '1 hour'")
  await using other = postgresStorage({ connection: store.url, schema: store.schema, listen: false })
  expect(idsOf(await leaseNext(other.inbox, request))).toEqual(ids)
})

it('leases a lost run as one run again', async () => {
  await store.storage.inbox.release([first.lease])
  await lease()
  await sql('update inbox_queue set lease_expires_at = now()')
  await using other = postgresStorage({ connection: store.url, schema: store.schema, listen: false })
  expect(idsOf(await leaseNext(other.inbox, request))).toEqual(ids)
})
