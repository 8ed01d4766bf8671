import type { StepRecord } from '@litebus/core/adapter'
import { abortCodes } from '@litebus/core/internal'
import { classNamesOf, findClass, type ErrorClass } from './error-classes.ts'

const maxFields = 20
const maxTextLength = 1000
const maxCauses = 5
const marker = Symbol.for('litebus.stepError')

/**
 * The final failure of a workflow's step. Each run gets the same copy of the original error, with its text, number and boolean
 * fields. It has the class of the original if the workflow lists that in `errors`.
 */
export interface StepError extends Error {
  /** The name of the original error, or of its class if that name is only `Error`. */
  readonly name: string
  /** The name of the step. */
  readonly step: string
  /** The `code` of the original error, or that of `reject` or `retry`. An aborted call has `STEP_ABORTED` or `JOB_CANCELLED`. */
  readonly code?: string | number
  /** Its `status`, or else its `statusCode` or the status of its `response`. */
  readonly status?: string | number
  /** A copy of its cause. */
  readonly cause?: Partial<Pick<StepError, 'name' | 'message' | 'code' | 'status' | 'cause'>>
}

/** Whether an error is the final failure of a step. With `code`, that error or one of its causes must have this code. */
export function isStepError(error: unknown, code?: string | number): error is StepError {
  if (!(marker in Object(error))) return false
  return code === undefined || causesOf(error).some((one) => (one as StepError).code === code)
}

/** Whether an error is that of an aborted call. */
export function isAbortError(error: unknown): boolean {
  return (
    isStepError(error) && (error.code === abortCodes.bySignal || error.code === abortCodes.byCancellation)
  )
}

/** A failed call of a step. */
export interface StoredFailure {
  readonly position: number
  readonly fields: object
}

/** The value of a step without an end lists its failed calls. While it waits for a retry, that is `{ lastError }` instead. */
export function failuresOf(
  step: Pick<StepRecord, 'kind' | 'endedAt' | 'value'> | undefined,
): StoredFailure[] {
  return step?.kind === 'step' && step.endedAt === undefined && step.value?.startsWith('[') === true
    ? (JSON.parse(step.value) as StoredFailure[])
    : []
}

/** The error that a workflow gets. */
export function stepError(
  step: string,
  fields: object,
  classes: readonly ErrorClass[] | undefined,
): StepError {
  return Object.defineProperty(copyOf({ ...fields, step }, classes), marker, { value: true }) as StepError
}

/** The fields are set first, since a class may have them as getters. */
function copyOf(stored: object, classes: readonly ErrorClass[] | undefined): Error {
  const { classNames = [], ...fields } = stored as { classNames?: readonly string[]; cause?: unknown }
  if (typeof fields.cause === 'object' && fields.cause !== null) fields.cause = copyOf(fields.cause, classes)
  const { prototype } = findClass(classNames, classes) ?? Error
  return Object.setPrototypeOf(Object.assign(new Error(), fields), prototype) as Error
}

/** An error and those that it wraps. */
export function causesOf(thrown: unknown): unknown[] {
  const all = new Set([thrown])
  for (const one of all) {
    const { cause, errors } = Object(one) as Partial<AggregateError>
    for (const inner of [cause, ...(Array.isArray(errors) ? (errors as unknown[]) : [])])
      if (inner != null && all.size < 100) all.add(inner)
  }
  return [...all]
}

/** Nested objects are left out: those of HTTP clients hold credentials. */
export function plainFieldsOf(thrown: unknown): Record<string, unknown> {
  const error = (typeof thrown === 'string' ? { message: thrown } : Object(thrown)) as Record<string, unknown>
  const names = ['name', 'message', 'stack', 'code', ...Object.keys(error)].slice(0, maxFields)
  return Object.fromEntries(
    names.flatMap((name): [string, unknown][] => {
      const value = error[name]
      if (typeof value === 'string') return [[name, value.slice(0, maxTextLength)]]
      return typeof value === 'boolean' || Number.isFinite(value) ? [[name, value]] : []
    }),
  )
}

interface WithStatus {
  readonly status?: unknown
  readonly statusCode?: unknown
}

/** The fields of a {@link StepError}. Sequelize has its cause in `original`. */
export function identifyingFieldsOf(
  thrown: unknown,
  classes?: readonly ErrorClass[],
  causesLeft: number = maxCauses,
): object {
  const error = Object(thrown) as Error &
    WithStatus & { readonly response?: WithStatus | null; readonly original?: unknown }
  const { name, response, original, cause = original } = error
  const { status } = plainFieldsOf({ status: response?.status ?? response?.statusCode })
  return {
    ...plainFieldsOf(thrown),
    ...plainFieldsOf({ status: error.status ?? error.statusCode ?? status }),
    ...(name === 'Error' && { name: classNamesOf(thrown, classes)[0] ?? name }),
    classNames: classNamesOf(thrown, classes),
    ...(status !== undefined && { response: { status } }),
    ...(cause != null && causesLeft > 0 && { cause: identifyingFieldsOf(cause, classes, causesLeft - 1) }),
  }
}
