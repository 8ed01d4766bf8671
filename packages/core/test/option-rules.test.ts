import { describe, expect, it } from '@jest/globals'
import {
  groupRule,
  optional,
  required,
  resolveGroup,
  resolveOptions,
  type OptionShape,
} from '@litebus/core/adapter'

interface Options {
  readonly prefetch?: number
  readonly concurrency?: number
}

const shape: OptionShape<Options> = {
  prefetch: optional.derived(
    optional.integer(undefined, { min: 1, max: 100 }),
    ({ concurrency }: Required<Options>) => 2 * concurrency,
  ),
  concurrency: optional.integer(4),
}
const resolve = (given: Options) => resolveOptions<Options, never>('test', given, { shape })

describe('a derived default', () => {
  it.each([
    [{}, 8],
    [{ concurrency: 10 }, 20],
    [{ concurrency: 10, prefetch: 3 }, 3],
  ])('follows the other options and their defaults unless it is given: %j', (given, prefetch) => {
    expect(resolve(given).options.prefetch).toBe(prefetch)
  })

  it('is checked against the range of its rule', () => {
    expect(resolve({ concurrency: 51 }).checks.faults).toEqual([
      'expected prefetch to be an integer from 1 to 100, found 102',
    ])
  })
})

it('says that a number was given as text', () => {
  const shape = { size: optional.integer(1, { min: 1 }), pollMs: optional.duration(100) }
  expect(resolveOptions('test', { size: '4', pollMs: '100' }, { shape }).checks.faults).toEqual([
    'expected size to be an integer of at least 1, found 4 as text',
    'expected pollMs to be milliseconds from 0 to 2147483647, found 100 as text',
  ])
})

describe('the range of a rule', () => {
  const rules = {
    mode: optional.oneOf('a', ['a', 'b', 'c']),
    high: required.integer({ min: 1 }),
    low: optional.integer(0, { max: ({ high }: { high: number }) => high }),
    holdMs: optional.duration(5, { or: Infinity }),
    stepMs: optional.where(optional.duration(10), (ms: number) => ms % 10 === 0, 'in tens', 'round it'),
  }
  const faultsOf = (given: unknown) => resolveGroup('group.', given as object, rules).faults

  it.each([{ high: 1 }, { high: 3, low: 3, mode: 'c', holdMs: Infinity, stepMs: 20 }])(
    'accepts %j',
    (given) => {
      expect(faultsOf(given)).toEqual([])
    },
  )

  it.each([
    [{}, 'expected group.high to be an integer of at least 1, found undefined'],
    [{ high: 1, mode: 'd' }, "expected group.mode to be 'a', 'b' or 'c', found d"],
    [{ high: 3, low: 4 }, 'expected group.low to be an integer from 0 to 3, found 4'],
    [
      { high: 1, holdMs: -Infinity },
      'expected group.holdMs to be milliseconds from 0 to 2147483647, found -Infinity',
    ],
    [{ high: 1, stepMs: 15 }, 'expected group.stepMs in tens, found 15; round it'],
    [{ high: 1, stepMs: -10 }, 'expected group.stepMs to be milliseconds from 0 to 2147483647, found -10'],
    [null, 'expected group to be an object, found null'],
  ])('rejects %j with one fault', (given, fault) => {
    expect(faultsOf(given)).toEqual([fault])
  })
})

describe('rules that combine other rules', () => {
  const rules = {
    url: optional.that(
      optional.kind('text?', undefined),
      (url: string) => url.startsWith('db:'),
      'to be a db: URL',
    ),
    ports: optional.each(required.kind('list'), (checks, name, port: number) => {
      checks.integer(name, port, { min: 1 })
    }),
    pool: groupRule({ size: optional.integer(4, { min: 1 }) }),
    tenants: optional.checked(optional.kind('filter?', undefined), (checks, name, tenants: string[]) => {
      checks.texts(name, tenants)
    }),
  }
  const faultsOf = (given: object) => resolveGroup<object>('', given, rules).faults

  it('do not quote a value that may be a secret', () => {
    expect(faultsOf({ ports: [], url: 'http://user:secret@host' })).toEqual(['expected url to be a db: URL'])
  })

  it('name the item of a list and the member of a group', () => {
    expect(faultsOf({ ports: [1, 0], pool: { size: 0 } })).toEqual([
      'expected ports[1] to be an integer of at least 1, found 0',
      'expected pool.size to be an integer of at least 1, found 0',
    ])
  })

  it('report a missing required option once', () => {
    expect(faultsOf({})).toEqual(['expected ports, found none'])
  })

  it('still refuse a filter given as undefined', () => {
    expect(faultsOf({ ports: [], tenants: undefined })).toEqual([
      'expected tenants to have a value, found undefined; leave it out where everything is meant',
    ])
  })
})
