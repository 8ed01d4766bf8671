/* Lets a workflow read the value of a step, and compares that with the same read of the original. */
import { inspect } from 'node:util'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineJob, silentLogger as logger } from '@litebus/core'

/** The outcome of a read that makes its job a dead letter, without reaching a `catch`. */
export const refused = 'a dead letter'

/** A title, a read, and `refused` if that read cannot be answered. */
export type Read<T> = readonly [title: string, read: (value: T) => unknown, outcome?: typeof refused]

function outcomeOf<T>(read: Read<T>[1], value: T): string {
  try {
    return inspect(read(value), { depth: null })
  } catch {
    return 'an error that the program has caught'
  }
}

/** What a read gives in the first run and in a replay, what it should give, and what the step has stored. */
export async function readInWorkflow<T>(
  load: () => T | PromiseLike<T>,
  [, read, outcome]: Read<T>,
): Promise<{ found: string[]; expected: string[]; stored: string; advice: string | undefined }> {
  const original = await load()
  const found: string[] = []
  const contract = defineJob<null, null>({ name: 'read', version: 1 })
  const workflow = defineWorkflow({
    contract,
    async handle(_, { step, sleep }) {
      found.push(outcomeOf(read, (await step('load', () => original)) as T))
      await sleep('replay', 1000)
      return null
    },
  })
  await using bus = await createTestBus({ logger, onError: () => undefined, handlers: [workflow] })
  const { id } = await bus.send(contract, null)
  await bus.advance(2000)
  const status = await bus.jobOf(contract, id).status()
  const plain = outcomeOf(read, original)
  return {
    found: status.state === 'failed' ? [refused] : found,
    expected: outcome === undefined ? [plain, plain] : [outcome],
    stored: JSON.stringify(await bus.storage.inbox.steps.read(id)),
    advice: status.state === 'failed' ? status.failure.text : undefined,
  }
}

/** A row of a table: one read of one value. */
export type ReadCase = readonly [title: string, run: () => ReturnType<typeof readInWorkflow>]

/** The rows for several reads of one value. */
export function readsOf<T>(
  name: string,
  load: () => T | PromiseLike<T>,
  reads: readonly Read<T>[],
): ReadCase[] {
  return reads.map((read) => [`${name}: ${read[0]}`, () => readInWorkflow(load, read)])
}

/** Reads a member that the type of a value does not have. */
export const member = (value: object, name: string): unknown => Reflect.get(value, name)
