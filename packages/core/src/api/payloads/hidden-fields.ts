/*
 * Finds the fields that a schema may have kept out of sight. A transform can pass an object to a class with private fields, or to a
 * closure. No change of such a field shows in the result, so it looks undeclared. But a schema that strips a field does not read it.
 */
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
  const copy = withValues(payload, suspects, ({ given }) => given)
  const copyOf = locator(copy)
  const reads = new Map(suspects.map(({ holder }) => [holder, new Set<string>()]))
  const watched = [...reads].map(([holder, read]) => [holder, recording(copyOf(holder), read)] as const)
  let probe = copy
  for (const [holder, proxy] of watched)
    if (holder?.holder === undefined) probe = proxy
    else Object.defineProperty(copyOf(holder.holder), holder.key, { value: proxy })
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
    if (value instanceof Map || value instanceof Set) for (const item of value) values.add(item)
    else if (isData(value)) for (const field of Object.values(value)) values.add(field)
    else if (isObject(value) && !isOfRuntime(value)) return true
  }
  return false
}

/** Whether an instance is a built-in value, such as a `Date`, a `URL` or an `Intl.Locale`. */
function isOfRuntime(value: object): boolean {
  const [, name = 'Object'] = Object.prototype.toString.call(value).split(/[ .\]]/u)
  return name !== 'Object' && name in globalThis
}

/** Returns a view of an object that adds the name of each field that is read to `read`, also if the object lacks it. */
function recording(holder: unknown, read: Set<string>): unknown {
  return new Proxy(holder as Fields, {
    get(target, key): unknown {
      // These two tell a promise or a plain object.
      if (typeof key === 'string' && key !== 'then' && key !== 'constructor') read.add(key)
      return Reflect.get(target, key)
    },
  })
}
