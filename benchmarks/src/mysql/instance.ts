/* A process of the MySQL benchmark. It answers each request with its samples since the last one, and ends with its parent. */
import { atRandomTimes, now, type Load } from '../harness/arrivals.ts'
import { sides } from './sides.ts'

export type Request =
  | { readonly kind: 'start' }
  | { readonly kind: 'stop' }
  | ({ readonly kind: 'steady' } & Load)
  /** Sends from 16 concurrent transactions, or waits until this many handlers have started. */
  | { readonly kind: 'fill' | 'await'; readonly messages: number }

/** Pairs of a job and a time. */
export interface Samples {
  readonly commits: [job: number, at: number][]
  readonly starts: [job: number, at: number][]
}

const [name = '', url = ''] = process.argv.slice(2)
const note = 'x'.repeat(270)
let samples: Samples = { commits: [], starts: [] }
let started = 0
let onProgress: (() => void) | undefined
let stop: (() => Promise<unknown>) | undefined

process.on('disconnect', () => process.exit())
const queue = await sides[name]?.open({
  url,
  onStart({ at }) {
    samples.starts.push([at, now()])
    started += 1
    onProgress?.()
  },
})

async function placeOrder(): Promise<void> {
  const at = now()
  await queue?.send({ at, note })
  samples.commits.push([at, now()])
}

async function perform(request: Request): Promise<void> {
  if (request.kind === 'start') stop = await queue?.work()
  else if (request.kind === 'stop') await stop?.()
  else if (request.kind === 'steady') await atRandomTimes(request, placeOrder)
  else if (request.kind === 'fill') {
    let left = request.messages
    const sender = async (): Promise<void> => {
      while (left-- > 0) await placeOrder()
    }
    await Promise.all(Array.from({ length: 16 }, sender))
  } else {
    await new Promise<void>((resolve) => {
      onProgress = () => {
        if (started >= request.messages) resolve()
      }
      onProgress()
    })
    started = 0
  }
}

async function answer(request: Request): Promise<void> {
  await perform(request)
  process.send?.(samples)
  samples = { commits: [], starts: [] }
}

process.on('message', (request: Request) => void answer(request))
process.send?.(samples)
