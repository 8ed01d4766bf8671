import { idsOfDeliveries, storeLimits, sourceInService } from '@litebus/core/internal'

/** Derives the id and idempotency key of a delivery's row from its source id. */
export interface RowNames {
  /** Id of the row. */
  readonly idOf: (sourceId: string) => string
  /**
   * The idempotency key. Human-readable if it fits and is unambiguous: id `b:c` from source `a` must differ from id `c`
   * from source `a:b`. Otherwise it is built from a hash, which works for any source and length.
   */
  readonly keyOf: (sourceId: string) => string
}

/** Starts every idempotency key that an ingress derives. */
export const keyPrefix = 'ingress:'

/** The names of the rows of one source. The key omits the service, so it also matches a row stored without one. */
export function nameRows(source: string, service?: string): RowNames {
  const idOf = idsOfDeliveries(source)
  const beginning = `${keyPrefix}${source}:`
  const longest = source.includes(':') ? -1 : storeLimits.keyLength - beginning.length
  return {
    idOf: idsOfDeliveries(sourceInService(source, service)),
    keyOf: (sourceId) =>
      sourceId.length <= longest ? `${beginning}${sourceId}` : `${keyPrefix}${idOf(sourceId)}`,
  }
}
