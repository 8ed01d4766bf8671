/* Compares values as they are stored, in any order of their fields. */
import { isObject, setField, type Fields } from './plain-data.ts'
import { encodeValue } from './encode-value.ts'
import { withNotes } from './notes.ts'

/** A JSON text with the fields of each object sorted. It does not recurse, so it takes whatever JSON has taken. */
export function sortedJson(text: string): string {
  const root = { value: JSON.parse(text) as unknown }
  const holders: Fields[] = [root]
  /** The rows of a list mostly have the same keys, which are then sorted only once. */
  let [keys, sortedKeys]: [string[], string[]] = [[], []]
  const sorted = (member: unknown): unknown => {
    if (!isObject(member)) return member
    let copy = member
    if (!Array.isArray(member)) {
      const own = Object.keys(member)
      if (own.length !== keys.length || own.some((key, index) => key !== keys[index]))
        [keys, sortedKeys] = [own, own.toSorted()]
      copy = {}
      for (const key of sortedKeys) setField(copy, key, member[key])
    }
    holders.push(copy)
    return copy
  }
  for (const holder of holders)
    if (Array.isArray(holder)) for (let at = 0; at < holder.length; at++) holder[at] = sorted(holder[at])
    else for (const key in holder) if (isObject(holder[key])) setField(holder, key, sorted(holder[key]))
  return JSON.stringify(root.value)
}

/** Whether two values would be stored alike. */
export function isSameValue(one: unknown, other: unknown): boolean {
  if (one === other) return true
  const [text, otherText] = [withNotes(encodeValue(one)), withNotes(encodeValue(other))]
  return text === otherText || sortedJson(text) === sortedJson(otherText)
}
