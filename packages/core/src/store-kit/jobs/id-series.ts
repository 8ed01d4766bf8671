import { liteBusNamespace } from '../../util/ids/deterministic-ids.ts'
import { uuidV5, uuidV7 } from '../../util/ids/uuid.ts'

/**
 * The ids for a message that a store writes by itself. They are the same after a restore of the database, so that a
 * receiver recognizes the repeated message. A cause can recur, so the store takes the first id that is free. The series
 * has 100 ids, after which it ends with a random one.
 */
export function* idSeries(cause: string): Generator<string> {
  for (let number = 1; number <= 100; number += 1)
    yield uuidV5(liteBusNamespace, `${cause} ${String(number)}`)
  yield uuidV7()
}

/** The first id of the {@link idSeries} that is not taken. */
export function freeId(taken: { has(id: string): boolean }, cause: string): string {
  for (const id of idSeries(cause)) if (!taken.has(id)) return id
  return uuidV7()
}
