import type { Inbox, InboxReceipt } from '@litebus/core'
import { shareAbsence, type AppendResult } from '@litebus/core/adapter'
import {
  type WriterOptions,
  type WriterWiring,
  createMessageWriter,
  receiptOf,
  toCaller,
} from '@litebus/processing/internal'

/** Options of {@link createInbox}. */
export type InboxOptions<TTransaction> = WriterOptions<TTransaction>

/**
 * Builds the writer of an inbox.
 *
 * @throws OptionsError when the store is not an inbox, or options are not valid.
 */
export function createInbox<TTransaction>(options: InboxOptions<TTransaction>): Inbox<TTransaction> {
  return createWiredInbox(options, {})
}

/** Like `createInbox`, with the settings that only a bus can make. */
export function createWiredInbox<TTransaction>(
  options: InboxOptions<TTransaction>,
  wiring: WriterWiring,
): Inbox<TTransaction> {
  const writer = createMessageWriter('inbox', options, wiring)
  const inbox: Inbox<TTransaction> = {
    contracts: Object.freeze(options.contracts.map(({ name, version }) => Object.freeze({ name, version }))),
    allowsUnknownContracts: options.allowUnknownContracts === true,
    requiresTransaction: options.requireTransaction === true,
    accept: (contract, message, write) =>
      toCaller(writer.writeOne<unknown>(contract, message, write).then(inboxReceipt)),
    acceptBatch: (items, batch) =>
      toCaller(writer.write(items, batch).then((results) => results.map(inboxReceipt))),
  }
  shareAbsence(options.store, [inbox])
  return inbox
}

function inboxReceipt({ status, receipt }: AppendResult): InboxReceipt {
  const outcome = status === 'inserted' ? 'accepted' : 'alreadyAccepted'
  return Object.assign(receiptOf(receipt), { acceptedAt: receipt.createdAt, outcome } as const)
}
