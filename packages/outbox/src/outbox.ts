import type { Outbox, OutboxReceipt } from '@litebus/core'
import type { AppendResult } from '@litebus/core/adapter'
import { type WriterOptions, createMessageWriter, receiptOf, toCaller } from '@litebus/processing/internal'

/** Options of {@link createOutbox}. */
export type OutboxOptions<TTransaction> = WriterOptions<TTransaction>

/**
 * Builds the writer of an outbox.
 *
 * @throws OptionsError when the store is not an outbox, or options are not valid.
 */
export function createOutbox<TTransaction>(options: OutboxOptions<TTransaction>): Outbox<TTransaction> {
  const writer = createMessageWriter('outbox', options)
  return {
    enqueue: (contract, message, write) =>
      toCaller(writer.writeOne<unknown>(contract, message, write).then(outboxReceipt)),
    enqueueBatch: (items, batch) =>
      toCaller(writer.write(items, batch).then((results) => results.map(outboxReceipt))),
  }
}

function outboxReceipt({ status, receipt }: AppendResult): OutboxReceipt {
  const outcome = status === 'inserted' ? 'enqueued' : 'alreadyEnqueued'
  return { ...receiptOf(receipt), enqueuedAt: receipt.createdAt, outcome }
}
