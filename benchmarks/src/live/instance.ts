/* A process of the live benchmark. It answers each request with its samples since the last one, and ends with its parent. */
import { setTimeout as delay } from 'node:timers/promises'
import { inOwnTransaction, sides } from './sides.ts'

/** Asks for a number of transactions at random times in a period. */
export interface Load {
  readonly messages: number
  readonly ms: number
}

/** Durations in milliseconds. */
export interface Samples {
  /** Of the sender's transactions, with a message. */
  readonly sends: number[]
  /** From their start to that of the handler. */
  readonly latencies: number[]
}

const [name = '', url = '', brokerUrl = ''] = process.argv.slice(2)
const now = (): number => Number(process.hrtime.bigint()) / 1e6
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

async function answer({ messages, ms }: Load): Promise<void> {
  await Promise.all([
    delay(ms),
    ...Array.from({ length: messages }, () => delay(Math.random() * ms).then(placeOrder)),
  ])
  process.send?.(samples)
  samples = { sends: [], latencies: [] }
}

process.on('message', (load: Load) => void answer(load))
process.send?.(samples)
