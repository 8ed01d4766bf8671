/** Dependencies of a gap search. */
export interface GapSearchOptions {
  /** Fetches a partition from an offset. */
  readonly seek: (partition: number, offset: bigint) => void
  /** First offset that a partition holds. */
  readonly firstOffset: (partition: number) => Promise<bigint>
}

/**
 * Finds the end of a compaction gap in which a fetch has started. Compaction removes records from a record batch but
 * keeps its last offset. The broker sends the whole batch; KafkaJS drops the records before the requested offset and,
 * if none remain, advances by one offset and receives the same batch again. A batch's last offset is visible only on
 * its records, so the search fetches from ever earlier offsets until it gets one. Refetched records are not delivered
 * again.
 */
export interface GapSearch {
  /** A fetch from `offset` returned only records below it: a gap starts or continues here. */
  nothingFrom(partition: number, offset: bigint): void
  /**
   * A fetch from `offset` returned records. If they close a gap, returns its start. Otherwise returns `offset`, or
   * undefined if they all precede the gap.
   */
  cameFrom(partition: number, offset: bigint, next: bigint): bigint | undefined
  /** Cancels the search for one partition, or for all, after a seek or a rebalance. */
  forget(partition?: number): void
}

interface Search {
  /** The offset at which the partition resumes. */
  readonly wanted: bigint
  /** Everything from `wanted` to here has been looked at. */
  seen: bigint
  /** Where it is fetched from now. */
  from: bigint | undefined
  back: bigint
  lowest: bigint
}

/** Factor by which each backward step grows. */
const growth = 8n

/** Creates a gap search with no search in progress. */
export function createGapSearch({ seek, firstOffset }: GapSearchOptions): GapSearch {
  const searches = new Map<number, Search>()

  const stepBack = (partition: number, search: Search): void => {
    const far = search.wanted - search.back
    const from = far > search.lowest ? far : search.lowest
    // The search has reached the first offset; from here the client advances one offset at a time.
    if (from === search.from) return
    search.from = from
    search.back *= growth
    seek(partition, from)
  }
  const begin = async (partition: number, wanted: bigint): Promise<void> => {
    const search: Search = { wanted, seen: wanted + 1n, from: undefined, back: 1n, lowest: 0n }
    searches.set(partition, search)
    try {
      search.lowest = await firstOffset(partition)
      if (searches.get(partition) === search && search.lowest < wanted) stepBack(partition, search)
    } catch {
      // Fall back to the client advancing one offset at a time.
    }
  }

  return {
    nothingFrom(partition, offset) {
      const search = searches.get(partition)
      if (search === undefined) {
        void begin(partition, offset)
        return
      }
      if (offset === search.seen) search.seen += 1n
      if (offset === search.from) stepBack(partition, search)
    },
    cameFrom(partition, offset, next) {
      const search = searches.get(partition)
      if (search === undefined) return offset
      if (offset <= search.seen && next <= search.wanted) return undefined
      searches.delete(partition)
      return offset <= search.seen ? search.wanted : offset
    },
    forget(partition) {
      if (partition === undefined) searches.clear()
      else searches.delete(partition)
    },
  }
}
