import { randomInt } from 'node:crypto'
import { describe } from '@jest/globals'
import { spread } from '../spread.ts'

const { LITEBUS_SEED: given, LITEBUS_LONG: long } = process.env
const five = [1, 2, 3, 4, 5].map((seed) => (long === '1' ? randomInt(2 ** 31) : seed))

/** Describes a costly property for five seeds. A case runs with one of them. */
export function describeSeeds(define: (seed: number) => void): void {
  const seeds = given === undefined ? five : [Number(given)]
  describe.each(spread(seeds.map((seed) => ({ name: `seed ${String(seed)}`, seed }))))(
    'with $name',
    ({ seed }) => {
      define(seed)
    },
  )
}
