import type { ReplayFilter, ReplaySurvey } from '@litebus/core/adapter'
import { addToSurvey, receiverTopic, type SurveyedMessages } from '@litebus/core/internal'
import { fieldsOf } from '../schema/current/message-columns.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { Selection, sourceOf, type Window } from './selection.ts'
import { milliseconds } from '../sql/time-sql.ts'

/** No index serves the filter, so each statement reads at most this many sequences. */
const windowSize = 20_000

/** The first part of a range that one statement can read. Gaps that retention has left are skipped. */
export async function firstWindow(run: Run, table: string, { after, to }: Window): Promise<Window> {
  const [row] = await run(
    `select least(min(d.seq) + ${String(windowSize - 1)}, $2::bigint)::text from ${table} d where d.seq > $1::bigint`,
    [after, to],
  )
  return { after, to: String(row?.[0]) }
}

/** Counts the messages, window by window. */
export async function survey(run: Run, names: Names, filter: ReplayFilter): Promise<ReplaySurvey> {
  const { axis, table } = sourceOf(names, filter)
  const [bounds] = await run(
    `select (select max(d.seq) from ${table} d)::text, ${milliseconds('m.created_at')}
    from ${axis.message} m where m.seq = (select min(d.seq) from ${table} d)`,
    [],
  )
  if (bounds === undefined) return {}
  let found: ReplaySurvey = { recordedSince: new Date(Number(bounds[1])) }
  const to = String(bounds[0])
  for (let after = '0'; after !== to;) {
    const window = await firstWindow(run, table, { after, to })
    const sql = new Selection(names, filter)
    const isSelected = sql.isSelected()
    const rows = await run(
      `select case when m.body is null then 'deleted' when not ${isSelected} then 'unselected'
          when ${sql.isSuperseded()} then 'superseded' else 'retained' end,
        m.contract_name, substring(${fieldsOf('m')} from '"topic":"(${receiverTopic}[^"]*)'), bool_or(m.ordering_key is not null)::text,
        count(*)::text, ${milliseconds('min(m.created_at)')}, ${milliseconds('max(m.created_at)')}
      ${sql.rows(window)} and (m.body is not null or ${isSelected}) group by 1, 2, 3`,
      sql.values,
    )
    for (const [verdict, contractName, topic, hasKey, count, first, last] of rows)
      found = addToSurvey(found, {
        verdict: verdict as SurveyedMessages['verdict'],
        contractName: String(contractName),
        topic: topic ?? undefined,
        hasKey: hasKey === 'true',
        count: Number(count),
        firstAt: new Date(Number(first)),
        lastAt: new Date(Number(last)),
      })
    after = window.to
  }
  return found
}
