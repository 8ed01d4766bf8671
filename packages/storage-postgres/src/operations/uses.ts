/* Counts the stored rows that still need an encryption key or a contract version. */
import type { KeyUse, VersionUse } from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import { groupOf } from '../schema/current/message-columns.ts'
import { timerStages, versionOfTimer } from '../schema/current/timer-tables.ts'
import { keyOfBytes, keyOfMessage, keyOfOutcome, keyOfText } from '../schema/encrypted-sql.ts'
import { literal, type AxisNames, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** Rows per statement, so that a large table exceeds no timeout. */
const pageSize = 5000

/** A table `m`, the columns of a unique order with their types, and a query for the uses of one row. */
interface Source {
  readonly table: string
  readonly key: Readonly<Record<string, string>>
  readonly uses: string
}

/** Counts equal uses, page by page. `fields` names the columns of the query `uses`. */
async function* countUses<Use>(
  read: Run,
  { table, key, uses }: Source,
  fields: readonly (keyof Use & string)[],
  maxRows: number = Infinity,
): AsyncIterable<Use> {
  const named = (prefix: string): string => fields.map((name) => `${prefix}"${name}"`).join(', ')
  const columns = Object.keys(key)
  const each = (suffix: string): string => columns.map((name) => `m.${name}${suffix}`).join(', ')
  const cursor = Object.values(key).map((type, index) => `$${String(index + 1)}::text::${type}`)
  let after: readonly unknown[] = []
  for (let rows = 0; rows < maxRows; rows += pageSize) {
    const [row] = await read(
      `with page as materialized (
        select * from ${table} m ${after.length === 0 ? '' : `where (${each('')}) > (${cursor.join(', ')})`}
        order by ${each('')} limit ${String(pageSize)})
      select (select json_strip_nulls(json_agg(c))::text from (
          select u.*, count(*) from page m, lateral (${uses}) u (${named('')}) group by ${named('u.')}) c), ${each('::text')}
      from page m order by ${each(' desc')} limit 1`,
      after,
    )
    if (row === undefined) return
    yield* JSON.parse(row[0] ?? '[]') as Use[]
    after = row.slice(1)
  }
}

const errorKeys = (failures: string): string =>
  `select ${keyOfText("e ->> 'm'")}, 'retained' from jsonb_array_elements(${failures}) e where e ->> 'm' is not null`

function sourcesOf(names: AxisNames): Source[] {
  const { axis, message, queue, dead, done, failure } = names
  const ofRow = (table: string, column: string): string =>
    `(select ${column} from ${table} s where s.seq = m.seq)`
  const place = `coalesce(${ofRow(queue, "'unfinished'")}, ${ofRow(dead, "'deadLetters'")}, 'retained')`
  const key = { seq: 'bigint' }
  const text = (column: string): string => `select ${keyOfText(column)}, 'retained' where ${column} <> ''`
  return [
    {
      table: message,
      key,
      uses: `select ${keyOfMessage}, ${place} where m.body is not null
        union select o.id, ${place} from ${keyOfOutcome(names)} o(id) where o.id is not null`,
    },
    {
      table: queue,
      key,
      uses: errorKeys('m.failures') + (axis === 'inbox' ? ` union all ${text('m.progress')}` : ''),
    },
    { table: dead, key, uses: errorKeys('m.failures') },
    { table: done, key, uses: `${text('m.result')} union all ${errorKeys('m.failures')}` },
    { table: failure, key: { removed_at: 'timestamptz', ...key }, uses: errorKeys('m.failures') },
  ]
}

/** Reads the tables in the order in which content moves through them, so that a key in use is not missed. */
export async function* readKeyUses(read: Run, names: Names): AsyncIterable<KeyUse> {
  const sources: Source[] = [
    ...timerStages.map((stage) => ({
      table: names.timer,
      key: { key: 'text', contract_name: 'text', tenant: 'text' },
      uses: `select ${keyOfBytes('m.body')}, 'timers' where m.body is not null and ${stage}`,
    })),
    {
      table: names.saga,
      key: { key: 'text', saga: 'text', tenant: 'text' },
      uses: `select k, 'sagas' from (select ${keyOfBytes('m.body')}
        union select json_array_elements_text(m.progress -> 'keptKeys')) s (k) where m.body is not null`,
    },
    ...[names.outbox, names.inbox].flatMap(sourcesOf),
    {
      table: names.step,
      key: { id: 'uuid', name: 'text' },
      uses: `select ${keyOfText('m.value')}, 'retained' where m.value <> ''`,
    },
    {
      table: names.output,
      key: { id: 'uuid', position: 'integer' },
      uses: `select ${keyOfText('m.value')}, 'retained' where m.value <> ''`,
    },
  ]
  for (const source of sources) yield* countUses<KeyUse>(read, source, ['keyId', 'place'])
}

/** Reads the tables in the order in which messages move through them, so that a version in use is not missed. */
export async function* readVersionUses(
  read: Run,
  { timer, inbox, outbox }: Names,
  maxRows: number | undefined,
): AsyncIterable<VersionUse> {
  const key = { seq: 'bigint' }
  // The offset keeps it one index lookup per row.
  const ofMessage = (columns: string, condition = 'true'): string =>
    `select j.contract_name, ${columns} from ${inbox.message} j where j.seq = m.seq and ${condition} offset 0`
  const group = `coalesce(nullif(${groupOf('j')}, ''), ${literal(defaultGroup)})`
  const sources: Source[] = [
    {
      table: outbox.message,
      key,
      uses: "select m.contract_name, m.contract_version, 'outbox', null where m.body is not null",
    },
    ...timerStages.map((stage) => ({
      table: `(select * from ${timer} m where m.message is not null and ${stage})`,
      key: { key: 'text', contract_name: 'text', tenant: 'text' },
      uses: `select m.contract_name, ${versionOfTimer('m')}::integer, 'timers', null`,
    })),
    { table: inbox.queue, key, uses: ofMessage(`j.contract_version, 'unfinished', ${group}`) },
    { table: inbox.dead, key, uses: ofMessage(`j.contract_version, 'deadLetters', ${group}`) },
    {
      table: `(select * from ${inbox.done} where not payload_deleted)`,
      key: { ended_at: 'timestamptz', ...key },
      uses: ofMessage("coalesce(m.result_version, j.contract_version), 'results', null", "m.result <> ''"),
    },
  ]
  for (const source of sources)
    yield* countUses<VersionUse>(read, source, ['contractName', 'contractVersion', 'place', 'group'], maxRows)
}
