import type { WriteItem } from '@litebus/core'
import type { Accepting, Acceptor } from './accepting.ts'

/** Gives each partition an acceptor of its own, so that no delivery waits for the write of another partition, or fails with it. */
export function createPartitionedAcceptor<Entry extends Accepting>(
  partitionOf: (item: WriteItem) => string | undefined,
  create: (belongs: (item: WriteItem) => boolean) => Acceptor<Entry>,
): Acceptor<Entry> {
  const acceptors = new Map<string | undefined, Acceptor<Entry>>()
  return {
    accept(entry) {
      const partition = partitionOf(entry.item)
      const acceptor = acceptors.get(partition) ?? create((item) => partitionOf(item) === partition)
      acceptors.set(partition, acceptor)
      acceptor.accept(entry)
    },
    flush() {
      for (const acceptor of acceptors.values()) acceptor.flush()
    },
  }
}
