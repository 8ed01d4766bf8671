import type { Mutable, ReplayFilter, ReplaySurvey } from '@litebus/core/adapter'
import { streamTopic } from '@litebus/core/internal'
import { milliseconds } from '../admin/query.ts'
import type { Run } from '../database/database.ts'
import type { AxisNames } from '../schema/names.ts'

/** No index serves the filter, so each statement reads at most this many sequences. */
const windowSize = 20_000

/** The sequences above `after`, up to and including `to`. */
export interface Window {
  readonly after: string
  readonly to: string
}

/** The first part of a range that one statement can read. Gaps that retention has left are skipped. */
export async function firstWindow(run: Run, { done }: AxisNames, { after, to }: Window): Promise<Window> {
  const [row] = await run(
    `select least(min(d.seq) + ${String(windowSize - 1)}, $2::bigint)::text from ${done} d where d.seq > $1::bigint`,
    [after, to],
  )
  return { after, to: String(row?.[0]) }
}

/** The `from` and `where` clauses for the published rows `d` and their messages `m`. It takes {@link scanArguments}. */
export function matchingRows({ done, message }: AxisNames): string {
  // The metadata is not parsed, since JSON types reject some header values. The topic precedes the headers.
  return `from ${done} d cross join lateral (select * from ${message} m where m.seq = d.seq offset 0) m
    where d.seq > $1::bigint and d.seq <= $2::bigint
      and ($3::text[] is null or m.contract_name = any ($3::text[]))
      and ($4::bigint is null or extract(epoch from m.created_at) * 1000 >= $4::bigint)
      and ($5::bigint is null or extract(epoch from m.created_at) * 1000 < $5::bigint)
      and ($6::text[] is null or d.payload_deleted or exists (
        select from unnest($6::text[]) t(topic) where strpos(split_part(m.metadata, '"headers":{', 1), t.topic) > 0))`
}

/** The six arguments of {@link matchingRows}. */
export function scanArguments(
  { after, to }: Window,
  { streams, contracts, from, before }: ReplayFilter,
): unknown[] {
  const topics =
    streams?.map((stream) => `"topic":${JSON.stringify(streamTopic + stream)}`) ??
    (contracts === undefined ? [`"topic":"${streamTopic}`] : null)
  return [after, to, contracts ?? null, from?.getTime() ?? null, before?.getTime() ?? null, topics]
}

/** Counts the matching messages, window by window. */
export async function survey(run: Run, axis: AxisNames, filter: ReplayFilter): Promise<ReplaySurvey> {
  const [bounds] = await run(
    `select (select max(d.seq) from ${axis.done} d)::text, ${milliseconds('m.created_at')}
    from ${axis.message} m where m.seq = (select min(d.seq) from ${axis.done} d)`,
    [],
  )
  if (bounds === undefined) return {}
  const found: Mutable<ReplaySurvey> = { recordedSince: new Date(Number(bounds[1])) }
  const to = String(bounds[0])
  for (let after = '0'; after !== to;) {
    const window = await firstWindow(run, axis, { after, to })
    const rows = await run(
      `select d.payload_deleted::text, count(*)::text, ${milliseconds('min(m.created_at)')}, ${milliseconds('max(m.created_at)')}
      ${matchingRows(axis)} group by d.payload_deleted`,
      scanArguments(window, filter),
    )
    for (const [isDeleted, count, first, last] of rows) {
      const kind = isDeleted === 'true' ? 'deleted' : 'retained'
      const span = found[kind]
      found[kind] = {
        count: Number(count) + (span?.count ?? 0),
        firstAt: new Date(Math.min(Number(first), span?.firstAt.getTime() ?? Infinity)),
        lastAt: new Date(Math.max(Number(last), span?.lastAt.getTime() ?? -Infinity)),
      }
    }
    after = window.to
  }
  return found
}
