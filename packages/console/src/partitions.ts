import { combinePartitions, type OperationsStorage } from '@litebus/operations'

/** What the console knows of a partitioned storage. */
export interface WatchedPartitions {
  readonly only: string | undefined
  /** Each collects the unavailable partitions for one page. */
  readonly watchers: Set<Map<string, Error>>
}

/** A view of a partitioned storage that reports its outages to the pages that are being rendered. */
export function watched(given: OperationsStorage): {
  readonly storage: OperationsStorage
  readonly partitions: WatchedPartitions
} {
  const { only, onUnavailable } = given.partitionView ?? {}
  const watchers = new Set<Map<string, Error>>()
  const storage = combinePartitions(given, {
    only,
    onUnavailable(name, error) {
      for (const missing of watchers) missing.set(name, error)
      onUnavailable?.(name, error)
    },
  })
  return { storage, partitions: { only, watchers } }
}
