/* Compares what a workflow catches with the original error. */
import { inspect } from 'node:util'
import { expect } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { pino } from 'pino'

/** The code of a `catch`. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- the errors of libraries have no common type
export type Catch = (error: any) => unknown

const job = defineJob<number>({ name: 'order', version: 1 })
const child = defineJob<number>({ name: 'charge', version: 1 })

/** What pino and `console.log` print of a value. */
export function logOf(value: unknown): string {
  const isError = Error.isError(value)
  const lines = [inspect(value, { depth: 4 })]
  pino({}, { write: (line) => lines.push(line) }).error(isError ? { err: value, value } : { value })
  return lines.join('\n')
}

/** Lets a step or a child throw the error, and returns the answers of `decide` in the first run and in a replay. */
export async function catchInWorkflow(error: unknown, decide: Catch, thrower: 'step' | 'child' = 'step') {
  const answers: unknown[] = []
  const fail = (): void => {
    throw error
  }
  const workflow = defineWorkflow({
    contract: job,
    errors: {},
    async handle(_, { step, run, sleep }) {
      try {
        await (thrower === 'step' ? step('charge', fail, { maxAttempts: 1 }) : run('charge', child, 1))
      } catch (copy) {
        answers.push(decide(copy))
      }
      await sleep('nap', 3_600_000)
    },
  })
  const handlers = [workflow, defineHandler({ contract: child, maxAttempts: 1, handle: fail })]
  await using bus = await createTestBus({ logger, handlers })
  const { id } = await bus.send(job, 1)
  await bus.advance(60_000)
  const { inbox } = bus.storage
  const { records } = await inbox.query({ states: ['parked'] })
  const stored = JSON.stringify([await inbox.steps.read(id), records.map(({ failures }) => failures)])
  await bus.advance(3_600_000)
  const letter = (await bus.deadLetters()).find(({ contract }) => contract === job.name)
  return { answers, stored, failure: letter?.error }
}

/** Expects that `decide` answers for the copy as it does for the original. */
export async function expectAnswerAsPlain(
  error: unknown,
  decide: Catch,
  thrower?: 'step' | 'child',
): Promise<void> {
  const { answers, failure } = await catchInWorkflow(error, decide, thrower)
  const expected = JSON.stringify(decide(error))
  expect(expected).toBeDefined()
  expect(failure).toBeUndefined()
  expect(answers.map((answer) => JSON.stringify(answer))).toEqual([expected, expected])
}

/** The places that have the secret after a step and a child have thrown the error, and the workflow has logged its copy. */
export async function leaksOf(error: unknown, secret: string): Promise<string[]> {
  const leaks: string[] = []
  for (const thrower of ['step', 'child'] as const) {
    const { answers, stored } = await catchInWorkflow(error, logOf, thrower)
    expect(answers).toHaveLength(2)
    if (stored.includes(secret)) leaks.push(`the storage, from a ${thrower}`)
    if (answers.join().includes(secret)) leaks.push(`the log, from a ${thrower}`)
  }
  return leaks
}
