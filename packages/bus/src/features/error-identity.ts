/*
 * A parent's `run` throws what its child has thrown, so that `instanceof` and `isStepError` answer as they do for a step. The
 * child's dead letter therefore keeps the error's identity: the names of its classes, its code and its status, and those of its
 * causes. These come from source code. Texts and other fields can hold personal data, and are left out.
 */
import type { HandlerContext } from '@litebus/core'
import { executionOf } from '@litebus/core/internal'
import { classNamesOf, type ErrorClass } from './error-classes.ts'

const maxCauses = 5

/** On the copy of a stored error: the names of the original's classes, also of those that the copy does not have. */
export const classNamesKey: unique symbol = Symbol.for('litebus.classNames')

interface Identity {
  readonly classNames: readonly string[]
  readonly code?: string | number | undefined
  readonly status?: string | number | undefined
  readonly cause?: Identity | undefined
}

interface Thrown {
  readonly [classNamesKey]?: readonly string[]
  readonly code?: unknown
  readonly status?: unknown
  readonly statusCode?: unknown
  readonly response?: Thrown | null
  readonly cause?: unknown
  readonly original?: unknown
}

function identityOf(thrown: unknown, causesLeft = maxCauses): Identity {
  const error = Object(thrown) as Thrown
  const { response, original, cause = original } = error
  return {
    classNames: error[classNamesKey] ?? classNamesOf(thrown),
    code: tokenOf(error.code),
    status: tokenOf(error.status ?? error.statusCode ?? response?.status ?? response?.statusCode),
    cause: cause != null && causesLeft > 0 ? identityOf(cause, causesLeft - 1) : undefined,
  }
}

function tokenOf(value: unknown): string | number | undefined {
  const isToken = typeof value === 'string' ? /^[\w./-]{1,64}$/u.test(value) : Number.isSafeInteger(value)
  return isToken ? (value as string | number) : undefined
}

/**
 * Passes the identity of an error to the processor, which stores it with a dead letter.
 * A job without a cause has no parent.
 */
export function keepIdentity(context: HandlerContext, thrown: unknown): void {
  // An aborted attempt fails with the reason of the abort, whatever the handler throws.
  if (context.causationId === undefined || context.signal.aborted) return
  executionOf(context).dispatch?.identifyError(JSON.stringify(identityOf(thrown)))
}

/** Reads a stored identity as the fields of a step's error. A listed class gets the name under which it is listed. */
export function fieldsOfIdentity(stored: string, listed: readonly ErrorClass[] = []): Identity {
  const named = ({ classNames, cause, ...fields }: Identity): Identity => ({
    ...fields,
    classNames: classNames.map(
      (name) => listed.find(({ prototype }) => prototype.constructor.name === name)?.name ?? name,
    ),
    ...(cause !== undefined && { cause: named(cause) }),
  })
  return named(JSON.parse(stored) as Identity)
}
