import type { ClientError } from './client-error.ts'

/** Bounds the errors that one error wraps, since they may be circular. */
const maxErrors = 16

/** An error and its chain of causes, the outermost first. */
export function causeChainOf(error: unknown): ClientError[] {
  return collect(error, ({ cause }) => [cause])
}

/** An error and all errors that it wraps, the outermost first. */
export function wrappedErrorsOf(error: unknown): ClientError[] {
  // Sequelize has `original`, TypeORM `driverError`, the AI SDK `lastError`, and Prisma `meta`.
  return collect(error, ({ cause, original, driverError, lastError, meta }) => [
    cause,
    original,
    driverError,
    lastError,
    meta?.driverAdapterError,
  ])
}

/** Returns undefined if `read` throws, as a getter or an omitted member of a stored error can. */
export function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

function collect(error: unknown, innerOf: (error: ClientError) => unknown[]): ClientError[] {
  const all = new Set([error].filter(isObject))
  for (const one of all)
    for (const inner of ifReadable(() => innerOf(one)) ?? [])
      if (isObject(inner) && all.size < maxErrors) all.add(inner)
  return [...all]
}

function isObject(value: unknown): value is ClientError {
  return typeof value === 'object' && value !== null
}
