/*
 * Finds the fields that a schema may have kept out of sight. A transform can pass an object to a class with private fields, or to a
 * closure. No change of such a field shows in the result, so it looks undeclared. But a schema that strips a field does not read it.
 */
import { isDate } from '../../util/time/is-date.ts'
import { fieldOf, isData, isObject, type Fields } from '../contracts/plain-data.ts'
import type { Work } from './maybe-async.ts'
import { locator, withValues, type Member } from './members.ts'
import type { SchemaTrials } from './schema-trials.ts'

/** Returns those of the members that the schema has read, or whose whole holder it has passed on, if the result can hide them. */
export function* findHidden(
  trials: SchemaTrials,
  payload: unknown,
  members: readonly Member[],
): Work<readonly Member[]> {
  const verdicts = new Map<Member, boolean>()
  const mayHide = (holder: Member | undefined): boolean => {
    if (holder === undefined) return false
    if (!verdicts.has(holder))
      verdicts.set(holder, holder.made === undefined ? mayHide(holder.holder) : hasOpaqueAddition(holder))
    return verdicts.get(holder) === true
  }
  const suspects = members.filter(({ holder }) => mayHide(holder))
  if (suspects.length === 0) return suspects
  const probe = withValues(payload, suspects, ({ given }) => given)
  const copyOf = locator(probe)
  const holders = new Map(suspects.map(({ holder }) => [holder, copyOf(holder) as Fields]))
  const reads = new Map([...holders].map(([holder, copy]) => [holder, recordReads(copy)]))
  yield* trials.answerTo(probe)
  return suspects.filter(({ holder, key }) => reads.get(holder)?.size === 0 || reads.get(holder)?.has(key))
}

/** Whether the result for an object is opaque, or has something opaque in a field that the object lacks. */
function hasOpaqueAddition({ given, made }: Member): boolean {
  const values = new Set(
    isData(made)
      ? Object.keys(made).flatMap((key) => (fieldOf(given, key) === undefined ? [made[key]] : []))
      : [made],
  )
  for (const value of values) {
    if (typeof value === 'function') return true
    if (!isObject(value) || isDate(value) || ArrayBuffer.isView(value)) continue
    const isCollection = value instanceof Map || value instanceof Set
    if (!isCollection && !isData(value)) return true
    for (const inner of isCollection ? value : Object.values(value)) values.add(inner)
  }
  return false
}

/** Replaces the fields of an object by accessors, and returns the set to which they add their names. */
function recordReads(holder: Fields): ReadonlySet<string> {
  const read = new Set<string>()
  for (const [key, value] of Object.entries(holder))
    Object.defineProperty(holder, key, {
      get: () => (read.add(key), value),
      set: () => undefined,
    })
  return read
}
