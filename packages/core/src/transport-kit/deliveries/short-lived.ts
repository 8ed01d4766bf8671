/**
 * Copies an object literal that is kept while its message is in flight.
 *
 * If the first objects that one literal creates all survive a garbage collection, V8 allocates all later objects of
 * that literal in the old generation. Objects in the old generation keep settled messages alive until a full
 * collection. V8 does not do this for a copy made by `Object.assign`, or for an instance of a class.
 */
export function shortLived<T extends object>(literal: T): T {
  return Object.assign({}, literal)
}
