import { InvalidOperationError, StoreUnavailableError } from '@litebus/core'
import { sqlStateOf } from '@litebus/storage-postgres/internal'
import { sharedCall } from './shared-call.ts'

type Path = readonly string[]

/**
 * The methods that return no promise, by the end of their path. Until the storage is open, its template answers a `query`,
 * and a `setting` is kept for later.
 */
const kinds: readonly (readonly [RegExp, 'query' | 'setting' | 'iterable'])[] = [
  [/(?:ownsTransaction|explainError|isWorkSignalDegraded|savepoint|schemaName)$/, 'query'],
  [/(?:recordedBy|partition\.bind)$/, 'setting'],
  [/(?:redriveAudit\.read|deadLetters\.read|keyUses|versionUses|sagasChangedBy)$/, 'iterable'],
]

/**
 * A storage that is opened by its first call, since its SQL contains the ids of shards. It has the members of `template`.
 * Once it is open, calls reach it synchronously.
 */
export function deferredStorage<T extends object>(template: T, open: () => Promise<T>): T {
  let opened: T | undefined
  const settings: (readonly [Path, unknown[]])[] = []
  const whenOpen = sharedCall(async () => {
    opened ??= await open()
    for (const [path, values] of settings.splice(0)) call(opened, path, values)
    return opened
  })
  const method = (path: Path): ((...values: unknown[]) => unknown) => {
    switch (kinds.find(([pattern]) => pattern.test(path.join('.')))?.[1]) {
      case 'query':
        return (...values) => call(opened ?? template, path, values)
      case 'setting':
        return (...values) => {
          if (opened === undefined) settings.push([path, values])
          else call(opened, path, values)
        }
      case 'iterable':
        return async function* (...values) {
          yield* call(await whenOpen(), path, values) as AsyncIterable<unknown>
        }
      case undefined:
        return async (...values) => {
          if (opened === undefined) prepareToWait(values)
          try {
            return await call(opened ?? (await whenOpen()), path, values)
          } catch (error) {
            throw explain(error)
          }
        }
    }
  }
  const mirror = (value: unknown, path: Path): unknown => {
    if (typeof value === 'function') return method(path)
    if (typeof value !== 'object' || value === null) return value
    return Object.fromEntries(
      Object.entries(value).map(([name, member]) => [name, mirror(member, [...path, name])]),
    )
  }
  return mirror(template, []) as T
}

function call(root: object, path: Path, values: readonly unknown[]): unknown {
  let owner: unknown
  let member: unknown = root
  for (const name of path) {
    owner = member
    member = (owner as Record<string, unknown>)[name]
  }
  return Reflect.apply(member as () => unknown, owner, values)
}

/** While a call waits, a promise among its arguments could reject unhandled, and a caller's transaction could end. */
function prepareToWait(values: readonly unknown[]): void {
  for (const value of values) {
    if (value instanceof Promise) value.catch(() => undefined)
    const { query, transaction } = (value ?? {}) as Record<string, unknown>
    if (typeof query === 'function' || transaction !== undefined)
      throw new InvalidOperationError(
        'expected a transaction on the Citus node of the partition, found one from before that node was known; use bus.transaction(work, { tenantId })',
      )
  }
}

/** A statement that names a shard fails on other nodes before the fence can say why. */
function explain(error: unknown): unknown {
  if (!(error instanceof StoreUnavailableError) || sqlStateOf(error.cause) !== '42P01') return error
  return new StoreUnavailableError(
    'The tables of the partition are on another Citus node; retry in a new bus.transaction(work, { tenantId })',
    { cause: error.cause },
  )
}
