import type { WriteItem } from '@litebus/core'
import { idsOfDeliveries, storeLimits } from '@litebus/core/adapter'
import { sourceInService } from '@litebus/core/internal'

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

const keyPrefix = 'ingress:'

/** The write without its idempotency key, if the ingress derived that key; otherwise undefined. */
export function withoutOwnKey(item: WriteItem): WriteItem | undefined {
  const { idempotency, ...options } = item.options ?? {}
  return idempotency?.key.startsWith(keyPrefix) === true ? { ...item, options } : undefined
}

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
