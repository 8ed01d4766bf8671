import { afterEach, beforeEach, describe, expect, it } from '@jest/globals'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import { idsOf, leaseNext, messagesOf, openGatedStore, type GatedStore } from '../gated-lease.ts'

let store: GatedStore

beforeEach(async () => {
  store = await openGatedStore()
})

afterEach(async () => {
  await store[Symbol.asyncDispose]()
})

const lease = async (owner: string): Promise<readonly LeasedEnvelope[]> => {
  const request = { owner, limit: 10, leaseMs: 60_000, maxAttempts: 5, maxPerKey: 1 }
  return (await store.storage.inbox.lease({ ...request, onKeyDeadLetter: 'skip' })).envelopes
}

/** Four messages of one key: the first is a dead letter, two are done, and the position of the key is behind them. */
async function aKeyThatWentOn(): Promise<readonly string[]> {
  const { inbox } = store.storage
  const messages = messagesOf('key', 4)
  await inbox.append(messages)
  const failure = { category: 'VALIDATION', code: 'NO' } as const
  const [first] = await lease('worker')
  if (first === undefined) throw new Error('expected a lease')
  await inbox.settle([{ kind: 'deadLettered', lease: first.lease, ...failure }])
  for (let done = 0; done < 2; done += 1) {
    const [next] = await lease('worker')
    if (next === undefined) throw new Error('expected a lease')
    await inbox.settle([{ kind: 'succeeded', lease: next.lease }])
  }
  // On an otherwise idle server the position would get there by itself, but the test cannot rely on that.
  await store.operator.query(
    `update "${store.schema}".inbox_lane set safe_from = run_from, pending_from = run_to + 1`,
  )
  return messages.map(({ id }) => id)
}

/**
 * Requeues the first message of the key while a slow lease call is paused between steps, and returns what that call
 * leases.
 */
async function requeueMeanwhile(meanwhile: () => Promise<unknown>): Promise<readonly string[]> {
  const place = { before: /fetch v_cursor/u } as const
  const leased = await store.during(
    place,
    () => lease('slow'),
    async () => {
      expect(await store.storage.inbox.requeue({ states: ['parked'] })).toMatchObject({ requeued: 1 })
      await meanwhile()
    },
  )
  return idsOf(leased)
}

describe('a message that is requeued between the steps of a lease', () => {
  it('is not overtaken by those behind it', async () => {
    const [first] = await aKeyThatWentOn()
    // It became due after the slow lease began, and holds back those behind it until a later one.
    expect(await requeueMeanwhile(() => Promise.resolve())).toEqual([])
    expect(idsOf(await lease('worker'))).toEqual([first])
  })

  it('keeps its key while another owner has it', async () => {
    const [first] = await aKeyThatWentOn()
    let other: readonly string[] = []
    const slow = await requeueMeanwhile(async () => {
      other = idsOf(await lease('other'))
    })
    expect(other).toEqual([first])
    expect(slow).toEqual([])
  })
})

it('a message that looked like the only one of its key waits for a run that began meanwhile', async () => {
  const { inbox } = store.storage
  await store.operator.query('begin')
  await inbox.append(messagesOf('key', 2), { transaction: store.operator })
  await inbox.append(messagesOf('key', 1))
  const slow = await store.during(
    { before: /fetch v_cursor/u },
    () => lease('slow'),
    async () => {
      await store.operator.query('commit')
      const other = await inbox.lease({ owner: 'other', limit: 1, leaseMs: 60_000, maxAttempts: 5 })
      expect(other.envelopes).toHaveLength(1)
    },
  )
  expect(slow).toEqual([])
})

it('a locked message ends the run of its key, and of no other key', async () => {
  const { inbox } = store.storage
  const [locked, free] = [messagesOf('locked', 4), messagesOf('free', 3)]
  await inbox.append([...locked, ...free])
  const request = { owner: 'worker', limit: 10, leaseMs: 60_000, maxAttempts: 5 }
  await store.operator.query('begin')
  await store.operator.query(
    `select 1 from "${store.schema}".inbox_queue q join "${store.schema}".inbox_message m on m.seq = q.seq
    where m.id = $1 for update of q`,
    [locked[2]?.id],
  )
  const { envelopes } = await inbox.lease(request)
  await store.operator.query('rollback')
  expect(idsOf(envelopes).toSorted()).toEqual([...locked.slice(0, 2), ...free].map(({ id }) => id).toSorted())

  await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
  expect(idsOf((await inbox.lease(request)).envelopes)).toEqual(locked.slice(2).map(({ id }) => id))
})

it('a key whose first message is locked does not block other keys, however long its backlog', async () => {
  const { inbox } = store.storage
  const [locked, free] = [messagesOf('a', 5), messagesOf('b', 3)]
  await inbox.append([...locked, ...free])
  await store.operator.query('begin')
  await store.operator.query(
    `select 1 from "${store.schema}".inbox_queue q join "${store.schema}".inbox_message m on m.seq = q.seq
    where m.id = $1 for update of q`,
    [locked[0]?.id],
  )
  const envelopes = await leaseNext(inbox, { owner: 'worker', limit: 3, leaseMs: 60_000, maxAttempts: 5 })
  await store.operator.query('rollback')
  expect(idsOf(envelopes)).toEqual(free.map(({ id }) => id))
})
