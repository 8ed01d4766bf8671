import type { WorkStore } from '@litebus/core/adapter'
import { isLookup, selectionOfWork } from '@litebus/core/internal'
import { selectionSql } from '../admin/selection-sql.ts'
import type { AxisNames, Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { milliseconds } from '../sql/time-sql.ts'

/** What one statement reads at most, however few rows it selects. */
const stretch = { rows: '20000', bytes: String(16 * 2 ** 20) }

/** Creates the scan behind a payload search. The server passes over the JSON bodies that cannot contain the text. */
export function createPayloadScan(read: Run, names: Names): WorkStore['scanPayloads'] {
  return async (axis, filter, text, { limit, after }) => {
    if (
      filter.state === 'succeeded' &&
      filter.handledFrom &&
      after &&
      !(await hasEarlier(read, names[axis], filter.handledFrom, after[0]))
    )
      return []
    const { joins, condition, seq, values, bind } = selectionSql(names[axis], selectionOfWork(filter))
    const [beyond, direction] = filter.state === 'succeeded' ? ['<', 'desc'] : ['>', 'asc']
    const isIndexed = isLookup(selectionOfWork(filter))
    const start =
      after === undefined
        ? []
        : [seq, 'm.seq'].map((one) => `and ${one} ${beyond} ${bind(after[0], 'bigint')}`)
    const mayMatch = `w.is_selected and (position(convert_to(${bind(text, 'text')}, 'UTF8') in w.body) > 0
      or position(decode('5c', 'hex') in w.body) > 0 or substring(w.body for 1) not in ('{', '[') or starts_with(w.contract_name, 'litebus.'))`
    const rows = await read(
      `select w.seq::text, ${milliseconds('w.created_at')}, w.selected::text, w.expired::text, w.id::text, w.contract_name,
        w.contract_version::text, case when ${mayMatch} then encode(w.body, 'base64') end
      from (
        select r.*, lead(r.seq) over o is null as is_last, sum(r.bytes) over o as total,
          count(*) filter (where r.is_selected) over o as selected, count(*) filter (where r.is_selected and r.body is null) over o as expired
        from (
          select ${seq}, m.id, m.created_at, m.contract_name, m.contract_version, m.body,
            coalesce(octet_length(m.body), 0) as bytes, ${condition} as is_selected
          from ${joins} where ${isIndexed ? condition : 'true'} ${start.join(' ')} order by ${seq} ${direction} limit ${stretch.rows}) r
        window o as (order by r.seq ${direction} rows unbounded preceding)) w
      where case when w.total - w.bytes < ${stretch.bytes} then w.is_last or w.total >= ${stretch.bytes} or ${mayMatch} end
      order by w.seq ${direction} limit ${bind(limit, 'integer')}`,
      values,
    )
    return rows.map(([position, at, selected, expired, id, contractName, version, body], index) => ({
      position: [String(position)],
      item: {
        at: new Date(Number(at)),
        selected: Number(selected) - Number(rows[index - 1]?.[2] ?? 0),
        expired: Number(expired) - Number(rows[index - 1]?.[3] ?? 0),
        ...(body != null && {
          message: {
            id: String(id),
            contractName: String(contractName),
            contractVersion: Number(version),
            body: Buffer.from(body, 'base64'),
          },
        }),
      },
    }))
  }
}

/** Whether a row before a position has succeeded since a time. Of those that have, the first to end is usually such a row. */
async function hasEarlier(
  read: Run,
  { done }: AxisNames,
  since: Date,
  seq: string | undefined,
): Promise<boolean> {
  // Selections round the times of rows to milliseconds.
  const inIndex = (condition: string): string => `(select null from ${done} d
    where ${condition} and d.ended_at >= $1::timestamptz - interval '1 ms' and d.seq + 0 < $2::bigint order by d.ended_at limit 1)`
  const rows = await read(`${inIndex('not d.payload_deleted')} union all ${inIndex('d.payload_deleted')}`, [
    since.toISOString(),
    seq,
  ])
  return rows.length > 0
}
