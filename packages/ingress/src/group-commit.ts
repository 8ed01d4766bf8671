import { AsyncResource } from 'node:async_hooks'
import type { WriteItem } from '@litebus/core'
import { isStoreOutage } from '@litebus/core/internal'
import type { Accepting, Acceptor } from './accepting.ts'
import type { Successor } from './write-ahead.ts'

/** Limits of one write. It always takes at least one message. */
const maxMessages = 500
const maxBytes = 1024 * 1024

interface GroupCommitParts<Entry> {
  /** Stores all items or none. */
  readonly writeAll: (items: readonly WriteItem[]) => Promise<void>
  /** Stores one entry, and reports the result to it. */
  readonly writeOne: (entry: Entry) => Promise<void>
  readonly accepted: (entries: readonly Entry[]) => void
  /** Whether a successor goes to the same store. @defaultValue all do */
  readonly belongs?: ((item: WriteItem) => boolean) | undefined
}

/** Batches without a timer: the deliveries that arrive during one write go into the next. */
export function createGroupCommit<Entry extends Accepting>({
  writeAll,
  writeOne,
  accepted,
  belongs,
}: GroupCommitParts<Entry>): Acceptor<Entry> {
  const waiting: Entry[] = []
  /** A write runs in the async context of its first delivery, so that its statement belongs to that span. */
  const contexts = new WeakMap<Entry, AsyncResource>()
  let isWriting = false

  /** The next batch: waiting entries, and then the deliveries behind them in their ordering keys. */
  const take = (): { readonly entries: readonly Entry[]; readonly successors: readonly Successor[] } => {
    let count = 0
    let bytes = 0
    const fits = ({ item }: Pick<Successor, 'item'>): boolean => {
      count += 1
      bytes += item.options?.body?.byteLength ?? 0
      return count === 1 || (count <= maxMessages && bytes <= maxBytes)
    }
    const end = waiting.findIndex((entry) => !fits(entry))
    const entries = waiting.splice(0, end === -1 ? waiting.length : end)
    const successors: Successor[] = []
    for (const entry of entries) {
      for (const successor of entry.successors?.() ?? []) {
        if (belongs?.(successor.item) === false) break
        if (!fits(successor)) return { entries, successors }
        successors.push(successor)
      }
    }
    return { entries, successors }
  }
  const write = async (): Promise<void> => {
    const { entries, successors } = take()
    const [first] = entries
    if (first !== undefined && entries.length + successors.length === 1) return writeOne(first)
    try {
      await writeAll([...entries, ...successors].map(({ item }) => item))
    } catch (error) {
      // An outage affects all entries. Any other error is caused by one message, which must not fail the others.
      if (isStoreOutage(error)) for (const entry of [...entries, ...waiting.splice(0)]) entry.failed(error)
      else await Promise.all(entries.map(writeOne))
      return
    }
    for (const successor of successors) successor.isStored = true
    accepted(entries)
  }
  const run = async (): Promise<void> => {
    try {
      // Deliveries that came in one network packet are all handed out before this continues.
      await Promise.resolve()
      while (waiting[0] !== undefined) await (contexts.get(waiting[0])?.runInAsyncScope(write) ?? write())
    } finally {
      isWriting = false
    }
  }
  return {
    accept(entry) {
      waiting.push(entry)
      contexts.set(entry, new AsyncResource('LiteBusAccept'))
      if (isWriting) return
      isWriting = true
      void run()
    },
    flush: () => undefined,
  }
}
