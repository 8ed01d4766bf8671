/* Addresses the members of a payload, compares them with a schema's result, and builds changed copies. */
import { placeOf } from '../contracts/path-part.ts'
import { fieldOf, isData, isObject, type Fields } from '../contracts/plain-data.ts'

/** A place in a payload. It links to its holder, since whole paths would take quadratic memory in a deep payload. */
export interface Member {
  /** Absent for the payload itself. */
  readonly holder?: Member
  readonly key: string
  /** The value in the payload. */
  readonly given: unknown
  /** The value in the schema's result. */
  readonly made: unknown
}

/** How the result of a schema differs from its input. */
export interface Difference {
  /** The fields that only the input has. */
  readonly missing: Member[]
  /** The fields that only the result has. */
  readonly added: Member[]
}

/** Compares the members below each of `holders`. */
export function differenceOf(holders: readonly Member[]): Difference {
  const found: Difference = { missing: [], added: [] }
  // A custom serializer may support a value that contains itself.
  const ancestors = new Set<unknown>()
  const visit = (holder: Member): void => {
    const { given, made } = holder
    if (given === made || !isObject(given) || ancestors.has(given)) return
    // A custom serializer may get an entity with methods, from whose fields the schema has built a plain object.
    if (!isData(given) && (!isData(made) || Array.isArray(made) || ArrayBuffer.isView(given))) return
    const isList = Array.isArray(given)
    for (const key of Object.keys(given)) {
      const value = given[key]
      const result = fieldOf(made, key)
      if (value === result) continue
      const member = { holder, key, given: value, made: result }
      if (result === undefined && !isList) found.missing.push(member)
      else if (isObject(value)) {
        ancestors.add(given)
        visit(member)
      }
    }
    if (!isList && isObject(made) && !Array.isArray(made))
      for (const key in made)
        if (fieldOf(given, key) === undefined && made[key] !== undefined)
          found.added.push({ holder, key, given: undefined, made: made[key] })
    ancestors.delete(given)
  }
  holders.forEach(visit)
  return found
}

/** Copies a payload with other values for some members. `undefined` removes a member. Unchanged parts are shared. */
export function withValues(
  payload: unknown,
  members: readonly Member[],
  valueOf: (member: Member) => unknown,
): unknown {
  if (members.length === 0) return payload
  const root = copyOf(payload)
  const holderOf = locator(root, (holder, key) => define(holder, key, copyOf(fieldOf(holder, key))))
  for (const member of members) {
    const [holder, value] = [holderOf(member.holder), valueOf(member)]
    if (value === undefined) Reflect.deleteProperty(holder as Fields, member.key)
    else define(holder, member.key, value)
  }
  return root
}

/** Returns a function that finds the value at a member's place in `root`. It enters each holder only once. */
export function locator(
  root: unknown,
  enter: (holder: unknown, key: string) => unknown = fieldOf,
): (member: Member | undefined) => unknown {
  const known = new Map<Member, unknown>()
  return function find(member): unknown {
    if (member?.holder === undefined) return root
    if (!known.has(member)) known.set(member, enter(find(member.holder), member.key))
    return known.get(member)
  }
}

/** Groups the members that are the same field of different items of a list. */
export function byField(members: readonly Member[]): Member[][] {
  type Field = Map<string, Field>
  const fieldAt = new Map<Member, Field>()
  const root: Field = new Map()
  const find = (member: Member): Field => {
    if (member.holder === undefined) return root
    let field = fieldAt.get(member)
    if (field !== undefined) return field
    const siblings = find(member.holder)
    const key = Array.isArray(member.holder.given) ? '' : member.key
    field = siblings.get(key) ?? new Map<string, Field>()
    siblings.set(key, field)
    fieldAt.set(member, field)
    return field
  }
  return [...Map.groupBy(members, find).values()]
}

/** The path of a member, for an error. */
export function pathOf(member: Member): string {
  const keys: (string | number)[] = []
  for (let at = member; at.holder !== undefined; at = at.holder)
    keys.push(Array.isArray(at.holder.given) ? Number(at.key) : at.key)
  return placeOf(['message', ...keys.reverse()])
}

function copyOf(value: unknown): unknown {
  return Array.isArray(value) ? [...(value as unknown[])] : { ...(value as Fields) }
}

/** An assignment would treat the key `__proto__` as the prototype. */
function define(holder: unknown, key: string, value: unknown): unknown {
  if (key === '__proto__')
    Object.defineProperty(holder, key, { value, enumerable: true, writable: true, configurable: true })
  else (holder as Fields)[key] = value
  return value
}
