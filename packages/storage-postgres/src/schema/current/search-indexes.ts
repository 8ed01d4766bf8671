import { cancelledByOperator } from '@litebus/core/internal'
import { literal, type AxisNames } from '../../sql/names.ts'

/** The ids that a message has in its metadata. */
export type MetadataId = 'sourceId' | 'correlationId' | 'causationId'

/** Matches the name of a search index. They are optional: without them, a search reads the whole table. */
export const searchIndexName: RegExp =
  /(?:inbox|outbox)_by_(?:key|correlation|causation|source|failure|tenant|job_key)$/u

/** Whether metadata may have an id. The indexes are on the metadata, so that one serves the rows and searches of all releases. */
export function mentions(metadata: string, field: MetadataId): string {
  return `strpos(${metadata}, '"${field}":"') > 0`
}

/**
 * The indexed prefix of an id. A header can have the same name, so this takes the first or last match, depending on the
 * side of the headers on which the field is stored.
 */
export function indexedId(metadata: string, field: MetadataId): string {
  const part = field === 'sourceId' ? '-1' : '2'
  return `left(split_part(split_part(${metadata} collate "C", '"${field}":"', ${part}), '"', 1), 100)`
}

/** The search indexes of an axis: each quoted name, with the rest of its `create index` statement. */
export function searchIndexes(axis: AxisNames): readonly (readonly [name: string, definition: string])[] {
  const byId = (field: MetadataId): string =>
    `on ${axis.message} ((${indexedId('metadata', field)}), seq) where ${mentions('metadata', field)}`
  return [
    [axis.index('by_key'), `on ${axis.message} (ordering_key, seq) where ordering_key is not null`],
    [axis.index('by_correlation'), byId('correlationId')],
    [axis.index('by_causation'), byId('causationId')],
    ...(axis.axis === 'inbox'
      ? [[axis.index('by_source'), byId('sourceId')] as const, tenantIndex(axis), jobKeyIndex(axis)]
      : []),
    failureIndex(axis),
  ]
}

/** Serves `listJobs`. */
export function tenantIndex(axis: AxisNames): readonly [name: string, definition: string] {
  return [axis.index('by_tenant'), `on ${axis.message} (tenant, contract_name, seq) where tenant <> ''`]
}

/** Finds an idempotency key among all tenants. The unique index of those keys begins with the tenant. */
export function jobKeyIndex(axis: AxisNames): readonly [name: string, definition: string] {
  return [
    axis.index('by_job_key'),
    `on ${axis.message} (idempotency_key) where idempotency_key is not null and tenant > ''`,
  ]
}

/**
 * Creates a search index of the inbox in an upgrade. A migration blocks writes while it builds an index, so it leaves a table of
 * 64 MiB or more to `create index concurrently`. A movable store always gets the index, since its table is empty on the coordinator.
 */
export function createIfSmall(inbox: AxisNames, index: readonly [name: string, definition: string]): string {
  return `do $litebus$ begin
  if pg_catalog.pg_table_size(${literal(inbox.message)}) < 67108864 then
    create index if not exists ${index.join(' ')};
  end if;
end $litebus$`
}

/** Lets the gauges pass cancelled messages without reading them. */
function failureIndex(axis: AxisNames): readonly [name: string, definition: string] {
  return [
    axis.index('by_failure'),
    `on ${axis.dead} (seq) where code <> ${literal(cancelledByOperator.code)}`,
  ]
}
