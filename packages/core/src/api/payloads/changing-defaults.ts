/* Observes whether a default changes over time, which no schema declares. A difference proves that it does; equal values prove nothing. */
import type { Default } from '../declarations/outline.ts'
import { encodeValue } from '../values/encode-value.ts'
import { wait, type Work } from '../values/maybe-async.ts'
import { isSameValue } from '../values/same-value.ts'

const observed = new WeakMap<Default, boolean>()

/** Blocks for more than a millisecond. A timer would make the send asynchronous. */
export function letClockMove(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1.5)
}

/** Whether two calls of a default have given different values. Each default is examined once. */
export function* hasChanged(source: Default): Work<boolean> {
  if (!observed.has(source)) {
    const first = yield* wait(source.make())
    // Digits may come from the clock.
    if (first !== undefined && /\d/u.test(encodeValue(first).text)) letClockMove()
    observed.set(source, !isSameValue(first, yield* wait(source.make())))
  }
  return observed.get(source) === true
}
