import type { StandardSchemaV1 } from '@standard-schema/spec'
import { isPassing } from '../contracts/contract-registry.ts'
import { isPromiseLike, wait, type Work } from '../values/maybe-async.ts'

/** The result of a schema, or undefined if it refuses the value. Throws only if a service that the schema needs is unavailable. */
export function* answerOf(schema: object, value: unknown): Work<{ readonly value: unknown } | undefined> {
  try {
    const validating = (schema as StandardSchemaV1)['~standard'].validate(value)
    const answer = yield* wait(isPromiseLike(validating) ? Promise.resolve(validating) : validating)
    return answer.issues === undefined ? answer : undefined
  } catch (error) {
    if (isPassing(error)) throw error
    return undefined
  }
}
