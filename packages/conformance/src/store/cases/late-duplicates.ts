import { deepStrictEqual } from 'node:assert/strict'
import { isLiteBusError } from '@litebus/core'
import type { AppendResult, NewMessage } from '@litebus/core/adapter'
import { uuidV7, uuidV5 } from '@litebus/core/internal'
import type { CallersTransaction, StoreFixture } from '../store-fixture.ts'
import { aMessage, idsOf, leaseAll, only, type StoreCase } from '../support.ts'

/** Builds a message and its duplicate. */
const pairs: Readonly<Record<string, () => readonly [NewMessage, NewMessage]>> = {
  key: () => [aMessage({ idempotency: { key: 'late' } }), aMessage({ idempotency: { key: 'late' } })],
  id() {
    const message = aMessage({ id: uuidV5(uuidV7(), 'send') })
    return [message, message]
  },
}

/**
 * Under REPEATABLE READ, a transaction reads from a snapshot, and does not see a message that another one commits later.
 * A store that looks for duplicates with a plain read therefore misses such a message. It must either find it all the
 * same, or fail the transaction, so that the caller repeats it.
 */
export const lateDuplicateCases: readonly StoreCase[] = Object.entries(pairs).map(([name, pair]) => ({
  concern: "caller's transaction",
  needs: { capability: 'callersTransactions', met: ({ callersTransactions }) => callersTransactions },
  title: `does not miss a duplicate ${name} that was committed after its snapshot`,
  async run(fixture) {
    const { outbox } = fixture
    const [known, own] = [aMessage({ idempotency: { key: 'known' } }), aMessage({ idIsNew: true })]
    const [late, duplicate] = pair()
    await outbox.append([known])
    const open = await fixture.begin()
    // To answer with the stored receipt, the store has to read. That starts the snapshot, if `begin` has not.
    await outbox.append([known, own], open)
    const { receipt } = only(await outbox.append([late]))

    const committed = await appendAndCommit(fixture, duplicate, open)
    const result = committed ?? (await appendAndCommit(fixture, duplicate, await fixture.begin()))
    deepStrictEqual(result, { status: 'existing', receipt })
    const expected = committed === undefined ? [known, late] : [known, own, late]
    deepStrictEqual(idsOf(await leaseAll(outbox)).sort(), expected.map(({ id }) => id).sort())
  },
}))

/** Returns undefined if the transaction has failed, for example with a serialization failure. */
async function appendAndCommit(
  { outbox }: StoreFixture,
  message: NewMessage,
  open: CallersTransaction,
): Promise<AppendResult | undefined> {
  let results: readonly AppendResult[]
  try {
    results = await outbox.append([message], open)
  } catch (error) {
    await open.rollback()
    // A caller does not repeat a write after a conflict.
    if (isLiteBusError(error, 'IDEMPOTENCY_CONFLICT')) throw error
    return undefined
  }
  return open.commit().then(
    () => only(results),
    () => undefined,
  )
}
