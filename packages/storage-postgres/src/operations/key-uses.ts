import type { KeyUse } from '@litebus/core/adapter'
import { keyOfBytes, keyOfMessage, keyOfOutcome, keyOfText } from '../admin/encrypted-sql.ts'
import type { Run } from '../database/database.ts'
import { timerStages } from '../schema/current/timer-tables.ts'
import type { AxisNames, Names } from '../schema/names.ts'

/** Rows per statement, so that a large table exceeds no timeout. */
const pageSize = 5000

/** A table `m`, the columns of its primary key with their types, and a query for the key ids and places of one row. */
interface Source {
  readonly table: string
  readonly key: Readonly<Record<string, string>>
  readonly uses: string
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
    { table: done, key, uses: text('m.result') },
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
  ]
  for (const source of sources) yield* scan(read, source)
}

async function* scan(read: Run, { table, key, uses }: Source): AsyncIterable<KeyUse> {
  const columns = Object.keys(key)
  const each = (suffix: string): string => columns.map((name) => `m.${name}${suffix}`).join(', ')
  const cursor = Object.values(key).map((type, index) => `$${String(index + 1)}::text::${type}`)
  for (let after: readonly unknown[] = []; ;) {
    const [row] = await read(
      `with page as materialized (
        select * from ${table} m ${after.length === 0 ? '' : `where (${each('')}) > (${cursor.join(', ')})`}
        order by ${each('')} limit ${String(pageSize)})
      select (select json_strip_nulls(json_agg(c))::text from (
          select u.*, count(*) from page m, lateral (${uses}) u ("keyId", place) group by 1, 2) c), ${each('::text')}
      from page m order by ${each(' desc')} limit 1`,
      after,
    )
    if (row === undefined) return
    yield* JSON.parse(row[0] ?? '[]') as KeyUse[]
    after = row.slice(1)
  }
}
