/* Follows the messages of an erasure to their copies and follow-ups, by the indexes on their ids. */
import type { StoredMessage } from '@litebus/core'
import type { Axis, ErasureSelection, ErasureTrail } from '@litebus/core/adapter'
import { isSelected, startsTrail, trailIdsOf } from '@litebus/core/internal'
import type { Path, Paths } from '../admin/access-paths.ts'
import { operatorsReader, scanMessages, type Scan } from '../admin/seen-messages.ts'
import { hasJson, isOrCopies } from '../database/selection-sql.ts'
import type { Context } from '../database/context.ts'
import { messageOf } from '../database/queue-row.ts'
import { allOf, binary, inChunks, isAmong, literal, nameOf, unionOf } from '../sql/literals.ts'
import { erasedBy } from './actions.ts'

/** See `WorkStore.trailOf`. */
export async function trailOf(
  { inbox, outbox }: Readonly<Record<Axis, Context>>,
  selection: ErasureSelection,
  maxIds: number,
  from?: readonly string[],
): Promise<ErasureTrail | undefined> {
  const ids = new Set(from ?? (await erasedBy(inbox, selection)))
  const add = (message: StoredMessage): void => {
    for (const id of trailIdsOf(message)) ids.add(id)
  }
  for (const context of [inbox, outbox])
    for await (const page of readStarts(context, selection)) {
      for (const message of page) if (startsTrail(selection, message)) add(message)
      if (ids.size > maxIds) return undefined
    }
  for (let followed = 0; followed < ids.size;) {
    const next = [...ids].slice(followed)
    followed = ids.size
    for (const context of [inbox, outbox])
      for (const some of inChunks(next)) {
        for (const message of await readLinked(context, some, maxIds + 1))
          if (isSelected({ tenant: selection.tenant }, message)) add(message)
        if (ids.size > maxIds) return undefined
      }
  }
  const published = new Set<string>()
  for (const some of inChunks([...ids]))
    for (const row of await operatorsReader(outbox)(
      `SELECT created_at, metadata, digest FROM ${outbox.t.message} WHERE ${isAmong('id', some, binary)}`,
    ))
      if (row.digest !== null || !isSelected(selection, messageOf(row))) published.add(messageOf(row).id)
  return { ids, published: [...ids].filter((id) => published.has(id)) }
}

/** Reads at least the messages at which the trail begins. */
async function* readStarts(
  context: Context,
  selection: ErasureSelection,
): AsyncGenerator<readonly StoredMessage[]> {
  const { tenant, orderingKey, correlationId, ids } = selection
  const mentionsKey = orderingKey !== undefined && hasJson('metadata', JSON.stringify(orderingKey))
  const where = allOf(['digest IS NULL', hasIds(selection), mentionsKey])
  if ((tenant ?? correlationId ?? ids) !== undefined) {
    const ofTenant = { tenants: tenant === undefined ? undefined : [tenant] }
    const paths: Scan['paths'] = async (all) => pathsToIds(all, selection) ?? all.of(ofTenant)
    for await (const page of scanMessages(context, { selection: ofTenant, where, paths }))
      yield page.map(({ record }) => record.message)
    return
  }
  // No index has the key of a timer, or the first key of a saga's row. One pass over this table alone is the quickest way.
  const pageSize = 500
  for (let after = "X''", isFull = true; isFull;) {
    const rows = await operatorsReader(
      context,
    )(`SELECT id, created_at, metadata FROM ${context.t.message} FORCE INDEX (PRIMARY)
      WHERE ${where} AND id > ${after} ORDER BY id LIMIT ${literal(pageSize)}`)
    yield rows.map(messageOf)
    after = literal(rows.at(-1)?.id)
    isFull = rows.length === pageSize
  }
}

/** A condition that every message meets which has the ids and the correlation id of a selection. */
export function hasIds({ ids, correlationId }: ErasureSelection): string {
  // A message without a correlation id begins a correlation under its own id.
  const isCorrelated = (id: string): string => `(correlation = ${binary(nameOf(id))} OR ${isOrCopies([id])})`
  return allOf([ids && isOrCopies(ids), correlationId !== undefined && isCorrelated(correlationId)])
}

/** The paths to those messages, unless the selection has neither. */
export function pathsToIds(
  paths: Paths,
  { ids, correlationId }: ErasureSelection,
): readonly Path[] | undefined {
  if (ids !== undefined) return paths.ofSources(ids)
  return correlationId === undefined
    ? undefined
    : [paths.named('correlation', [correlationId]), ...paths.ofSources([correlationId])]
}

/** The messages with a payload that have one of these ids, or name one as their source, cause or correlation. */
async function readLinked(context: Context, ids: readonly string[], limit: number): Promise<StoredMessage[]> {
  const conditions = [
    isAmong('id', ids, binary),
    ...['source', 'causation', 'correlation'].map((column) =>
      isAmong(column, ids, (id) => binary(nameOf(id))),
    ),
  ]
  const queries = conditions.map(
    (condition) =>
      `SELECT created_at, metadata FROM ${context.t.message} WHERE ${condition} AND digest IS NULL LIMIT ${literal(Math.min(limit, 1e9))}`,
  )
  return (await operatorsReader(context)(unionOf(queries))).map(messageOf)
}
