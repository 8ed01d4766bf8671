import type { DeadLetterCount, DeadLetterReader, DeadLetterSearch, ErrorCount } from '@litebus/core/adapter'
import { isStorableText, defaultGroup, selectionOfSearch } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import type { PartitionWatch } from '../partition/watch.ts'
import { groupOf } from '../schema/current/message-columns.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Row } from '../sql/statement.ts'
import { lastError, normalized, roughlyMasked } from './error-text-sql.ts'
import { categoryOf, messageColumns, recordOf } from './query.ts'
import { anyOf, knownCategory, selectionSql, type SelectionSql } from './selection-sql.ts'
import { milliseconds } from '../sql/time-sql.ts'

const pageSize = 2000

/** Hash and merge joins would read all messages. */
const byLookup = { enable_hashjoin: 'off', enable_mergejoin: 'off', work_mem: '32MB' }

/** Walks the dead letters until a page is full. The planner underestimates the matches, and would sort all for each page. */
const inOrder = { ...byLookup, enable_sort: 'off' }

/**
 * A row matches if `condition` holds, and either `isCertain` or `hasError`. These are separate because normalizing is slow,
 * and a count does it only after it has grouped the rows.
 */
interface SearchSql extends SelectionSql {
  /** True if the error text need not be normalized to decide. */
  readonly isCertain: string
  /** Tests a normalized error text. */
  readonly hasError: (text: string) => string
}

function searchSql(axis: AxisNames, search: DeadLetterSearch): SearchSql {
  const errors = search.errors?.filter((part) => part !== '' && isStorableText(part))
  const sql = selectionSql(axis, selectionOfSearch({ ...search, errors }))
  const parts = errors?.map((part) => sql.bind(part, 'text'))
  const hasError = (text: string): string =>
    parts === undefined ? 'true' : anyOf(parts.map((part) => `strpos(${text}, ${part}) > 0`))
  const hasCode = parts?.map((part) => `x.code = ${part}`) ?? []
  return { ...sql, isCertain: anyOf([...hasCode, hasError(lastError)]), hasError }
}

/** Creates the dead-letter search of one axis. */
export function createDeadLetterReader(
  database: Database,
  axis: AxisNames,
  watch: PartitionWatch,
): DeadLetterReader {
  const select = withPlannerSettings(database, 'read dead letters', byLookup, watch)
  const walk = withPlannerSettings(database, 'read dead letters', inOrder, watch)
  return {
    async count(search, { maxErrors }) {
      const sql = searchSql(axis, search)
      return (await select(countSql(axis, sql), [...sql.values, maxErrors])).map(countOf)
    },
    async *read(search, { limit, history }) {
      const { condition, isCertain, hasError, values } = searchSql(axis, search)
      const failures = history ? 'x.failures' : "jsonb_path_query_array(x.failures, '$[last]')"
      const cursor = `$${String(values.length + 1)}::bigint`
      const isIndexed = (search.ids ?? search.sourceIds ?? search.orderingKeys) !== undefined
      // `offset 0` keeps the dead letters on the outer side of the join.
      const message = `select * from ${axis.message} m where m.seq = x.seq ${isIndexed ? '' : 'offset 0'}`
      let after = '0'
      for (let left = limit; left > 0; left -= pageSize) {
        const rows = await (isIndexed ? select : walk)(
          `select x.seq::text, 'parked', x.attempts::text, null, ${milliseconds('x.ended_at')},
            ${milliseconds('x.first_failure_at')}, ${failures}::text, ${messageColumns}, null, octet_length(m.body)::text
          from ${axis.dead} x cross join lateral (${message}) m
          where ${condition} and (${isCertain} or ${hasError(normalized(lastError))}) and x.seq > ${cursor}
          order by x.seq limit $${String(values.length + 2)}::integer`,
          [...values, after, Math.min(left, pageSize)],
        )
        for (const row of rows) yield Object.assign(recordOf(row), { bytes: Number(row.at(-1)) })
        if (rows.length < pageSize) return
        after = String(rows.at(-1)?.[0])
      }
    },
  }
}

/** Aggregates in three steps: by roughly masked text, by normalized text, and by cause. */
function countSql(
  { dead, message }: AxisNames,
  { condition, isCertain, hasError, values }: SearchSql,
): string {
  const maxErrors = `$${String(values.length + 1)}::integer`
  const cause = 'contract_name, group_name, category, code'
  // `materialized` keeps the planner from applying the filter of the second step to every dead letter.
  return `with rough as materialized (
      select m.contract_name, ${groupOf('m')} as group_name, ${knownCategory} as category, x.code,
        case when ${maxErrors} > 0 or not ${isCertain} then ${roughlyMasked(lastError)} end as error,
        ${isCertain} as is_certain, count(*) as n,
        max(x.attempts) as attempts, min(x.ended_at) as oldest, max(x.ended_at) as newest, min(x.seq) as first
      from ${dead} x join ${message} m on m.seq = x.seq where ${condition} group by 1, 2, 3, 4, 5, 6
    ), exact as (
      select ${cause}, ${normalized('error')} as error, sum(n) as n,
        max(attempts) as attempts, min(oldest) as oldest, max(newest) as newest, min(first) as first
      from rough where is_certain or ${hasError(normalized('error'))} group by 1, 2, 3, 4, 5
    ), ranked as (
      select *, row_number() over (partition by ${cause} order by error is null, n desc, first) as rank from exact
    )
    select ${cause}, sum(n)::text, max(attempts)::text, ${milliseconds('min(oldest)')}, ${milliseconds('max(newest)')},
      (json_agg(json_build_object('text', error, 'count', n,
          'sample', (select ${lastError} from ${dead} x where x.seq = r.first)) order by rank)
        filter (where error is not null and rank <= ${maxErrors}))::text
    from ranked r group by ${cause}`
}

function countOf([
  contractName,
  group,
  category,
  code,
  count,
  attempts,
  oldest,
  newest,
  errors,
]: Row): DeadLetterCount {
  return {
    contractName: String(contractName),
    group: group === '' ? defaultGroup : String(group),
    category: categoryOf(String(category)),
    code: String(code),
    count: Number(count),
    attempts: Number(attempts),
    oldest: new Date(Number(oldest)),
    newest: new Date(Number(newest)),
    errors: JSON.parse(errors ?? '[]') as readonly ErrorCount[],
  }
}
