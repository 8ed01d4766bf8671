import type { KafkaJsFetchedMessage } from './client-shape.ts'

/** One partition of a fetch response. */
export interface FetchedPartition {
  readonly messages: readonly KafkaJsFetchedMessage[]
  /** Those that overlap the fetched offsets, in no particular order. */
  readonly abortedTransactions?: readonly { readonly producerId: string; readonly firstOffset: string }[]
}

/**
 * Marks the records of aborted transactions as control records, which KafkaJS reads past without delivering them. Its
 * own filter expects a sorted list, starts one transaction per record, and takes any key of four zero bytes for a marker.
 */
export function hideAborted(fetched: FetchedPartition): FetchedPartition {
  const { abortedTransactions = [] } = fetched
  if (abortedTransactions.length === 0) return fetched
  const latestFirst = abortedTransactions
    .map(({ producerId, firstOffset }) => ({ producerId, first: BigInt(firstOffset) }))
    .sort((a, b) => Number(b.first - a.first))
  let next = latestFirst.pop()
  const aborting = new Set<string>()
  const messages = fetched.messages.map((message) => {
    for (; next !== undefined && next.first <= BigInt(message.offset); next = latestFirst.pop())
      aborting.add(next.producerId)
    const { producerId = '', inTransaction = false } = message.batchContext ?? {}
    if (message.isControlRecord === true) aborting.delete(producerId)
    return inTransaction && aborting.has(producerId) ? { ...message, isControlRecord: true } : message
  })
  return { ...fetched, messages, abortedTransactions: [] }
}
