import { builtInTypeOf } from './built-in-types.ts'
import { isData, isObject, setField, type Fields } from './plain-data.ts'
import { storedOf } from './stand-in.ts'

/** Copies the plain data, dates and collections of a value. Other instances are shared. `copies` gets the copy of each plain object. */
export function copyOf(value: unknown, copies: Map<unknown, unknown> = new Map()): unknown {
  if (!isObject(value) || storedOf(value) !== undefined) return value
  const known = copies.get(value)
  if (known !== undefined) return known
  if (!isData(value)) {
    const type = builtInTypeOf(value)
    if (type === 'Date') return new Date(Number(value))
    if (type !== 'Set' && type !== 'Map') return value
    copies.set(value, value)
    const items = Array.from(value as Iterable<unknown>, (item) => copyOf(item, copies))
    return type === 'Set' ? new Set(items) : new Map(items as [unknown, unknown][])
  }
  if (Array.isArray(value)) {
    const list: unknown[] = []
    copies.set(value, list)
    for (const item of value) list.push(copyOf(item, copies))
    return list
  }
  const prototype = Reflect.getPrototypeOf(value)
  const copy = (prototype === Object.prototype ? {} : Object.create(prototype)) as Fields
  copies.set(value, copy)
  for (const key of Object.keys(value)) setField(copy, key, copyOf(value[key], copies))
  return copy
}
