/* Turns a value of live output into plain JSON, since the readers are browsers. A `bigint` becomes its digits as text. */
import { isData, watchRefusedReads } from '@litebus/core/internal'

/** The result for a value whose JSON would exceed its limit. */
export const tooLarge: unique symbol = Symbol('too large')

/** The JSON of a value, or undefined if it has none. It gives up at `maxBytes`, so a large value takes no more memory than that. */
export function jsonOf(value: unknown, maxBytes: number): string | typeof tooLarge | undefined {
  /** Each part takes at least the bytes that are subtracted for it. */
  let left = maxBytes
  function replace(this: unknown, key: string, part: unknown): unknown {
    const isInList = Array.isArray(this)
    if (!isInList && (part === undefined || typeof part === 'function' || typeof part === 'symbol'))
      return part
    left -= (isInList ? 0 : key.length) + (typeof part === 'string' ? part.length : 1)
    if (typeof part === 'object' && part !== null) {
      if (hidesContent(part)) throw new TypeError('no form in JSON')
      // The `toJSON` of a `Buffer` makes a list of all its bytes before this function sees it.
      const members = Array.isArray(part) ? (part as unknown[]) : Object.values(part)
      if (members.some((member) => ArrayBuffer.isView(member) && 2 * member.byteLength > left)) left = -1
    }
    if (left < 0) throw new RangeError('too large')
    return typeof part === 'bigint' ? String(part) : part
  }
  if (typeof value === 'string' && value.length > maxBytes) return tooLarge
  try {
    // The read of a stand-in would otherwise end the run of a workflow.
    const text =
      typeof value === 'string'
        ? JSON.stringify(value)
        : watchRefusedReads(
            () => undefined,
            (): string | undefined => JSON.stringify(value, replace),
          )
    return text !== undefined && Buffer.byteLength(text) > maxBytes ? tooLarge : text
  } catch {
    return left < 0 ? tooLarge : undefined
  }
}

/** Whether the fields of an object are not its content, as with a `Map`, an error, a typed array, or a class with only private fields. */
function hidesContent(part: object): boolean {
  if (isData(part)) return false
  return Object.prototype.toString.call(part) !== '[object Object]' || Object.keys(part).length === 0
}
