/** Acknowledgements in protocol form: one cumulative ack, and individual acks for the rest. */
interface AckPlan<T> {
  /** Settles this one and every one before it that is not settled yet. */
  readonly upTo: T | undefined
  /** Acknowledged individually, because an earlier delivery is unsettled. */
  readonly alone: readonly T[]
}

/**
 * Tracks the settled delivery tags of one channel, starting at 1. Acknowledgements with no unsettled tag before them
 * are sent as one frame, since a frame costs both client and broker more than a delivery does.
 */
export interface SettledTags {
  /** Records a tag that was requeued or discarded. */
  add(tag: number): void
  /** Plans the ack frames for these tags, and marks them as settled. */
  acknowledge<T>(byTag: ReadonlyMap<number, T>): AckPlan<T>
}

/** Creates a tracker with no settled tags. */
export function createSettledTags(): SettledTags {
  /** Settled tags after the first unsettled one. */
  const settled = new Set<number>()
  let firstUnsettled = 1
  return {
    add(tag) {
      settled.add(tag)
    },
    acknowledge<T>(byTag: ReadonlyMap<number, T>) {
      for (const tag of byTag.keys()) settled.add(tag)
      let upTo: T | undefined
      for (; settled.delete(firstUnsettled); firstUnsettled += 1) upTo = byTag.get(firstUnsettled) ?? upTo
      const alone = [...byTag].filter(([tag]) => tag > firstUnsettled).map(([, entry]) => entry)
      return { upTo, alone }
    },
  }
}
