import { setTimeout } from 'node:timers/promises'
import type { Contender } from './contender.ts'

/** What a contender did, and the time that it had for it. */
export interface Work {
  units: number
  seconds: number
}

/**
 * One run of each contender. They alternate every `turnMs`: one runs while the other is suspended with its servers, and
 * only its own turns count for each. The speed of a shared machine changes within a run, and so both meet the same speeds.
 */
export async function runInTurns(
  contenders: readonly Contender[],
  turnMs: number,
  signal: AbortSignal,
): Promise<ReadonlyMap<Contender, Work>> {
  await Promise.all(contenders.map((contender) => contender.ask('prepare')))
  const works = new Map<Contender, Work>()
  try {
    for (const contender of contenders) contender.suspend()
    const waiting = contenders.map((contender) => ({ contender, ended: contender.ask('run'), ms: 0 }))
    for (let run = waiting.shift(); run !== undefined; run = waiting.shift()) {
      const startedAt = performance.now()
      run.contender.resume()
      const answer = await Promise.race([run.ended, setTimeout(turnMs, 'more', { signal, ref: false })])
      run.contender.suspend()
      run.ms += performance.now() - startedAt
      if (typeof answer === 'string') waiting.push(run)
      else if (answer?.units === undefined)
        throw new Error('expected a run, found its benchmark ended: see above')
      else works.set(run.contender, { units: answer.units, seconds: answer.seconds ?? run.ms / 1000 })
    }
  } finally {
    for (const contender of contenders) contender.resume()
  }
  await Promise.all(contenders.map((contender) => contender.ask('end')))
  return works
}
