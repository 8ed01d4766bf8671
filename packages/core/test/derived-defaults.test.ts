import { describe, expect, it } from '@jest/globals'
import { optional, resolveOptions, type OptionShape } from '@litebus/core/adapter'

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
