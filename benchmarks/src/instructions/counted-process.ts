/* Runs one path on the stubbed driver, and prints its report. The second argument is `prepare`, `count` or `profile`. */
import { usePackagesOf } from '../harness/other-checkout.ts'
import { replaceTime } from './counted-time.ts'
import { stubDriver } from './driver-stub.ts'
import { createMeter, type Tally } from './meter.ts'

/** The first argument, as JSON. */
export interface Assignment {
  readonly path: 'send' | 'handler'
  readonly databaseUrl: string
  /** The folder of the checkout whose packages run. @defaultValue this one */
  readonly checkout?: string
}

export type Report = Readonly<Record<'product' | 'bare', Tally>>

/** Enough for V8 to optimize the functions that run once for each message. */
const warmUps = { bare: 1000, product: 2500 }
const roundTripMs = 0.2

const [, , given = '', mode] = process.argv
const { path: name, databaseUrl, checkout } = JSON.parse(given) as Assignment
if (checkout !== undefined) usePackagesOf(checkout)
const advance = mode === 'prepare' ? undefined : replaceTime()
const path = (await import('./paths.ts')).paths[name]

if (advance === undefined) await path.prepare(databaseUrl)
else {
  const stub = stubDriver(() => {
    advance(roundTripMs)
  })
  const tallyOf = async (side: keyof Report): Promise<Tally> => {
    const { count, tally } = createMeter(stub, warmUps[side], mode === 'count')
    await path[side](databaseUrl, count)
    return tally
  }
  // The bare loop comes first, because the handler of the product never ends.
  const report: Report = { bare: await tallyOf('bare'), product: await tallyOf('product') }
  process.stdout.write(JSON.stringify(report))
}
process.exit()
