import { describe, expect, it } from '@jest/globals'
import type { BoundSuite } from '@litebus/conformance'
import { useVirtualTime } from '../../../../integration-tests/support/time/virtual-time.ts'
import { isFound } from './is-found.ts'

/** Something with one fault, and the cases that find it. */
interface Broken {
  readonly name: string
  readonly foundBy: readonly string[]
}

/** A suite with deliberately broken implementations, to show that each of its cases can fail. */
export interface FaultySuite<B extends Broken> {
  /** What the suite is for. */
  readonly subject: string
  readonly faults: readonly B[]
  /** The suite on a correct implementation. */
  readonly sound: BoundSuite
  /** The capabilities that the memory store lacks. */
  readonly lacks?: readonly string[]
  /** The suite on a faulty implementation. */
  readonly broken: (fault: B) => BoundSuite
}

/** Tests that every fault is detected by the cases listed for it, and that every case can fail. */
export function describeFaults<B extends Broken>({
  subject,
  faults,
  sound,
  lacks = ['separateClock'],
  broken,
}: FaultySuite<B>): void {
  describe(`a ${subject} with one fault`, () => {
    useVirtualTime()

    it.each(faults.flatMap((fault) => fault.foundBy.map((title) => ({ name: fault.name, title, fault }))))(
      'that $name fails: $title',
      async ({ title, fault }) => {
        const entry = broken(fault).cases.find((candidate) => candidate.title === title)
        expect(entry?.title).toBe(title)
        expect(entry !== undefined && (await isFound(entry))).toBe(true)
      },
    )
  })

  describe(`the ${subject} suite`, () => {
    it('has no case that cannot fail', () => {
      const found = new Set(faults.flatMap(({ foundBy }) => foundBy))
      expect(sound.cases.map(({ title }) => title).filter((title) => !found.has(title))).toEqual([])
    })

    it('lists the cases that do not apply to the memory store', () => {
      expect(new Set(sound.ruledOut.map(({ capability }) => capability))).toEqual(new Set(lacks))
    })
  })
}
