/* Waits for the rows of a new job. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Operations } from '@litebus/operations'
import { commandLine } from '../command-line.ts'
import { escaped, plain } from '../terminal.ts'
import type { Invocation } from './invocation.ts'

const pollMs = 250

/** How the row of one handler group stands. */
export interface JobOutcome {
  readonly id: string
  readonly state: 'succeeded' | 'failed' | 'cancelled' | 'unfinished' | 'unknown'
  /** The JSON text that the handler of a job has returned. */
  readonly result?: string
  /** The code of the last failure of a dead letter. */
  readonly code?: string
}

/** Resolves when all rows have ended, or after `limitMs`. */
export async function awaitJobs(
  operations: Operations,
  ids: readonly string[],
  limitMs: number,
): Promise<readonly JobOutcome[]> {
  const deadline = performance.now() + limitMs
  for (;;) {
    const outcomes = await Promise.all(ids.map((id) => outcomeOf(operations, id)))
    if (outcomes.every(({ state }) => state !== 'unfinished') || performance.now() >= deadline)
      return outcomes
    await sleep(pollMs)
  }
}

async function outcomeOf(operations: Operations, id: string): Promise<JobOutcome> {
  const { message, job } = (await operations.message('inbox', id)) ?? {}
  if (message === undefined) return { id, state: 'unknown' }
  if (job?.movedTo !== undefined) return outcomeOf(operations, job.movedTo)
  if (job?.isCancelled === true || message.outcome === 'cancelled') return { id, state: 'cancelled' }
  if (message.state === 'parked')
    return { id, state: 'failed', code: message.failures.at(-1)?.code ?? 'UNKNOWN' }
  if (message.state !== 'succeeded') return { id, state: 'unfinished' }
  const { result = '' } = (await operations.payload('inbox', id)) ?? {}
  return { id, state: 'succeeded', ...(result !== '' && { result }) }
}

/** Prints the results, and says what has become of the rows without one. */
export function printOutcomes(
  { terminal, scope }: Invocation<unknown>,
  outcomes: readonly JobOutcome[],
): void {
  for (const { id, state, result, code } of outcomes) {
    if (result !== undefined) terminal.out(escaped(result))
    else if (state === 'succeeded') terminal.err(`${id} has succeeded, without a result.`)
    else {
      const what = state === 'failed' ? `has failed with ${plain(code ?? '')}` : `is ${state}`
      terminal.err(`The job ${what}: ${commandLine('show', id, scope)}`)
    }
  }
}
