import type { Axis, TracedErasure } from '@litebus/core/adapter'
import type { ErasureKind } from '@litebus/core/internal'
import { plainArray, type Row, type Run } from '../sql/statement.ts'

/** Adds a parameter, and returns its placeholder. The server hashes an array only if the parameter itself has that type. */
export type Bind = (text: string | null, type?: 'text[]' | 'uuid[]') => string

/** A row with selected content. */
export interface Found {
  readonly kind: ErasureKind
  /** The id of its message, for the audit. */
  readonly id?: string | undefined
}

/** A table with content. Its rows are passed as their primary keys. */
export interface Source {
  readonly table: string
  readonly axis: Axis
  /** The columns of the primary key, with their types. */
  readonly key: Readonly<Record<string, string>>
  /** Candidates per statement or transaction. */
  readonly batchSize: number
  /** A condition on `m` that holds at least for the selected rows. */
  isCandidate(bind: Bind): string
  /** The selected rows among some candidates. */
  find(run: Run, keys: readonly Row[]): Promise<readonly Found[]>
  /** Locks some candidates, and erases those to which the erasure then applies. */
  erase(run: Run, keys: readonly Row[]): Promise<readonly Found[]>
}

/** No index serves all selections, so each statement reads at most this many rows. */
const pageSize = 10_000

/** Appends parameters to `values`. */
export function bindTo(values: unknown[]): Bind {
  return (text, type) => `$${String(values.push(text))}::${type ?? 'text'}`
}

/** A condition that is true without a value. */
export function equals(column: string, value: string | undefined, bind: Bind): string {
  return value === undefined ? 'true' : `${column} = ${bind(value)}`
}

/** True if the erasure includes follow-ups, and a JSON text has an id of its trail as a string. */
export function mentionsTrail(json: string, { followUps, trail }: TracedErasure, bind: Bind): string {
  if (followUps !== true || trail === undefined) return 'false'
  return `exists (select from string_to_table(${json}, '"') w where w = any (${bind(plainArray([...trail]), 'text[]')}))`
}

/** True for the rows `m` whose primary keys are in `$1`, as JSON. */
export function hasKey(key: Source['key']): string {
  const columns = Object.keys(key).map((name) => `m.${name}`)
  const parts = Object.values(key).map((type, index) => `(k ->> ${String(index)})::${type}`)
  return `(${columns.join(', ')}) in (select ${parts.join(', ')} from json_array_elements($1::text::json) k)`
}

/** Reads backwards: new messages cannot prolong the scan, and the first of an ordering key holds back the others to the end. */
export async function* candidatesOf(
  read: Run,
  source: Pick<Source, 'table' | 'key' | 'batchSize' | 'isCandidate'>,
): AsyncIterable<readonly Row[]> {
  const { table, key, batchSize } = source
  const each = (suffix: string): string =>
    Object.keys(key)
      .map((name) => `m.${name}${suffix}`)
      .join(', ')
  const cursor = Object.values(key).map((type, index) => `$${String(index + 1)}::text::${type}`)
  for (let before: Row = []; ;) {
    const values = [...before]
    const [row] = await read(
      `with page as materialized (
        select ${each('')}, ${source.isCandidate(bindTo(values))} as is_candidate from ${table} m
        ${before.length === 0 ? '' : `where (${each('')}) < (${cursor.join(', ')})`}
        order by ${each(' desc')} limit ${String(pageSize)})
      select (select json_agg(array[${each('::text')}] order by ${each(' desc')})::text from page m where is_candidate), ${each('::text')}
      from page m order by ${each('')} limit 1`,
      values,
    )
    if (row === undefined) return
    const keys = JSON.parse(row[0] ?? '[]') as Row[]
    while (keys.length > 0) yield keys.splice(0, batchSize)
    before = row.slice(1)
  }
}
