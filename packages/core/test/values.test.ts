import { EventEmitter } from 'node:events'
import { inspect } from 'node:util'
import { describe, expect, it, jest, test } from '@jest/globals'
import { registerClass } from '../src/index.ts'
import {
  encodeValue,
  omitMember,
  reviveBody,
  reviveValue,
  watchRefusedReads,
  withNotes,
} from '../src/internal.ts'

const textOf = (value: unknown) => withNotes(encodeValue(value))
const read = (text: string) => reviveBody(JSON.parse(text))
const carry = <T>(value: T) => read(textOf(value)) as T
const at = new Date('2027-01-02T00:00:00.000Z')
const iso = '"2027-01-02T00:00:00.000Z"'

/** A new class like `Decimal`, since a registration cannot be undone. */
const amountClass = (tag: string) =>
  class {
    readonly #digits: string
    constructor(digits: string) {
      if (!/^\d+$/.test(digits)) throw new Error(`${digits} is no amount`)
      this.#digits = digits
    }
    get [Symbol.toStringTag]() {
      return tag
    }
    double() {
      return Number(this.#digits) * 2
    }
    toString() {
      return this.#digits
    }
    toJSON() {
      return this.#digits
    }
  }

describe('a body', () => {
  it.each<[unknown, string]>([
    [{ a: [1, 'b', null], c: undefined, $value: -0 }, '{"a":[1,"b",null],"$value":0}'],
    [
      { id: 7n, lines: [{ at }, { at: null }, {}] },
      `{"id":"7","lines":[{"at":${iso}},{"at":null},{}],"$litebus":{"id":"bigint","lines":{"*":{"at":"Date"}}}}`,
    ],
    [[at, 'text'], `{"$value":[${iso},"text"],"$litebus":{"0":"Date"}}`],
    [new Set([1n]), '{"$value":["1"],"$litebus":["Set",{"*":"bigint"}]}'],
    [{ bytes: Buffer.from('hi') }, '{"bytes":"aGk=","$litebus":{"bytes":"Buffer"}}'],
    [{ a: Int16Array.of(1) }, '{"a":"AQA=","$litebus":{"a":"class Bytes.Int16Array"}}'],
    [{ $litebus: 'own' }, '{"$value":{"$litebus":"own"},"$litebus":{}}'],
    [{ $value: 1n }, '{"$value":{"$value":"1"},"$litebus":{"$value":"bigint"}}'],
  ])('has notes only where JSON lacks a type: %p', (value, text) => {
    expect(textOf(value)).toBe(text)
    expect(textOf(read(text))).toBe(text)
  })

  it('needs one note for any number of dates in a list', () => {
    const rows = Array.from({ length: 10_000 }, (_, n) => ({ at: n % 2 === 0 ? at : null }))
    expect(encodeValue(rows).notes).toEqual({ '*': { at: 'Date' } })
  })

  it('cannot add members by its notes', () => {
    const hidden = JSON.stringify([{ name: 'isAdmin', text: 'true' }])
    const value = read(JSON.stringify({ id: 1, $litebus: { $hidden: hidden } })) as object
    expect(Reflect.ownKeys(value)).toEqual(['id'])
  })

  it('keeps a member named __proto__ as data', () => {
    const value = read(`{"__proto__":{"at":${iso}},"$litebus":{"__proto__":{"at":"Date"}}}`) as object
    expect(Object.entries(carry(value))).toEqual([['__proto__', { at }]])
    expect('at' in value).toBe(false)
  })

  it.each([
    ['{"a":{"b":[1]},"$litebus":{"a":{"b":{"*":"Date"}}}}', 'message.a.b[0], found a value that is no Date'],
    ['{"a":"2027-02-30T00:00:00Z","$litebus":{"a":"Date"}}', 'message.a, found a value that is no Date'],
    ['{"a":"2027-02-03T00:00:00","$litebus":{"a":"Date"}}', 'message.a, found a value that is no Date'],
    ['{"a":"secret","$litebus":{"a":"URL"}}', 'message.a, found a value that is no URL; correct'],
    [`{"a":"${'1'.repeat(10_001)}","$litebus":{"a":"bigint"}}`, 'message.a, found a value that is no bigint'],
    ['{"a":[[1]],"$litebus":{"a":"Map"}}', 'message.a, found a value that is no Map'],
    ['{"a":1,"$litebus":{"a":"constructor"}}', 'a known type in $litebus for message.a'],
    ['{"a":1,"$litebus":{"a":"undefined"}}', 'message.a, found a value that is not null'],
    ['{"a":1,"$litebus":{"a":5}}', 'a type or an object in $litebus for message.a'],
    ['{"a":[],"$litebus":{"a":"list {\\"count\\":1}"}}', 'a known type in $litebus for message.a'],
    [
      '{"a":1,"$litebus":{"a":["class A",["class A",["class A",["class A","class A"]]]]}}',
      'at most 4 types in $litebus for message.a',
    ],
    ['{"a":"aGk=","$litebus":{"a":"class Bytes.Float32Array"}}', 'message.a, found a value that is no'],
    ['{"a":1,"$litebus":null}', 'a type or an object in $litebus for message,'],
  ])('is refused with the name of the field whose note is malformed: %#', (text, sentence) => {
    expect(() => read(text)).toThrow(sentence)
  })

  it.each<[string, (size: number) => unknown]>([
    [
      'nested lists',
      (size) => Array.from({ length: size }).reduce<unknown>((inner) => [{ at }, { at, inner }], [at]),
    ],
    [
      'objects with different keys',
      (size) => Array.from({ length: size }, (_, n) => ({ [`k${String(n)}`]: at })),
    ],
  ])('takes work in proportion to its %s', (_, valueOf) => {
    const operations = (size: number) => {
      using hasOwn = jest.spyOn(Object, 'hasOwn')
      carry(valueOf(size))
      return hasOwn.mock.calls.length
    }
    expect(operations(400) / operations(40)).toBeLessThan(12)
  })

  it('is refused at its limit if it reaches the same objects on countless paths', () => {
    const value = Array.from({ length: 60 }).reduce<unknown>((inner) => [inner, inner], 1)
    expect(() => encodeValue(value, { maxParts: 10_000 })).toThrow('too many parts')
  })
})

describe('a registered class', () => {
  it('revives what was stored before its registration', () => {
    const Amount = amountClass('Early')
    const text = textOf({ price: new Amount('21') })
    const { price } = read(text) as { price: InstanceType<typeof Amount> }
    expect([String(price), Number(price), JSON.stringify(price)]).toEqual(['21', 21, '"21"'])
    expect(() => price.double()).toThrow("call registerClass('Early', Early)")
    expect(textOf({ price })).toBe(text)

    registerClass('Early', Amount)
    expect((read(text) as { price: typeof price }).price.double()).toBe(42)
    expect(() => read(text.replace('21', 'secret'))).toThrow(
      /message\.price, found a value that .* Early refuses;/,
    )
  })

  it('is not constructed from an object, of which a model would build a new row', () => {
    class Row {
      isNew = true
      toJSON() {
        return { id: 1 }
      }
    }
    registerClass('Row', Row as never)
    expect(encodeValue(new Row()).losses).toEqual(['message: an instance of Row'])
    expect(() => carry(new Row()).isNew).toThrow("registerClass('Row', Row, revive)")

    registerClass('Row', Row, () => Object.assign(new Row(), { isNew: false }))
    expect(carry(new Row()).isNew).toBe(false)
  })

  it('does not revive another class of its name, or a subclass', () => {
    const Amount = amountClass('Twice')
    registerClass('Twice', Amount)
    for (const Other of [amountClass('Twice'), class extends Amount {}])
      expect(encodeValue(new Other('1')).losses).toEqual(['message: an instance of Twice2'])
  })

  it('gets all own fields if it has no toJSON, also those stored before its registration', () => {
    class Invoice {
      _cents = 5n
      note: string | undefined = undefined
      total() {
        return this._cents
      }
    }
    const early = textOf(new Invoice())
    registerClass('Invoice', Invoice, (fields) => Object.assign(new Invoice(), { _cents: 0n }, fields))
    expect([read(early), carry(new Invoice())]).toStrictEqual([new Invoice(), new Invoice()])
  })

  it.each<[unknown[], string]>([
    [['a b', URL], 'found another text'],
    [['Missing', undefined], 'expected a class for Missing'],
    [['Plain', EventEmitter], 'found none, and no toJSON'],
    [['Link', URL, 'text'], 'found string'],
  ])('is refused with the arguments %p', (given, sentence) => {
    expect(() => Reflect.apply(registerClass, undefined, given) as unknown).toThrow(sentence)
  })
})

describe('a stand-in', () => {
  class Answer {
    rows = [{ at }]
    _parsers = { secret: 'key', parse: () => 1 }
    socket = Object.assign(new EventEmitter(), { password: 'secret' })
    self = this
    retry = () => 1
    get status() {
      return 200
    }
  }

  it('has the stored fields, and can be awaited and logged', async () => {
    const answer = await Promise.resolve(carry(new Answer()))
    expect(answer.rows).toEqual([{ at }])
    expect(inspect(answer) + JSON.stringify(answer)).toMatch(/2027.*2027/s)
    expect(textOf(new Answer())).not.toContain('secret')
  })

  it.each<[string, (answer: Answer) => unknown]>([
    ['.status', (answer) => answer.status],
    ['instanceof', (answer) => answer instanceof Answer],
    ['the operator in', (answer) => 'status' in answer],
    ['a call', (answer) => answer.retry()],
    ['.rows', (answer) => answer.self.rows],
    ['.secret', (answer) => answer._parsers.secret],
    ['a list of fields', (answer) => Object.keys(answer.socket)],
    ['a loop', (answer) => [...(answer as unknown as unknown[])]],
  ])('throws for %s, and tells the watcher first', (use, readOf) => {
    const onRead = jest.fn()
    expect(() => watchRefusedReads(onRead, () => readOf(carry(new Answer())))).toThrow(`value for ${use},`)
    expect(onRead).toHaveBeenCalledTimes(1)
  })

  it('replaces only the member whose getter throws', () => {
    const value = carry({
      id: 1,
      get lazy(): { name: string } {
        throw new Error('not loaded')
      },
    })
    expect(value.id).toBe(1)
    expect(() => value.lazy.name).toThrow('whose getter or toJSON has thrown')
  })

  it('replaces a subclass of Date that has methods of its own', () => {
    class Zoned extends Date {
      zone() {
        return 'UTC'
      }
    }
    expect(encodeValue([new Zoned(0), new (class extends Date {})(0)]).notes).toEqual({
      0: 'class Zoned',
      1: 'Date',
    })
  })
})

test('the instances in a list share one description, whichever of their fields are null', () => {
  class Visit {
    at: Date | null = null
    save() {}
  }
  const rows = [new Visit(), Object.assign(new Visit(), { at })]
  expect(encodeValue(rows, { describesMembers: true }).notes).toEqual({
    '*': ['fields Visit', { at: 'Date', $original: { $lacks: '["save"]' } }],
  })
})

test('a hidden member that leads back to its holder, or to a request, is not stored', () => {
  const value = { id: 1 }
  Object.defineProperties(value, { owner: { value: { value } }, config: { value: { key: 'secret' } } })
  const { text, notes } = encodeValue(value, { describesMembers: true })
  const copy = reviveValue(JSON.parse(text), notes) as Record<string, Record<string, unknown>>
  expect(JSON.stringify(notes)).not.toContain('secret')
  for (const name of ['owner', 'config'])
    expect(() => copy[name]?.['key']).toThrow('a hidden part of a library')
})

test('a list of a driver keeps its members, or throws for them', () => {
  const rows = Object.assign(new (class extends Array<object> {})(), { count: 3, columns: [{ name: 'id' }] })
  const { text, notes } = encodeValue(rows, { keepsListMembers: true })
  const revived = reviveValue(JSON.parse(text), notes) as typeof rows
  expect([text, revived.count]).toEqual(['[]', 3])
  expect(() => revived.columns).toThrow('list.columns')
})

test('an omitted member throws until it is assigned, and no logger reads it', () => {
  const copy: { config?: unknown } = {}
  omitMember(copy, 'config', 'it was omitted')
  expect(JSON.stringify({ ...copy })).toBe('{}')
  expect(() => copy.config).toThrow('it was omitted')
  copy.config = 1
  expect(copy).toEqual({ config: 1 })
})
