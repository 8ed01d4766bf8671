import type { Delivery } from '@litebus/core/adapter'

/** An unsettled delivery in the arrival order of its ordering key. */
export interface KeyPosition {
  /** The delivery. */
  readonly delivery: Delivery
  /** The delivery that directly follows it in the source, if that is certain and it waits for its turn. */
  readonly next: KeyPosition | undefined
}

class Position implements KeyPosition {
  readonly delivery: Delivery
  following: Position | undefined
  isClosed = false

  constructor(delivery: Delivery) {
    this.delivery = delivery
  }

  get next(): KeyPosition | undefined {
    return this.following?.isClosed === false ? this.following : undefined
  }
}

/** Runs the handling of a keyed delivery with its position. */
export type WithPosition = <T>(
  key: string,
  delivery: Delivery,
  work: (position: KeyPosition) => Promise<T>,
) => Promise<T>

/** Links the deliveries of each key. Redeliveries are not linked: a requeued message may be missing between them. */
export function createPositions(): WithPosition {
  const lastOfKey = new Map<string, Position>()
  return async (key, delivery, work) => {
    const position = new Position(delivery)
    const last = lastOfKey.get(key)
    if (last !== undefined && !last.delivery.redelivered && !delivery.redelivered) last.following = position
    lastOfKey.set(key, position)
    try {
      return await work(position)
    } finally {
      position.isClosed = true
      position.following = undefined
      if (lastOfKey.get(key) === position) lastOfKey.delete(key)
    }
  }
}
