/* Values of all types that LiteBus keeps, and a comparison that does not depend on its codec. */
import { registerClass } from '@litebus/core'
import { fc } from '../random/fast-check.ts'

/** A class like `Decimal`, whose state only its methods show. */
class Amount {
  readonly #digits: string
  constructor(digits: string) {
    this.#digits = digits
  }
  toString(): string {
    return this.#digits
  }
  toJSON(): string {
    return this.#digits
  }
}
registerClass('Amount', Amount)

const temporal = Reflect.get(globalThis, 'Temporal') as Record<string, { from(text: string): object }>
const times = Object.entries({
  Instant: '2027-01-02T03:04:05.123456789Z',
  ZonedDateTime: '2027-03-28T03:30+02:00[Europe/Berlin]',
  PlainDate: '2027-01-02',
  PlainTime: '03:04',
  PlainDateTime: '2027-01-02T03:04',
  PlainYearMonth: '2027-01',
  PlainMonthDay: '02-29',
  Duration: 'P1DT2H',
}).map(([name, text]) => temporal[name]?.from(text))

/** One value of each type. */
export const everyType = {
  at: new Date('2027-01-02T03:04:05.678Z'),
  id: 2n ** 70n,
  price: new Amount('19.99'),
  lines: new Map([[1n, new Set([new Date(0)])]]),
  others: [
    Number.NaN,
    -Infinity,
    undefined,
    null,
    Buffer.from([0, 255]),
    new Uint8Array([1]),
    new URL('app:/a'),
  ],
  times,
  $litebus: 'its own',
}

const names = fc.constantFrom(
  'a',
  'b',
  '0',
  '*',
  '$litebus',
  '$value',
  '__proto__',
  'constructor',
  'config',
  'ž',
)
const leaves = fc.oneof(
  // JSON stores -0 as 0.
  fc.double().map((number) => number + 0),
  fc.string({ unit: 'binary', maxLength: 5 }),
  fc.date(),
  fc.bigInt(),
  fc.uint8Array({ maxLength: 4 }).chain((bytes) => fc.constantFrom(bytes, Buffer.from(bytes))),
  fc.nat().map((number) => new Amount(String(number))),
  fc.constantFrom<unknown>(null, true, 'Date', '1', '2027-01-02T03:04:05.678Z', Number.NaN, Infinity),
  fc.constantFrom<unknown>(new URL('https://example.org/?a=ž'), ...times),
)

/** Nested values. Few names and short lists make items that resemble each other, and so share a note. */
export const typedValues: fc.Arbitrary<unknown> = fc.letrec((tie) => {
  const items = fc.array(fc.option(tie('value'), { nil: undefined, freq: 8 }), { maxLength: 4 })
  const value = fc.oneof(
    { maxDepth: 4, depthSize: 'large' },
    leaves,
    items,
    items,
    fc.array(fc.tuple(names, tie('value')), { maxLength: 3 }).map((entries) => Object.fromEntries(entries)),
    items.map((list) => new Set(list)),
    fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 2 }).map((entries) => new Map(entries)),
  )
  return { value }
}).value

/** The class and content of each part. Matchers take any two `Temporal` values as equal, and no two invalid dates. */
export function anatomyOf(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return [typeof value, String(value)]
  const { name } = (Reflect.getPrototypeOf(value) as object).constructor
  if (name === 'Object') return [name, Object.entries(value).map(([key, one]) => [key, anatomyOf(one)])]
  if (name === 'Date') return [name, String(Number(value))]
  return [
    name,
    Symbol.iterator in value ? Array.from(value as Iterable<unknown>, anatomyOf) : (value as URL).toString(),
  ]
}
