import { deepStrictEqual } from 'node:assert/strict'
import type { MessageStore } from '@litebus/core'
import type { AppendResult, NewMessage } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import type { CallersTransaction } from '../store-fixture.ts'
import { aMessage, idsOf, leaseAll, messages, succeeded, type StoreCase } from '../support.ts'

const concern = "caller's transaction"
const needs = {
  capability: 'callersTransactions',
  met: (capabilities: { readonly callersTransactions: boolean }): boolean => capabilities.callersTransactions,
}

/** A write commits or rolls back with its transaction, even if the caller ends it without awaiting the write. */
export const unawaitedWriteCases: readonly StoreCase[] = [
  {
    concern,
    needs,
    title: 'rolls back writes that were not awaited',
    async run(fixture) {
      const { outbox } = fixture
      for (const write of unawaited(outbox)) {
        const transaction = await fixture.begin()
        const writing = write(transaction)
        await transaction.rollback()
        await Promise.allSettled([writing])
        deepStrictEqual(await leaseAll(outbox), [])
      }
    },
  },
  {
    concern,
    needs,
    title: 'commits writes that were not awaited',
    async run(fixture) {
      const { outbox } = fixture
      for (const write of unawaited(outbox)) {
        const transaction = await fixture.begin()
        const writing = write(transaction)
        await transaction.commit()
        const written = (await writing).map(({ receipt }) => receipt.id)
        const leased = await leaseAll(outbox)
        deepStrictEqual(idsOf(leased), written)
        await outbox.settle(succeeded(leased))
      }
    },
  },
]

/** Ways to append; in some, the messages become available only after a delay. */
function unawaited(
  store: MessageStore,
): readonly ((transaction: CallersTransaction) => Promise<readonly AppendResult[]>)[] {
  const later = async (batch: readonly NewMessage[]): Promise<readonly NewMessage[]> => {
    await new Promise((resolve) => setTimeout(resolve, 5))
    return batch
  }
  const batches = [
    [aMessage({ idIsNew: true })],
    [aMessage({ idempotency: { key: uuidV7() }, orderingKey: 'k' })],
    messages(3),
  ]
  return batches.flatMap((batch) => [
    (transaction) => store.append(batch, transaction),
    (transaction) => {
      const fresh = batch.map((message) => ({ ...message, id: uuidV7(), idempotency: { key: uuidV7() } }))
      return store.appendWhenReady(later(fresh), transaction)
    },
  ])
}
