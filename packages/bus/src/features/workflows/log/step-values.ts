/*
 * The value of a step as stored: JSON text, or the empty text for `undefined`.
 *
 * `Promise.all` of calls that return nothing yields `undefined` in an array, which JSON turns into `null`. Such an item is stored as
 * `null` after a tab. `JSON.stringify` never writes a raw tab, and any other reader of the text, including release 1.7, ignores it.
 */
import { isLiteBusError } from '@litebus/core'
import { stepValueLosses } from '@litebus/core/internal'
import { encodeJobValue, parseJobValue } from '@litebus/processing/internal'
import { RunEnd } from '../run/run-end.ts'

const undefinedItem = '\tnull'

/** @throws a {@link RunEnd} if the value is too large, cannot be serialized or, with `isStrict`, would be changed. */
export function encodeStepValue(name: string, value: unknown, maxBytes: number, isStrict: boolean): string {
  try {
    const what = `a value of the step "${name}"`
    const text = encodeJobValue(value, what, maxBytes, isStrict ? stepValueLosses : undefined)
    return isStrict && /[[,]null/u.test(text) ? withUndefinedItems(value) : text
  } catch (error) {
    throw isLiteBusError(error) ? RunEnd.rejected('STEP_VALUE_INVALID', error.message) : error
  }
}

/** Reads what {@link encodeStepValue} has returned. */
export function parseStepValue(text: string): unknown {
  if (!text.includes(undefinedItem)) return parseJobValue(text)
  const mark = crypto.randomUUID()
  // The array is mapped, because a reviver that returns `undefined` for an item leaves a hole.
  return JSON.parse(text.replaceAll(undefinedItem, `"${mark}"`), (_, value: unknown) =>
    Array.isArray(value) ? value.map((item: unknown) => (item === mark ? undefined : item)) : value,
  )
}

function withUndefinedItems(value: unknown): string {
  const mark = crypto.randomUUID()
  return JSON.stringify(value, function (this: unknown, _, member: unknown) {
    return member === undefined && Array.isArray(this) ? mark : member
  }).replaceAll(`"${mark}"`, undefinedItem)
}
