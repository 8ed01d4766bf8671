import { createHash } from 'node:crypto'
import type { ErasureSelection, ErasureTrail } from '@litebus/core/adapter'
import { isUuid } from '@litebus/core/internal'
import { fieldsOf, hasFieldText, hasId, hasIdPrefix } from '../schema/current/message-columns.ts'
import type { MetadataId } from '../schema/current/search-indexes.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import { plainArray, type Row, type Run } from '../sql/statement.ts'
import { isSelected } from './messages.ts'
import { bindTo, candidatesOf, equals, type Bind } from './source.ts'

/** Ids per statement. */
const portion = 5000

/** Identifies a selection in the audit. */
export function nameOf({ tenant, orderingKey, correlationId, ids, encryptionKey }: ErasureSelection): string {
  const fields = [tenant, orderingKey, correlationId, ids?.toSorted(), encryptionKey]
  return createHash('sha256').update(JSON.stringify(fields)).digest('base64')
}

/** Follows the links between messages through the search indexes, breadth first. */
export async function trailOf(
  read: Run,
  names: Names,
  selection: ErasureSelection,
  { maxIds, from }: { readonly maxIds: number; readonly from: readonly string[] | undefined },
): Promise<ErasureTrail | undefined> {
  const ids = new Set(from)
  const unvisited = [...ids]
  const published: string[] = []
  const select = async (query: (bind: Bind) => string): Promise<string[]> => {
    const values: unknown[] = []
    const rows = await read(
      `select distinct * from (${query(bindTo(values))}) s limit ${String(maxIds + 1)}`,
      values,
    )
    return rows.flatMap((row) => row.map(String).filter(isUuid))
  }
  const add = async (query: (bind: Bind) => string): Promise<void> => {
    for (const id of await select(query))
      if (ids.size <= maxIds && ids.size < ids.add(id).size) unvisited.push(id)
  }
  const addMessages = async (
    condition: (axis: AxisNames, bind: Bind) => string,
    axes = [names.inbox, names.outbox],
  ): Promise<void> => {
    for (const axis of axes)
      await add(
        (
          bind,
        ) => `select m.id::text, m.source_id, left(split_part(${fieldsOf('m')}, '"originalId":"', 2), 36) from ${axis.message} m
          where m.body is not null and ${equals('m.tenant', selection.tenant, bind)} and ${condition(axis, bind)}`,
      )
  }
  if (from === undefined) {
    await addMessages(
      (axis, bind) => `${isIndexed(axis, selection, bind)} and ${isSelected(axis, selection, bind)}`,
    )
    for await (const seqs of withFormerKey(read, names.inbox, selection))
      await addMessages(
        (_, bind) => `m.seq = any (${bind(plainArray(seqs.map(String)))}::bigint[])`,
        [names.inbox],
      )
    await add(
      (bind) =>
        `select unnest(a.trail || a.message_ids)::text from ${names.action} a where a.erasure = ${bind(nameOf(selection))}`,
    )
  }
  while (unvisited.length > 0) {
    if (ids.size > maxIds) return undefined
    const next = plainArray(unvisited.splice(0, portion))
    await addMessages((axis, bind) => isLinked(axis, next, bind))
    published.push(
      ...(await select(
        (bind) => `select m.id::text from ${names.outbox.message} m where m.id = any (${bind(next, 'uuid[]')})
          and (m.body is not null and ${isSelected(names.outbox, selection, bind)}) is not true`,
      )),
    )
  }
  return { ids, published }
}

/** A part of the selection that the indexes serve. */
function isIndexed(
  axis: AxisNames,
  { orderingKey, correlationId, ids = [] }: ErasureSelection,
  bind: Bind,
): string {
  if (orderingKey !== undefined) return equals('m.ordering_key', orderingKey, bind)
  if (correlationId === undefined) return isLinked(axis, plainArray(ids), bind)
  const has = (field: MetadataId): string => hasId('m', field, correlationId, bind)
  return `(m.id = ${bind(isUuid(correlationId) ? correlationId : null)}::uuid or ${has('correlationId')}
    or ${axis.axis === 'inbox' ? has('sourceId') : 'false'})`
}

/** True for a message `m` that has one of some ids, or is a copy or follow-up of such a message. */
function isLinked({ axis }: AxisNames, ids: string, bind: Bind): string {
  const texts = bind(ids, 'text[]')
  const has = (field: MetadataId): string => hasIdPrefix('m', field, `any (${texts})`)
  return `(m.id = any (${bind(ids, 'uuid[]')}) or ${has('causationId')} or ${has('correlationId')}
    or ${axis === 'inbox' ? has('sourceId') : 'false'})`
}

/** The messages that have the selected key without an index: timers and unique sends as `topic`, and those of sagas as `sourceKey`. */
async function* withFormerKey(
  read: Run,
  inbox: AxisNames,
  { orderingKey, ...rest }: ErasureSelection,
): AsyncIterable<readonly Row[]> {
  if (orderingKey === undefined) return
  yield* candidatesOf(read, {
    table: inbox.message,
    key: { seq: 'bigint' },
    batchSize: portion,
    isCandidate: (bind) =>
      `(${hasFieldText('m', bind(`"topic":${JSON.stringify(orderingKey)}`))}
        or ${hasFieldText('m', bind(`"sourceKey":${JSON.stringify(orderingKey)}`))}) and ${isSelected(inbox, rest, bind)}`,
  })
}
