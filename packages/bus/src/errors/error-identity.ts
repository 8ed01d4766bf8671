/*
 * A parent's `run` throws what its child has thrown, so that `instanceof` and `isStepError` answer as they do for a step. The
 * child's dead letter therefore keeps the error's identity: the names of its classes and members, its code, its status, the marks
 * by which its library recognizes it, and those of its causes. These come from source code. Texts and other values can hold personal data, and are omitted.
 */
import type { ErrorClass, HandlerContext } from '@litebus/core'
import { executionOf, matchingKeys, storedOf } from '@litebus/core/internal'
import { classNamesOf } from './error-classes.ts'
import { classNamesKey, errorLimits, matchedKeysKey, type Marked, type StoredError } from './error-format.ts'
import { brandsOf, isObject, memberNamesOf, peek, statusOf } from './error-members.ts'
import { Places } from './error-places.ts'

interface Identity extends StoredError {
  readonly classNames: readonly string[]
  readonly code?: string | number | undefined
  readonly status?: string | number | undefined
  readonly cause?: Identity | undefined
}

/** The members that the parent's error has anyway, or that a logger reads from any error. */
const keptNames: ReadonlySet<string> = new Set([
  'name',
  'message',
  'stack',
  'code',
  'status',
  'cause',
  'errors',
  'step',
  'childId',
])
const maxNames = 30

function identityOf(
  thrown: unknown,
  matched: readonly string[],
  causesLeft: number = errorLimits.causes,
): Identity {
  const error: Marked = isObject(thrown) && storedOf(thrown) === undefined ? thrown : {}
  const cause = peek(error, 'cause') ?? peek(error, 'original')
  const members = memberNamesOf(error)
    .filter((name) => isIdentifier(name) && !keptNames.has(name))
    .map((name) => [name, peek(error, name)] as const)
    .filter(([, value]) => value !== undefined && typeof value !== 'function')
    .slice(0, maxNames)
  const marks = members.filter(([name, value]) => value === true && /^is[A-Z]\w*Error$/u.test(name))
  const places = new Places()
  // A stored member takes precedence over its entry here.
  places.omit([], members)
  const response = responseOf(error, places)
  return {
    ...Object.fromEntries(marks),
    ...(response && { response }),
    classNames: error[classNamesKey] ?? classNamesOf(error),
    code: tokenOf(peek(error, 'code')),
    status: tokenOf(statusOf(error)),
    cause: cause != null && causesLeft > 0 ? identityOf(cause, [], causesLeft - 1) : undefined,
    $copy: {
      ...places.toJSON(),
      brands: brandsOf(error),
      keys: [...new Set([...matched, ...(error[matchedKeysKey] ?? [])])],
    },
  }
}

function isIdentifier(name: string): boolean {
  return /^[a-z_$][\w$]{0,40}$/iu.test(name)
}

/** The `response` of an error keeps its status. */
function responseOf(error: object, places: Places): object | undefined {
  const response = peek(error, 'response')
  if (!isObject(response) || storedOf(response) !== undefined) return undefined
  const kept = ['status', 'statusCode'].filter((name) => Number.isInteger(peek(response, name)))
  if (kept.length === 0) return undefined
  places.omitOthers(['response'], response, memberNamesOf(response, true).filter(isIdentifier), kept)
  return Object.fromEntries(kept.map((name) => [name, peek(response, name)]))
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
  const { dispatch, stepHost } = executionOf(context)
  // The tests are for original errors, and a copy has their answers.
  const isCopy = classNamesKey in (Object(thrown) as object)
  const matched = isCopy ? [] : matchingKeys(stepHost?.().attempts?.finalErrors, thrown)
  dispatch?.identifyError(JSON.stringify(identityOf(thrown, matched)))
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
