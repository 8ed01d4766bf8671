import { uuidV7 } from '@litebus/core'
import { liteBusNamespace, uuidV5 } from '@litebus/core/adapter'

/** A cause can recur, so its id is the first of a series that is not taken. After 100, it is random. */
export function freeId(taken: { has(id: string): boolean }, cause: string): string {
  for (let number = 1; number <= 100; number += 1) {
    const id = uuidV5(liteBusNamespace, `${cause} ${String(number)}`)
    if (!taken.has(id)) return id
  }
  return uuidV7()
}
