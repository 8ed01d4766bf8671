/**
 * Copies an object literal so that V8 does not allocate it in the old generation (pretenuring). Use this for
 * objects that live only while a message is in flight.
 *
 * V8 tracks each object literal in the source code. If the first objects created there all survive a garbage
 * collection, V8 allocates all later ones in the old generation. From there, they would keep settled messages alive
 * until a full collection. V8 does not do this for a copy made by `Object.assign`, or for an instance of a class.
 */
export function shortLived<T extends object>(literal: T): T {
  return Object.assign({}, literal)
}
