import { ArgumentError, InvalidOperationError } from '@litebus/core'
import type { Partitions } from '@litebus/core/adapter'

/** Says where a tenant belongs: as `partitionOf` does, unless another store is known to hold the tenant. */
export interface Directory {
  readonly home: string
  /** The answer of `partitionOf`, if that is a partition. */
  readonly mapped: (tenantId: string) => string | undefined
  /** The partition of a tenant, or home without one. Undefined if the tenant is unknown, or its mapping has changed. */
  readonly find: (tenantId: string | undefined) => string | undefined
  /** Like `find`, but throws an error that says why there is none. */
  readonly resolve: (tenantId: string | undefined) => string
  /** The partition that has recorded a tenant, if `partitionOf` returns another. */
  readonly formerOf: (tenantId: string) => string | undefined
  /** Tenants that the stores have recorded, by partition. */
  readonly recorded: Map<string, Set<string>>
}

/** Names a tenant in an error. */
export function tenantLabel(tenantId: string | undefined): string {
  return (tenantId ?? '') === '' ? 'no tenant' : `tenant ${JSON.stringify(tenantId?.slice(0, 100))}`
}

/** The fault of a `partitionOf` that maps a tenant away from its data. */
export function changedMapping(tenantId: string, holder: string, mapped: string): string {
  return `expected partitionOf to return ${holder} for ${tenantLabel(tenantId)}, whose messages are stored there, found ${mapped}; restore the mapping, or move the tenant with litebus partitions split or, if it is idle, litebus partitions forget`
}

/** Creates the directory of one bus. */
export function createDirectory({ stores, home, partitionOf }: Partitions<unknown>): Directory {
  const recorded = new Map<string, Set<string>>()
  const ask = (tenantId: string): string | { readonly found: string; readonly cause?: unknown } => {
    try {
      const name: unknown = partitionOf(tenantId)
      // A wrong answer is not shown: it could be the URL of a database.
      if (typeof name === 'string') return stores.has(name) ? name : { found: 'another name' }
      if (!(name instanceof Promise)) return { found: typeof name }
      name.catch(() => undefined)
      return { found: 'a promise' }
    } catch (cause) {
      return { found: 'that it threw', cause }
    }
  }
  const otherHolder = (tenantId: string, mapped: string): string | undefined => {
    for (const [name, tenants] of recorded) if (name !== mapped && tenants.has(tenantId)) return name
    return undefined
  }
  const mapped: Directory['mapped'] = (tenantId) => {
    const answer = ask(tenantId)
    return typeof answer === 'string' ? answer : undefined
  }
  return {
    home,
    recorded,
    mapped,
    formerOf(tenantId) {
      const name = mapped(tenantId)
      return name === undefined ? undefined : otherHolder(tenantId, name)
    },
    find(tenantId = '') {
      if (tenantId === '') return home
      const name = mapped(tenantId)
      return name !== undefined && otherHolder(tenantId, name) === undefined ? name : undefined
    },
    resolve(tenantId = '') {
      if (typeof tenantId !== 'string')
        throw new ArgumentError(`expected text as tenantId, found ${typeof tenantId}`)
      if (tenantId === '') return home
      const answer = ask(tenantId)
      if (typeof answer !== 'string')
        throw new ArgumentError(
          `expected partitionOf to return one of ${[...stores.keys()].join(', ')} for ${tenantLabel(tenantId)}, found ${answer.found}; add the tenant to the mapping`,
          { cause: answer.cause },
        )
      const holder = otherHolder(tenantId, answer)
      if (holder !== undefined) throw new InvalidOperationError(changedMapping(tenantId, holder, answer))
      return answer
    },
  }
}

/** The entry of a partition that a directory has named. */
export function entryOf<T>(byPartition: ReadonlyMap<string | undefined, T>, name: string | undefined): T {
  const entry = byPartition.get(name)
  if (entry === undefined) throw new RangeError(`expected a partition, found ${String(name)}`)
  return entry
}
