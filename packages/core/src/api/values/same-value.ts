/* Compares values as they are stored, in any order of their fields. */
import { isObject, setField, type Fields } from '../contracts/plain-data.ts'
import { encodeValue } from './encode-value.ts'
import { withNotes } from './notes.ts'

/** A JSON text with the fields of each object sorted. It does not recurse, so it takes whatever JSON has taken. */
export function sortedJson(text: string): string {
  const root = { value: JSON.parse(text) as unknown }
  const holders: Fields[] = [root]
  for (const holder of holders)
    for (const key of Array.isArray(holder) ? holder.keys() : Object.keys(holder)) {
      const member = holder[key]
      if (!isObject(member)) continue
      holders.push((holder[key] = Array.isArray(member) ? member : withSortedKeys(member)))
    }
  return JSON.stringify(root.value)
}

function withSortedKeys(fields: Fields): Fields {
  const sorted = {}
  for (const key of Object.keys(fields).sort()) setField(sorted, key, fields[key])
  return sorted
}

/** Whether two values would be stored alike. */
export function isSameValue(one: unknown, other: unknown): boolean {
  if (one === other) return true
  const [text, otherText] = [withNotes(encodeValue(one)), withNotes(encodeValue(other))]
  return text === otherText || sortedJson(text) === sortedJson(otherText)
}
