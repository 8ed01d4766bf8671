import type { WriteItem } from '@litebus/core'
import type { KeyPosition } from '@litebus/delivery'
import type { MapDelivery, Mapped } from './map-delivery.ts'

/** A delivery that can be stored in one write with the deliveries before it in its ordering key. */
export interface Successor {
  readonly item: WriteItem
  /** Set when that write has committed. The delivery is still acked in its turn. */
  isStored: boolean
}

/** Maps deliveries before their turn, so that one write stores several messages of a key in order. */
export interface WriteAhead {
  /** The unbroken run of deliveries behind a position that can be stored now. */
  successorsOf(position: KeyPosition): Iterable<Successor>
  /** The result of mapping a delivery before its turn, if that has happened. */
  resultOf(position: KeyPosition): Mapped | Promise<Mapped> | 'stored' | undefined
}

/** Creates the write-ahead of one ingress. Each delivery is mapped once. */
export function createWriteAhead(map: MapDelivery): WriteAhead {
  const results = new WeakMap<KeyPosition, Successor | 'ignored' | Promise<Mapped>>()

  const read = ({ delivery }: KeyPosition): Successor | 'ignored' | Promise<Mapped> => {
    try {
      const mapped = map(delivery)
      return mapped === 'ignored' || mapped instanceof Promise ? mapped : { item: mapped, isStored: false }
    } catch (error) {
      return Promise.resolve().then(() => {
        throw error
      })
    }
  }
  return {
    *successorsOf(position) {
      for (let at = position.next; at !== undefined; at = at.next) {
        const result = results.get(at) ?? read(at)
        results.set(at, result)
        if (result === 'ignored') continue
        if (result instanceof Promise) {
          // A failure is handled in the delivery's turn.
          result.catch(() => undefined)
          return
        }
        // Without an id, a delivery that is requeued before its turn would be stored twice.
        if (result.item.options?.messageId === undefined) return
        yield result
      }
    },
    resultOf(position) {
      const result = results.get(position)
      if (result === undefined || result === 'ignored' || result instanceof Promise) return result
      return result.isStored ? 'stored' : result.item
    },
  }
}
