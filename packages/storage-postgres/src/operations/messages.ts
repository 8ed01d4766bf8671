import type {
  Axis,
  BlockedKey,
  Listed,
  ListRange,
  MessageSummary,
  OperationsStore,
  SearchField,
} from '@litebus/core/adapter'
import { isUuid, summaryOf } from '@litebus/core/internal'
import { recordColumns, recordOf } from '../admin/query.ts'
import { joinsOf } from '../admin/selection-sql.ts'
import { jobsWithKey } from '../jobs/job-key-store.ts'
import { hasId } from '../schema/current/message-columns.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import { textArray, type Row, type Run } from '../sql/statement.ts'
import { readOutcomes } from './outcomes.ts'
import { rowsWithKeys, tenantsWithKeys } from '../admin/idempotency-keys.ts'

/** The columns that {@link listedOf} reads. */
export const summaryColumns: string = `octet_length(m.body)::text, ${recordColumns}`

/** Decodes a message without its payload. */
export function listedOf({ axis }: AxisNames, [bytes, ...record]: Row): Listed<MessageSummary> {
  return { item: summaryOf(axis, recordOf(record), Number(bytes)), position: [String(record[0])] }
}

type Search = Parameters<OperationsStore['find']>[1]
/** Adds a value to those of a statement, and returns its placeholder. */
type Parameter = (value: string | null) => string

/** The condition that a field of the message `s` equals the text. */
function conditionOf({ axis }: AxisNames, field: SearchField, text: string, parameter: Parameter): string {
  if (field === 'id') return isUuid(text) ? `s.id = ${parameter(text)}::uuid` : 'false'
  if (field === 'orderingKey') return `s.ordering_key = ${parameter(text)}::text`
  if (field === 'sourceId' && axis === 'outbox') return 'false'
  return hasId('s', field, text, (value) => `${parameter(value)}::text`)
}

/** Finds messages, newest first. Each field is read from its own index, which yields one page in order. */
export async function findMessages(
  read: Run,
  names: Names,
  side: Axis,
  { text, by, idempotencyKeys = [], allTenants = false, keyName, limit, after }: ListRange & Search,
): Promise<readonly Listed<MessageSummary>[]> {
  const axis = names[side]
  const values: unknown[] = [after?.[0] ?? null, limit]
  const parameter: Parameter = (value) => `$${String(values.push(value))}`
  const pageOf = (source: string, condition: string): string => `(select s.seq from ${source} s
      where ${condition} and ($1::bigint is null or s.seq < $1::bigint) order by s.seq desc limit $2::integer)`
  const searches = by.map((field) => pageOf(axis.message, conditionOf(axis, field, text, parameter)))
  if (keyName !== undefined && side === 'inbox')
    searches.push(pageOf(jobsWithKey(names, parameter(keyName)), 'true'))
  if (idempotencyKeys.length > 0) {
    const list = (texts: readonly string[]): string => `unnest(${parameter(textArray(texts))}::text::text[])`
    const searched = allTenants ? undefined : await searchedTenants(read, names, { text, by })
    const tenants = searched === undefined ? tenantsWithKeys(axis) : list(searched)
    searches.push(pageOf(rowsWithKeys(axis, tenants, list(idempotencyKeys)), 'true'))
  }
  const rows = await read(
    `select ${summaryColumns} from ${joinsOf(axis)} where m.seq = any (array(${searches.join(' union ')}))
    order by m.seq desc limit $2::integer`,
    values,
  )
  const found = rows.map((row) => listedOf(axis, row))
  const withOutcome = await readOutcomes(
    read,
    axis,
    found.map(({ item }) => item),
  )
  return found.map(({ item, position }) => ({ item: withOutcome(item), position }))
}

/** See `OperationsStore.narrowsSearch`. Each side stops at its first tenant that is left out. */
export async function narrowsSearch(read: Run, names: Names, search: Search): Promise<boolean> {
  const searched = await searchedTenants(read, names, search)
  if (searched === undefined) return false
  const hasOther = (axis: AxisNames): string =>
    `exists (select from ${tenantsWithKeys(axis)} t where t.tenant <> all ($1::text::text[]))`
  const rows = await read(`select 'yes' where ${hasOther(names.inbox)} or ${hasOther(names.outbox)}`, [
    textArray(searched),
  ])
  return rows.length > 0
}

/** How many of the newest matches of a field determine the tenants in which idempotency keys are looked up. */
const sampledMatches = 1000

/**
 * The tenants of the messages in inbox and outbox of which a field equals the text, and the empty name of the messages without
 * a tenant. Undefined, which stands for all tenants, if no field matches. The result does not depend on the page or the side that
 * is being read, so all pages of a search agree.
 */
async function searchedTenants(read: Run, names: Names, { text, by }: Search): Promise<string[] | undefined> {
  const values: unknown[] = []
  const parameter: Parameter = (value) => `$${String(values.push(value))}`
  const searches = [names.inbox, names.outbox].flatMap((axis) =>
    by.map(
      (field) => `(select s.tenant from ${axis.message} s where ${conditionOf(axis, field, text, parameter)}
        order by s.seq desc limit ${String(sampledMatches)})`,
    ),
  )
  if (searches.length === 0) return undefined
  const rows = await read(`select distinct tenant from (${searches.join(' union all ')}) found`, values)
  return rows.length === 0 ? undefined : [...new Set(['', ...rows.map(([tenant]) => String(tenant))])]
}

/** The earliest dead letter of a waiting message's key, or else its earliest unfinished predecessor. */
export async function waitsFor(read: Run, axis: AxisNames, id: string): Promise<MessageSummary | undefined> {
  const [row] = await read(
    `select ${summaryColumns} from ${joinsOf(axis)} where m.seq = (
      select coalesce(
        (select min(b.seq + 0) from ${axis.dead} b where b.lane = w.lane and b.blocks),
        (select min(e.seq) from ${axis.queue} e where e.lane = w.lane and e.seq < w.seq))
      from ${axis.message} s join ${axis.queue} w on w.seq = s.seq where s.id = $1::uuid and w.lane is not null)`,
    [id],
  )
  return row && listedOf(axis, row).item
}

/** The keys that have a dead letter, by the sequence of their first one. */
export async function blockedKeys(
  read: Run,
  axis: AxisNames,
  { limit, after }: ListRange,
): Promise<readonly Listed<BlockedKey>[]> {
  const rows = await read(
    `with k as materialized (
      select b.lane, min(b.seq) as seq, count(*) as letters from ${axis.dead} b where b.lane is not null and b.blocks
      group by b.lane having min(b.seq) > $1::bigint order by 2 limit $2::integer)
    select k.letters::text, (select count(*) from ${axis.queue} w where w.lane = k.lane)::text, ${summaryColumns}
    from ${joinsOf(axis)} join k on k.seq = m.seq order by k.seq`,
    [after?.[0] ?? '0', limit],
  )
  return rows.map(([deadLetters, waiting, ...summary]) => {
    const { item: blockedBy, position } = listedOf(axis, summary)
    return { item: { blockedBy, deadLetters: Number(deadLetters), waiting: Number(waiting) }, position }
  })
}
