import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import type { Lease, LeaseBatch, LeaseRequest } from '@litebus/core/adapter'
import { postgresStorage } from '../../src/index.ts'
import { idsOf, messagesOf, openGatedStore, type GatedStore } from '../gated-lease.ts'

type KeyDeadLetterPolicy = NonNullable<LeaseRequest['onKeyDeadLetter']>

let store: GatedStore

beforeEach(async () => {
  store = await openGatedStore()
})

afterEach(async () => {
  await store[Symbol.asyncDispose]()
})

const request = (owner: string, onKeyDeadLetter: KeyDeadLetterPolicy = 'block') =>
  ({ owner, limit: 10, leaseMs: 60_000, maxAttempts: 5, onKeyDeadLetter }) as const
const deadLetter = (lease: Lease): Promise<unknown> =>
  store.storage.inbox.settle([{ kind: 'deadLettered', lease, category: 'VALIDATION', code: 'NO' }])

/** Leases the first message of a key and leaves the others. */
async function leaseFirst(onKeyDeadLetter?: KeyDeadLetterPolicy): Promise<Lease> {
  const batch = await store.storage.inbox.lease({ ...request('fast', onKeyDeadLetter), maxPerKey: 1 })
  const [first] = batch.envelopes
  if (first === undefined) throw new Error('expected a lease')
  return first.lease
}

describe('a dead letter that comes between the steps of a lease', () => {
  it('blocks its key when the lease has seen its message wait', async () => {
    await store.storage.inbox.append(messagesOf('key', 2))
    const { envelopes } = await store.during(
      { before: /fetch v_cursor/u },
      () => store.storage.inbox.lease(request('slow')),
      async () => deadLetter(await leaseFirst()),
    )
    expect(idsOf(envelopes)).toEqual([])
  })

  it('blocks its key when it is the first of all', async () => {
    await store.storage.inbox.append(messagesOf('key', 1))
    const first = await leaseFirst()
    await store.storage.inbox.append(messagesOf('key', 1))
    const { envelopes } = await store.during(
      { before: /select k\.\*/u },
      () => store.storage.inbox.lease(request('slow')),
      () => deadLetter(first),
    )
    expect(idsOf(envelopes)).toEqual([])
  })

  it('blocks its key for the lease of a suspect', async () => {
    await store.storage.inbox.append(messagesOf('key', 2))
    const { operator, schema } = store
    await operator.query(`update "${schema}".inbox_queue set losses = 2`)
    const other = postgresStorage({ connection: store.url, schema, listen: false })
    try {
      const [first] = (await other.inbox.lease(request('fast'))).envelopes
      if (first === undefined) throw new Error('expected a lease')
      const slow = await store.during(
        { before: /(?<=continue when v_listed is null;)/u },
        async () => {
          await operator.query(`update "${schema}".inbox_queue set lease_expires_at = null where seq = $1`, [
            first.lease.sequence,
          ])
          return store.storage.inbox.lease(request('slow'))
        },
        async () => {
          await operator.query(
            `update "${schema}".inbox_queue set lease_expires_at = now() + interval '1 minute' where seq = $1`,
            [first.lease.sequence],
          )
          await other.inbox.settle([
            { kind: 'deadLettered', lease: first.lease, category: 'VALIDATION', code: 'NO' },
          ])
        },
      )
      expect(idsOf(slow.envelopes)).toEqual([])
    } finally {
      await other.close()
    }
  })
})

describe('parking what waits behind a dead letter', () => {
  it('leaves alone what an operator has requeued meanwhile', async () => {
    const messages = messagesOf('key', 2)
    await store.storage.inbox.append(messages)
    await deadLetter(await leaseFirst('park'))
    const slow = await store.during<LeaseBatch>(
      { before: /fetch v_cursor/u },
      () => store.storage.inbox.lease(request('slow', 'park')),
      async () => {
        expect(await store.storage.inbox.requeue({ states: ['parked'] })).toMatchObject({ requeued: 1 })
      },
    )
    expect(slow.parked).toBe(0)
    const { envelopes } = await store.storage.inbox.lease(request('worker', 'park'))
    expect(idsOf(envelopes)).toEqual(messages.map(({ id }) => id))
  })
})
