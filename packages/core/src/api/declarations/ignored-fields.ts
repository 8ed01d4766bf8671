/*
 * Decides on the fields that a schema's result lacks, where the schema does not say whether it reads them. It may have renamed such a
 * field, or ignored it. The field is removed if the schema gives the same result without it.
 *
 * That comparison sees neither private fields nor closures, and it has to skip the values that differ in each call. If a result has such
 * parts, a field is removed only if the schema does not read it either.
 */
import { builtInTypeOf } from '../values/built-in-types.ts'
import type { Work } from '../values/maybe-async.ts'
import { placeOf } from '../values/path-part.ts'
import { fieldOf, isData, isObject } from '../values/plain-data.ts'
import { storedOf } from '../values/stand-in.ts'
import { keysOf, type DeclaredPayload, type DoubtfulField } from './declared-payload.ts'
import { compareResults } from './same-result.ts'
import { fieldsRead, groupByPath, tryVariant } from './trials.ts'

/** Each trial validates the whole payload, so one with more fields gets fewer trials. The fields that are left untried are kept. */
const trialsFor = (fields: number): number => Math.max(32, 50_000 / fields)

/** How much of a result a comparison cannot see. */
const hidden = { nothing: 0, part: 1, whole: 2 } as const

/** Removes the ignored fields from `payload.declared`. Returns the path of a field that can be neither removed nor kept. */
export function* removeIgnored(schema: object, payload: DeclaredPayload): Work<string | undefined> {
  const { declared, doubtful } = payload
  const repeat = (): ReturnType<typeof tryVariant> => tryVariant(schema, declared)
  const before = doubtful.length === 0 ? undefined : yield* repeat()
  if (before === undefined) return undefined
  let unseen = hiddenPartOf(declared, before.value, new Set())
  let ignored: DoubtfulField[] = []
  let read: ReadonlySet<DoubtfulField> | undefined
  // All groups are tried at once. A list that the schema needs a part of is split, first by what it reads, and then in halves.
  const lists = [groupByPath(doubtful)]
  for (const groups of lists.values().take(trialsFor(doubtful.length))) {
    const without = [...ignored, ...groups.flat()]
    const answer = yield* tryVariant(schema, declared, without, (holder, key) =>
      Reflect.deleteProperty(holder, key),
    )
    const likeness = answer ? yield* compareResults(before.value, answer.value, repeat) : 'different'
    if (likeness === 'alike') unseen = Math.max(unseen, hidden.part)
    if (likeness !== 'different') ignored = without
    else if (groups.length > 1)
      lists.push(...split(groups, (read ??= yield* fieldsRead(schema, declared, doubtful))))
  }
  const open = unseen === hidden.nothing ? [] : ignored.filter(({ ifUnclear }) => ifUnclear !== 'remove')
  // An object that shows nothing may hold the payload itself, and read it later.
  const unclear = unseen === hidden.whole ? new Set(open) : yield* fieldsRead(schema, declared, open)
  for (const field of ignored) {
    if (unclear.has(field)) continue
    Reflect.deleteProperty(field.holder, field.place.key)
    payload.isChanged = payload.hasRemoved = true
  }
  const refused = unclear.values().find(({ ifUnclear }) => ifUnclear === 'refuse')
  return refused && placeOf(keysOf(refused.place))
}

function split(groups: DoubtfulField[][], read: ReadonlySet<DoubtfulField>): DoubtfulField[][][] {
  const isRead = (group: DoubtfulField[]): boolean => group.some((field) => read.has(field))
  const unread = groups.filter((group) => !isRead(group))
  if (unread.length > 0 && unread.length < groups.length) return [unread, groups.filter(isRead)]
  return [groups.slice(0, groups.length >> 1), groups.slice(groups.length >> 1)]
}

/** The most that any part of `made` hides. `given` is what the payload has in its place. */
function hiddenPartOf(given: unknown, made: unknown, seen: Set<object>): number {
  if (given === made || storedOf(made) !== undefined || storedOf(given) !== undefined) return hidden.nothing
  // What takes the place of a single value, such as a decimal, is made of that value.
  const allowance = given === undefined || isData(given) ? 0 : 1
  if (typeof made === 'function') return hidden.whole - allowance
  if (!isObject(made) || seen.has(made)) return hidden.nothing
  seen.add(made)
  const type = isData(made) ? undefined : builtInTypeOf(made)
  if (type === 'Set' || type === 'Map')
    return hiddenPartOf(undefined, [...(made as never as Set<unknown>)], seen)
  if (type !== undefined) return hidden.nothing
  if (!isData(made)) return (showsFields(made) ? hidden.part : hidden.whole) - allowance
  return Object.keys(made).reduce<number>(
    (most, key) => Math.max(most, hiddenPartOf(fieldOf(given, key), made[key], seen)),
    hidden.nothing,
  )
}

/** Whether an instance has public fields or getters. */
function showsFields(instance: object): boolean {
  const members = Object.getOwnPropertyDescriptors(Reflect.getPrototypeOf(instance) ?? {})
  return Object.keys(instance).length > 0 || Object.values(members).some((member) => 'get' in member)
}
