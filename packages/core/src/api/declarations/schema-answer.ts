import type { StandardSchemaV1 } from '@standard-schema/spec'
import { classifyFailure } from '../../policies/classify-failure.ts'
import type { FailureCategory } from '../../policies/failure.ts'
import { isPromiseLike, wait, type Work } from '../values/maybe-async.ts'

/**
 * A schema, serializer or upcaster may call an external system. These categories mean that such a call has failed
 * temporarily.
 */
const passingFaults: ReadonlySet<FailureCategory> = new Set([
  'DEPENDENCY',
  'TIMEOUT',
  'THROTTLED',
  'CONFLICT',
  'CANCELLED',
])

/**
 * Whether a schema, serializer or upcaster failed because a service that it calls is unavailable; the message
 * itself may be valid.
 */
export function isPassing(cause: unknown): boolean {
  return passingFaults.has(classifyFailure(cause).category)
}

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
