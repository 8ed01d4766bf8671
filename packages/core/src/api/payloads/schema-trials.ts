/*
 * Finds out which fields a schema reads. Standard Schema cannot list them, and its result does not tell either: a field
 * that the result lacks may have been stripped, or renamed by a transform. So we change the fields, and validate again.
 */
import type { StandardSchemaV1 } from '@standard-schema/spec'
import { isPassing } from '../contracts/contract-registry.ts'
import { agrees, fieldOf, isSame, misfit } from '../contracts/plain-data.ts'
import { wait, type Work } from './maybe-async.ts'
import { byField, withValues, type Member } from './members.ts'

type Answer = StandardSchemaV1.Result<unknown>

/** The trials for one payload. */
export class SchemaTrials {
  readonly #schema: StandardSchemaV1
  readonly #expected: unknown
  #searchesLeft: number

  /** `expected` is the schema's result for the payload, and `bytes` its size. */
  constructor(schema: StandardSchemaV1, expected: unknown, bytes: number) {
    this.#schema = schema
    this.#expected = expected
    // Each trial reads the whole payload. Without a limit, a transform of arbitrary keys would take quadratic time.
    this.#searchesLeft = 32 + Math.min(1000, 2 ** 22 / bytes)
  }

  /** Validates a value. A schema that throws has refused it, unless it depends on a service that is unavailable. */
  *answerTo(value: unknown): Work<Answer> {
    try {
      const answer = this.#schema['~standard'].validate(value)
      return yield* wait('then' in answer ? Promise.resolve(answer) : answer)
    } catch (error) {
      if (isPassing(error)) throw error
      return { issues: [] }
    }
  }

  /**
   * Returns the members at which the schema notices another value: it refuses the payload, or returns another result.
   *
   * All members are changed at once, so one trial suffices if the schema notices none, or names them in its issues.
   * Otherwise they are halved. When the trials are used up, the remaining members count as noticed.
   */
  *noticed(
    payload: unknown,
    members: readonly Member[],
    valueOf: (member: Member) => unknown,
  ): Work<readonly Member[]> {
    if (members.length === 0) return members
    const placed = new Map<unknown, Member>()
    const changed = withValues(payload, members, (member) => {
      const value = valueOf(member)
      if (valueOf === misfit) placed.set(value, member)
      return value
    })
    const answer = yield* this.answerTo(changed)
    if (answer.issues === undefined && (yield* this.#isExpected(answer.value, payload))) return []
    if (members.length === 1 || (this.#searchesLeft -= 1) < 0) return members
    const named = namedIn(answer.issues ?? [], changed, placed)
    if (named.size > 0) {
      const others = members.filter((member) => !named.has(member))
      return [...named, ...(yield* this.noticed(payload, others, valueOf))]
    }
    const fields = byField(members)
    if (fields.length === 1) return members
    const firstHalf = fields.splice(0, fields.length >> 1)
    return [
      ...(yield* this.noticed(payload, firstHalf.flat(), valueOf)),
      ...(yield* this.noticed(payload, fields.flat(), valueOf)),
    ]
  }

  *#isExpected(result: unknown, payload: unknown): Work<boolean> {
    if (isSame(this.#expected, result)) return true
    const after = yield* this.answerTo(payload)
    return after.issues === undefined && agrees(this.#expected, after.value, result)
  }
}

/** The members whose placed values lie on the path of an issue. */
function namedIn(
  issues: readonly StandardSchemaV1.Issue[],
  payload: unknown,
  placed: ReadonlyMap<unknown, Member>,
): Set<Member> {
  const named = new Set<Member>()
  for (const { path = [] } of issues) {
    let value = payload
    for (const part of path) {
      value = fieldOf(value, String(typeof part === 'object' ? part.key : part))
      const member = placed.get(value)
      if (member !== undefined) named.add(member)
    }
  }
  return named
}
