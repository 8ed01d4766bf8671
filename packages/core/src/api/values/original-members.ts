/*
 * Notes how an instance differs from its stored form, so that its stand-in gives what the instance would give, or else throws.
 *
 * The note mirrors the form, like type notes. Example: an order has a date, a customer and the method `save`, and its `toJSON` returns
 * `{ dueAt: '2027-…', customer: 5 }`. The note is `{ "dueAt": "Date", "customer": "converted", "$lacks": "[\"save\",\"toJSON\"]" }`. The
 * stand-in returns a `Date` for `dueAt`, throws for `customer` and `save`, and has `undefined` for any other name.
 */
import { types } from 'node:util'
import { builtInTypeOf } from './built-in-types.ts'
import {
  extraKeys,
  isMembers,
  noteAt,
  noteOfList,
  type MemberNotes,
  type Note,
  type NotedText,
} from './notes.ts'
import { pathPart } from './path-part.ts'
import { fieldOf, isData, isObject, setField, type Fields } from './plain-data.ts'
import { createStandIn, omitMember, refuseRead, storedOf, type Original } from './stand-in.ts'

/** The note of a member that `toJSON` has replaced by a value from which it cannot be restored. */
const converted = 'converted'

/** Encodes a value that has no members. Undefined for any other. */
type EncodeSingle = (value: unknown) => NotedText | undefined
type Revive = (json: unknown, notes: unknown) => unknown

/** `form` is the result of the instance's `toJSON`, or else the instance itself. `json` is what was stored of it. */
export function describeOriginal(
  instance: Fields,
  form: Fields,
  json: Fields,
  encode: EncodeSingle,
): MemberNotes | undefined {
  if (Object.hasOwn(json, extraKeys.lacks)) return undefined
  const note: MemberNotes = {}
  const lacks = namesOf(instance)
  for (const key of form === instance ? Object.keys(json) : Object.keys(form)) {
    // A member that only `toJSON` has is read as it was stored.
    const own = form === instance ? undefined : memberOf(instance, key)
    // No note applies to `null`.
    if (own != null && fieldOf(json, key) == null) continue
    lacks?.delete(key)
    const difference = own === undefined ? undefined : differenceOf(own, form[key], json[key], encode)
    if (difference !== undefined) setField(note, key, difference)
  }
  if (lacks === undefined) return Object.keys(note).length === 0 ? undefined : note
  const isAlike = isData(instance) && lacks.size === 0 && Object.keys(note).length === 0
  return isAlike ? undefined : { ...note, [extraKeys.lacks]: JSON.stringify([...lacks]) }
}

/** The note of one member, which `toJSON` shows as `shown`. */
function differenceOf(own: unknown, shown: unknown, json: unknown, encode: EncodeSingle): Note | undefined {
  if (Object.is(own, shown) || storedOf(shown) !== undefined) return undefined
  if (!isObject(shown)) {
    const { text, notes } = encode(own) ?? {}
    return typeof notes === 'string' && text === JSON.stringify(json) ? notes : converted
  }
  if (!isObject(own) || storedOf(own) !== undefined) return converted
  // A copy of the same class is stored with its own type.
  if (!isData(shown) || typeof shown['toJSON'] === 'function')
    return Reflect.getPrototypeOf(own) === Reflect.getPrototypeOf(shown) ? undefined : converted
  if (!isData(own) && builtInTypeOf(own) !== undefined) return converted
  if (!isObject(json)) return undefined
  if (!Array.isArray(shown) || !Array.isArray(json))
    return Array.isArray(shown) ? undefined : describeOriginal(own, shown, json, encode)
  const notes: MemberNotes = {}
  for (const [index, item] of shown.entries()) {
    const ownItem = memberOf(own, index)
    const difference = ownItem === undefined ? undefined : differenceOf(ownItem, item, json[index], encode)
    if (difference !== undefined) notes[index] = difference
  }
  const ofItems = Object.keys(notes).length === 0 ? undefined : (noteOfList(json, notes) as MemberNotes)
  if (Array.isArray(own)) return ofItems
  // The collection of an ORM has more members than the list that shows it.
  const lacks = [...(namesOf(own) ?? [])].filter((name) => !(name in shown))
  return { ...ofItems, [extraKeys.lacks]: JSON.stringify(lacks) }
}

function memberOf(instance: Fields, key: string | number): unknown {
  try {
    return instance[key]
  } catch {
    return undefined
  }
}

/** The names for which an instance may have a value. Undefined behind a proxy, which can answer to any name. */
function namesOf(instance: object): Set<string> | undefined {
  const names = new Set<string>()
  for (let at: object | null = instance; at !== null; at = Reflect.getPrototypeOf(at)) {
    if (types.isProxy(at)) return undefined
    for (const name of Object.getOwnPropertyNames(at)) if (!(name in Object.prototype)) names.add(name)
  }
  for (const name of Object.getOwnPropertyNames(instance)) {
    const { get, value } = Reflect.getOwnPropertyDescriptor(instance, name) as {
      get?: unknown
      value?: unknown
    }
    if (get === undefined && value === undefined) names.delete(name)
  }
  return names
}

const originals = new WeakMap<object, Original>()

/** Reads such a note once for all items that share it. Members are restored only when a program reads them. */
export function readOriginal(note: MemberNotes, revive: Revive): Original {
  const known = originals.get(note)
  if (known !== undefined) return known
  const names = fieldOf(note, extraKeys.lacks)
  const lacks = typeof names === 'string' ? new Set(JSON.parse(names) as string[]) : undefined
  const original: Original = {
    note,
    lacks,
    memberOf: (key, stored) =>
      lacks?.has(key) === true ? refuseConverted(key) : restore(key, stored, fieldOf(note, key), revive),
  }
  originals.set(note, original)
  return original
}

function restore(key: string, stored: unknown, note: unknown, revive: Revive): unknown {
  if (note === undefined || stored == null) return stored
  if (note === converted) return refuseConverted(key)
  if (!isMembers(note)) return isObject(stored) ? stored : revive(stored, note)
  if (storedOf(stored) !== undefined || !isData(stored)) return stored
  const original = readOriginal(note, revive)
  if (!Array.isArray(stored))
    return createStandIn({ kind: 'part', name: 'Object', content: stored, original })
  const list = stored.map((item, index) => restore(key, item, noteAt(note, stored, index), revive))
  for (const name of original.lacks ?? [])
    if (name !== 'toJSON' && name !== 'then')
      omitMember(
        list,
        name,
        `expected a stored value for .${pathPart(name)}, found only the items of a collection; use it as an array`,
      )
  return list
}

function refuseConverted(key: string): never {
  return refuseRead(
    `expected a stored value for .${pathPart(key)}, found only what the toJSON of its instance has made of it; read that form from the result of toJSON(), or return the member itself`,
  )
}
