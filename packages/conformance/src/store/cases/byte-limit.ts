import { deepStrictEqual } from 'node:assert/strict'
import { idsOf, leaseAll, leaseSoon, messages, retried, succeeded, type StoreCase } from '../support.ts'

const common: Pick<StoreCase, 'concern' | 'needs'> = {
  concern: 'byte limit',
  needs: { capability: 'byteLimit', met: ({ byteLimit }) => byteLimit === true },
}

/** 30 000 bytes in 10 000 characters, which compress well. */
const body = Buffer.from('€'.repeat(10_000))

const keyings: readonly ((index: number) => { readonly orderingKey?: string })[] = [
  () => ({}),
  () => ({ orderingKey: 'one' }),
  (index) => ({ orderingKey: String(index) }),
  (index) => (index % 3 === 0 ? {} : { orderingKey: String(index) }),
]

/** A lease call stops at `maxBytes`. */
export const byteLimitCases: readonly StoreCase[] = [
  {
    ...common,
    title: 'ends a batch with the message that reaches maxBytes, and leaves the rest untouched',
    async run(fixture) {
      const { inbox } = fixture
      for (const keyOf of keyings) {
        await inbox.append(messages(9, (index) => ({ body, ...keyOf(index) })))
        for (const [maxBytes, count] of [
          [1, 1],
          [60_000, 2],
          [60_001, 3],
          [1_000_000, 3],
        ] as const) {
          const { envelopes } = await leaseSoon(fixture, inbox, { maxBytes })
          deepStrictEqual(
            envelopes.map(({ attempt }) => attempt),
            Array<number>(count).fill(1),
          )
          await inbox.settle(succeeded(envelopes))
        }
      }
    },
  },
  {
    ...common,
    title: 'applies to retries and new messages together, and reports that more are due',
    async run(fixture) {
      const { inbox } = fixture
      const written = messages(6, () => ({ body }))
      await inbox.append(written.slice(0, 3))
      await inbox.settle((await leaseAll(inbox)).map((envelope) => retried(envelope)))
      await inbox.append(written.slice(3))
      const leased = new Set<string>()
      for (const left of [4, 2, 0]) {
        const { envelopes, more } = await leaseSoon(fixture, inbox, { maxBytes: 60_000 })
        deepStrictEqual([envelopes.length, more || left === 0], [2, true])
        for (const id of idsOf(envelopes)) leased.add(id)
      }
      deepStrictEqual(leased, new Set(written.map(({ id }) => id)))
    },
  },
]
