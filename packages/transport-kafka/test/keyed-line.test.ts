import { describe, expect, it } from '@jest/globals'
import { fc } from '../../../integration-tests/support/random/fast-check.ts'
import { createKeyedLine } from '../src/consuming/keyed-line.ts'

interface Keyed {
  readonly offset: bigint
  readonly key: string | undefined
}

/** One record per letter, with that letter as its key; a dot means no key. */
function lineOf(keys: string) {
  const line = createKeyedLine<Keyed>(({ key }) => key)
  line.add(
    Array.from(keys, (key, offset) => ({ offset: BigInt(offset), key: key === '.' ? undefined : key })),
  )
  const take = (nowMs = 0): number | undefined => {
    const taken = line.take(nowMs)
    return taken === undefined ? undefined : Number(taken.record.offset)
  }
  return { line, take }
}

describe('a record queue that preserves per-key order', () => {
  it('blocks only records with the key of a returned record', () => {
    const { line, take } = lineOf('aab.a')
    expect(take()).toBe(0)
    line.putBack(0n, 500)
    expect([take(), take(), take()]).toEqual([2, 3, undefined])
    expect(line.waitMs(100)).toBe(400)
    expect([take(500), take(500)]).toEqual([0, undefined])
    line.finish(0n)
    expect(take(500)).toBe(1)
    line.finish(1n)
    expect(take(500)).toBe(4)
  })

  it('never blocks an unkeyed record behind another record', () => {
    const { line, take } = lineOf('...')
    take()
    line.putBack(0n, 500)
    expect([take(), take(), take()]).toEqual([1, 2, undefined])
    expect(take(500)).toBe(0)
  })

  it('loses no record and keeps per-key order under any returns and rewinds', async () => {
    const step = fc.constantFrom('finish', 'back', 'later', 'rewind')
    await fc.assert(
      fc.property(
        fc.string({ unit: fc.constantFrom('a', 'b', '.'), maxLength: 20 }),
        fc.iterator(step, { minLength: Infinity }),
        (keys, steps) => {
          const { line, take } = lineOf(keys)
          const finished: number[] = []
          const open: number[] = []
          let now = 0
          for (let turn = 0; finished.length < keys.length; turn += 1) {
            now += 10
            const taken = take(now)
            if (taken !== undefined) open.push(taken)
            const how = turn > 200 ? 'finish' : String(steps.next().value)
            // The pipeline handles one record of a key at a time, the first one first.
            const first = open.toSorted((a, b) => a - b)[0]
            if (how === 'rewind') {
              line.rewind()
              open.length = 0
            } else if (first !== undefined) {
              const same = how === 'finish' ? [first] : open.filter((one) => keys[one] === keys[first])
              for (const one of same) {
                if (how === 'finish') finished.push(one)
                if (how === 'finish') line.finish(BigInt(one))
                else line.putBack(BigInt(one), how === 'later' && one === first ? now + 50 : 0)
                open.splice(open.indexOf(one), 1)
              }
            }
          }
          for (const key of ['a', 'b']) {
            const own = finished.filter((one) => keys[one] === key)
            expect(own).toEqual(own.toSorted((a, b) => a - b))
          }
          expect(new Set(finished).size).toBe(keys.length)
          expect([line.waiting, line.inFlight]).toEqual([0, 0])
        },
      ),
    )
  })
})
