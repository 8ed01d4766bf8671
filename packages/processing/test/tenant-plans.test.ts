import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger as logger, type TenantLimit } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import { limitOfTenant } from '@litebus/core/internal'
import { createPlans } from '../src/lease/tenant-plans.ts'

const [pending, common, paid] = [0, 1, 5]

function open(lookUp: (after: (ms: number) => Promise<TenantLimit>) => Promise<TenantLimit>) {
  const clock = manualClock()
  const overrides = () =>
    lookUp((ms) => sleep(clock, ms, new AbortController().signal).then(() => ({ concurrency: paid })))
  const { limits } = createPlans(
    { concurrency: common, overrides },
    { group: 'g', clock, logger },
    () => undefined,
  )
  const slotsOf = (key: string) => limitOfTenant(limits, key)?.concurrency
  /** The slots of a key now, and after each of the next seconds. */
  async function watch(seconds: number): Promise<unknown[]> {
    const seen = [slotsOf('acme')]
    while (seen.length <= seconds) {
      await clock.advance(1000)
      seen.push(slotsOf('acme'))
    }
    return seen
  }
  return { clock, slotsOf, watch }
}

it('repeats a first lookup that fails, and allows nothing meanwhile', async () => {
  let calls = 0
  const { watch } = open((after) => (++calls < 3 ? Promise.reject(new Error('down')) : after(10)))
  expect(await watch(3)).toEqual([pending, pending, pending, paid])
})

it.each([
  ['fails', () => Promise.reject(new Error('down'))],
  ['hangs', () => new Promise<never>(() => undefined)],
])(
  'applies the common limits after five seconds if the lookup %s, also to keys behind it',
  async (_, lookUp) => {
    const { watch, slotsOf } = open(lookUp)
    for (let n = 0; n < 20; n++) slotsOf(`other ${String(n)}`)
    expect((await watch(5)).slice(4)).toEqual([pending, common])
  },
)

it('soon gets the plan after a short outage, and asks rarely during a long one', async () => {
  let calls = 0
  const short = open((after) =>
    short.clock.monotonic() - begin < 8000 ? Promise.reject(new Error('down')) : after(10),
  )
  const begin = short.clock.monotonic()
  expect((await short.watch(11)).at(-1)).toBe(paid)
  await open(() => Promise.reject(new Error(`down ${String(++calls)}`))).watch(600)
  expect(calls).toBeLessThan(45)
})

it('asks about a key behind lookups that hang', async () => {
  let calls = 0
  const { watch, slotsOf } = open((after) => (++calls <= 8 ? new Promise<never>(() => undefined) : after(10)))
  for (let n = 0; n < 8; n++) slotsOf(`other ${String(n)}`)
  expect(await watch(2)).toEqual([pending, pending, paid])
})

it('takes a late answer', async () => {
  expect((await open((after) => after(6500)).watch(7)).slice(4)).toEqual([pending, common, common, paid])
})

it('keeps a key waiting behind other lookups for as long as those are answered', async () => {
  const { watch, slotsOf } = open((after) => after(900))
  for (let n = 0; n < 80; n++) slotsOf(`other ${String(n)}`)
  expect(new Set(await watch(10))).toEqual(new Set([pending, paid]))
})

it('keeps a known plan while it is renewed, and if that fails', async () => {
  let calls = 0
  const { watch } = open((after) => (++calls === 1 ? after(10) : Promise.reject(new Error('down'))))
  expect(new Set((await watch(70)).slice(1))).toEqual(new Set([paid]))
  expect(calls).toBe(3)
})
