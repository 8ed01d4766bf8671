/*
 * Keeps the members of an object or list that JSON does not see: those that are not enumerable, those with a registered symbol as their
 * key, and the named members of a list, such as the `groups` of a match. They are stored in the notes, and come back as they were.
 */
import type { NotedText } from './notes.ts'
import { pathPart } from './path-part.ts'
import { omitMember } from './stand-in.ts'

interface HiddenMember {
  readonly name: string
  /** Whether the key is `Symbol.for(name)`. */
  readonly isSymbol?: true
  readonly enumerable?: true
  /** Absent for a getter. It is not called, since it may load something. */
  readonly text?: string
  readonly notes?: unknown
}

/** Whether an object or list may have such members. */
export function hasHidden(value: object): boolean {
  const keys = Reflect.ownKeys(value)
  // A list has its items first, then its length, and then any other member.
  return Array.isArray(value) ? keys.at(-1) !== 'length' : keys.length !== Object.keys(value).length
}

/** The note for the hidden members of a value, or undefined if it needs none. */
export function describeHidden(
  value: object,
  encode: (name: string, member: unknown, isEnumerable: boolean) => NotedText,
): string | undefined {
  const keys = Reflect.ownKeys(value)
  const isList = Array.isArray(value)
  const members = keys.slice(isList ? keys.indexOf('length') + 1 : 0).flatMap((key): HiddenMember[] => {
    const descriptor = Reflect.getOwnPropertyDescriptor(value, key) ?? {}
    const { enumerable, get } = descriptor
    const member: unknown = descriptor.value
    const isSymbol = typeof key === 'symbol'
    const name = isSymbol ? Symbol.keyFor(key) : key
    if (name === undefined || (get === undefined && member === undefined)) return []
    // The runtime and loggers call such members, and do without them.
    if (isSymbol ? get !== undefined || typeof member === 'function' : isCalledUnasked(name)) return []
    if (!isSymbol && !isList && enumerable === true) return []
    if (get !== undefined) return [{ name }]
    const { text, notes } = encode(name, member, enumerable === true)
    return [{ name, ...(isSymbol && { isSymbol }), ...(enumerable === true && { enumerable }), text, notes }]
  })
  return members.length === 0 ? undefined : JSON.stringify(members)
}

/** Gives a revived object or list the members of this note. */
export function restoreHidden(
  value: object,
  note: string,
  revive: (json: unknown, notes: unknown) => unknown,
): void {
  for (const { name, isSymbol, enumerable = false, text, notes } of JSON.parse(note) as HiddenMember[]) {
    const key = isSymbol ? Symbol.for(name) : name
    if (text === undefined)
      omitMember(
        value,
        name,
        `expected a stored value for .${pathPart(name)}, found that it was not stored, since it was a hidden getter; do without it, or return that member itself`,
      )
    else
      Object.defineProperty(value, key, {
        value: revive(JSON.parse(text), notes),
        enumerable,
        configurable: true,
        writable: true,
      })
  }
}

function isCalledUnasked(name: string): boolean {
  return name === 'then' || name === 'toJSON' || name in Object.prototype
}
