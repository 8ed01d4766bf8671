/* The types of JavaScript that keep their type without being registered, and their forms in JSON. */
import { types } from 'node:util'
import { isObject } from './plain-data.ts'

/** The time to parse an integer grows faster than its length. */
export const maxBigintDigits = 10_000

const temporalTypes = [
  'Instant',
  'ZonedDateTime',
  'PlainDate',
  'PlainTime',
  'PlainDateTime',
  'PlainYearMonth',
  'PlainMonthDay',
  'Duration',
]

const typedArrays = [
  'Int8Array',
  'Uint8ClampedArray',
  'Int16Array',
  'Uint16Array',
  'Int32Array',
  'Uint32Array',
  'Float16Array',
  'Float32Array',
  'Float64Array',
  'BigInt64Array',
  'BigUint64Array',
]

/** The note of these types names a class, since release 3.0 then reads a stand-in, where it would refuse the whole value for a new type. */
const bytesNote = 'class Bytes.'

interface BuiltInType {
  /** Its type in notes, if that is not its name. */
  readonly note?: string
  /** The content to store, which is encoded in turn. */
  readonly write: (value: never) => unknown
  /** Throws if the content does not fit. */
  readonly read: (content: unknown) => unknown
}

const instant = /^((?:[+-]\d\d)?\d{4}-\d\d-(\d\d))T\d\d:\d\d(?::\d\d(?:\.\d{1,9})?)?(?:Z|[+-]\d\d:\d\d)$/u
const integer = new RegExp(`^-?\\d{1,${String(maxBigintDigits)}}$`, 'u')
const invalidDate = 'Invalid Date'

const toJson = (value: { toJSON(): string }): string => value.toJSON()
const toBase64 = (bytes: ArrayBufferView): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')
const toBytes = (content: unknown): Buffer => Buffer.from(textOf(content, /^[A-Za-z\d+/]*={0,2}$/u), 'base64')

/** A new buffer, since `Buffer.from` may return a part of a shared one. */
const toArrayBuffer = (content: unknown): ArrayBuffer => new Uint8Array(toBytes(content)).buffer

/** By their names. */
export const builtInTypes: ReadonlyMap<string, BuiltInType> = new Map<string, BuiltInType>([
  [
    'Date',
    {
      write: (date: Date) => (Number.isNaN(date.getTime()) ? invalidDate : date.toISOString()),
      read: toDate,
    },
  ],
  ['bigint', { write: String, read: (content) => BigInt(textOf(content, integer)) }],
  ['number', { write: String, read: (content) => Number(textOf(content, /^(?:NaN|-?Infinity)$/u)) }],
  ['Buffer', { write: toBase64, read: toBytes }],
  ['Uint8Array', { write: toBase64, read: (content) => new Uint8Array(toBytes(content)) }],
  [
    'ArrayBuffer',
    {
      note: `${bytesNote}ArrayBuffer`,
      write: (buffer: ArrayBuffer) => toBase64(new Uint8Array(buffer)),
      read: toArrayBuffer,
    },
  ],
  ...['DataView', ...typedArrays].map((name): [string, BuiltInType] => [
    name,
    {
      note: `${bytesNote}${name}`,
      write: toBase64,
      read: (content) => new (Reflect.get(globalThis, name) as DataViewConstructor)(toArrayBuffer(content)),
    },
  ]),
  ['URL', { write: toJson, read: (content) => new URL(textOf(content)) }],
  ['Set', { write: (set: Set<unknown>) => [...set], read: (content) => new Set(listOf(content)) }],
  [
    'Map',
    {
      write: (map: Map<unknown, unknown>) => [...map],
      read: (content) => new Map(listOf(content).map((entry) => listOf(entry, 2) as [unknown, unknown])),
    },
  ],
  ...temporalTypes.map((name): [string, BuiltInType] => [
    `Temporal.${name}`,
    { write: toJson, read: (content) => temporalType(name).from(textOf(content)) },
  ]),
])

/** By their types in notes. */
export const notedTypes: ReadonlyMap<string, BuiltInType> = new Map(
  builtInTypes.entries().map(([name, type]) => [type.note ?? name, type]),
)

/** The name in {@link builtInTypes} for an object of any realm. A subclass with methods of its own is another type. */
export function builtInTypeOf(value: object): string | undefined {
  const name = types.isDate(value)
    ? 'Date'
    : Buffer.isBuffer(value)
      ? 'Buffer'
      : (Reflect.get(value, Symbol.toStringTag) as unknown)
  if (typeof name !== 'string' || !builtInTypes.has(name)) return undefined
  if (name === 'Buffer' || name.startsWith('Temporal.')) return name
  for (let at = Reflect.getPrototypeOf(value); isObject(at); at = Reflect.getPrototypeOf(at)) {
    if (Object.hasOwn(at, 'constructor') && at.constructor.name === name) return name
    // Fake timers subclass `Date` without adding to it.
    if (Reflect.ownKeys(at).some((key) => key !== 'constructor')) break
  }
  return undefined
}

function toDate(content: unknown): Date {
  if (content === invalidDate) return new Date(NaN)
  const [text = '', calendarDate = '', day] = instant.exec(textOf(content)) ?? misfit()
  const date = new Date(text)
  // `Date` would read February 30 as a day in March.
  const exists = Number(day) <= 28 || new Date(calendarDate).getUTCDate() === Number(day)
  return exists && !Number.isNaN(date.getTime()) ? date : misfit()
}

function textOf(content: unknown, form?: RegExp): string {
  return typeof content === 'string' && form?.test(content) !== false ? content : misfit()
}

function listOf(content: unknown, length?: number): unknown[] {
  return Array.isArray(content) && content.length === (length ?? content.length) ? content : misfit()
}

function temporalType(name: string): { from(text: string): unknown } {
  return Reflect.get(Reflect.get(globalThis, 'Temporal') as object, name) as never
}

function misfit(): never {
  throw new TypeError('the value does not have the form of its type')
}
