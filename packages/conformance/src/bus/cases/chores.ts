import { deepStrictEqual, ok, rejects, strictEqual } from 'node:assert/strict'
import type { StorageUnderTest } from '../bus-storage-fixture.ts'
import { hourMs, type BusCase } from '../support.ts'

const common = { concern: 'services' } as const

/** Runs a chore whose result is the name of its holder. */
function run(
  { inbox }: StorageUnderTest,
  holder: string,
  { name = 'count', holdMs = hourMs, work = (): Promise<unknown> => Promise.resolve() } = {},
) {
  return inbox.chores.run({ name, holder, holdMs }, () => work().then(() => holder))
}

/** Cases of `SharedChores`. */
export const choreCases: readonly BusCase[] = [
  {
    ...common,
    title: 'give a chore to one of several instances, and its result to the others',
    async run(fixture) {
      const other = await fixture.another()
      const results = await Promise.all([run(fixture.storage, 'a'), run(other, 'b'), run(other, 'c')])
      const [holder = '', ...more] = results.flatMap((result) => (result?.isOwn === true ? result.value : []))
      deepStrictEqual(more, [])
      await fixture.pass(20)
      const { ageMs = 0, ...shared } = (await run(other, 'd')) ?? {}
      deepStrictEqual(shared, { value: holder, isOwn: false })
      ok(ageMs > 0)
      strictEqual((await run(other, holder))?.isOwn, true)
      strictEqual((await run(other, 'd', { name: 'another' }))?.isOwn, true)
    },
  },
  {
    ...common,
    title: 'take a chore from a frozen instance, and ignore its late result',
    async run(fixture) {
      const other = await fixture.another()
      const work = async (): Promise<void> => {
        await fixture.pass(20)
        await run(other, 'next')
      }
      await run(fixture.storage, 'frozen', { holdMs: 1, work })
      strictEqual((await run(fixture.storage, 'frozen'))?.value, 'next')
    },
  },
  {
    ...common,
    title: 'free a chore that has failed',
    async run({ storage }) {
      const error = new Error('no broker')
      await rejects(run(storage, 'a', { work: () => Promise.reject(error) }), /no broker/u)
      strictEqual((await run(storage, 'b'))?.value, 'b')
    },
  },
]
