/**
 * Copies an object literal that is kept while its message is in flight. When the first objects of a literal all survive a
 * garbage collection, V8 allocates all later ones in the old generation, where they keep settled messages alive. A copy has
 * no such allocation site, and neither has an instance of a class.
 */
export function shortLived<T extends object>(literal: T): T {
  return Object.assign({}, literal)
}
