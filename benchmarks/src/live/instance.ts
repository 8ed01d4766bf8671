/* A process of the live benchmark. It answers each request with its samples since the last one, and ends with its parent. */
import { atRandomTimes, now, type Load } from '../harness/arrivals.ts'
import { inOwnTransaction, sides } from './sides.ts'

/** Durations in milliseconds. */
export interface Samples {
  /** Of the sender's transactions, with a message. */
  readonly sends: number[]
  /** From their start to that of the handler. */
  readonly latencies: number[]
}

const [name = '', url = '', brokerUrl = ''] = process.argv.slice(2)
const note = 'x'.repeat(270)
let samples: Samples = { sends: [], latencies: [] }

process.on('disconnect', () => process.exit())
const send =
  (await sides[name]?.({ url, brokerUrl, onStart: ({ at }) => samples.latencies.push(now() - at) })) ??
  inOwnTransaction(url)

async function placeOrder(): Promise<void> {
  const at = now()
  await send({ at, note })
  samples.sends.push(now() - at)
}

async function answer(load: Load): Promise<void> {
  await atRandomTimes(load, placeOrder)
  process.send?.(samples)
  samples = { sends: [], latencies: [] }
}

process.on('message', (load: Load) => void answer(load))
process.send?.(samples)
