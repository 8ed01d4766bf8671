/* Finds what `JSON.parse` would drop from a valid text: all but the last value of a repeated field, and digits of numbers. */
import { Buffer } from 'node:buffer'
import { ArgumentError } from '@litebus/core'
import { isRoundedInteger } from '@litebus/core/internal'
import { parseJson, placeOf } from './syntax.ts'
import { noteOnCount, type Note } from '../notes/note.ts'

/** What the numbers of a text lose. */
export interface Rounding {
  /** The warning for the operator, if there is anything to lose. */
  readonly notes: readonly Note[]
  /** Whether a number is an integer beyond the safe ones, or loses digits before its point. */
  readonly isOutOfRange: boolean
}

const numberAt = /-?\d[\d.e+-]*/iuy
const colonAt = /\s*:/uy

/**
 * Inspects a valid JSON text.
 *
 * @throws ArgumentError if an object has a field twice.
 */
export function findLosses(text: string): Rounding {
  /** The names of each open object. */
  const objects: (Set<string> | undefined)[] = []
  let firstRounded: number | undefined
  let rounded = 0
  let isOutOfRange = false
  for (let at = 0; at < text.length; at += 1) {
    const character = text.charAt(at)
    if (character === '{') objects.push(undefined)
    else if (character === '}') objects.pop()
    else if (character === '"') {
      const start = at
      for (at += 1; text[at] !== '"'; at += 1) if (text[at] === '\\') at += 1
      if (matchAt(colonAt, text, at + 1) === undefined) continue
      const name = JSON.parse(text.slice(start, at + 1)) as string
      const names = (objects[objects.length - 1] ??= new Set())
      if (names.has(name)) throw repeatedField(placeOf(text, start))
      names.add(name)
    } else if (character === '-' || (character >= '0' && character <= '9')) {
      const source = matchAt(numberAt, text, at) ?? character
      const value = Number(source)
      isOutOfRange ||=
        isRoundedInteger(value, source) || (/^-?\d+$/u.test(source) && !Number.isSafeInteger(value))
      if (source !== String(value) && digitsOf(source) !== digitsOf(String(value))) {
        firstRounded ??= at
        rounded += 1
      }
      at += source.length - 1
    }
  }
  return {
    notes: noteOnCount('roundedNumbers', rounded, { place: placeOf(text, firstRounded ?? 0) }),
    isOutOfRange,
  }
}

/**
 * The warning that the plan of a send, correction or signal has if its payload contains a number that JavaScript rounds.
 * Undefined also for a text that is not JSON.
 *
 * @throws ArgumentError if an object has a field twice.
 */
export function noteOnRounding(payload: string): Note | undefined {
  const parsed = parseJson(Buffer.from(payload))
  return 'fault' in parsed ? undefined : findLosses(parsed.text).notes[0]
}

function matchAt(pattern: RegExp, text: string, offset: number): string | undefined {
  pattern.lastIndex = offset
  return pattern.exec(text)?.[0]
}

/** The significant digits of a number. Rounding changes them, whatever it does to the exponent. */
function digitsOf(source: string): string {
  const [mantissa = ''] = source.split(/e/iu)
  const digits = mantissa.replace(/[-.]/gu, '').replace(/^0+/u, '')
  let end = digits.length
  while (digits[end - 1] === '0') end -= 1
  return digits.slice(0, end)
}

function repeatedField(place: string): ArgumentError {
  return new ArgumentError(
    `expected each field of an object once, found a repeated field at ${place}, which would replace the earlier value: delete one of them`,
  )
}
