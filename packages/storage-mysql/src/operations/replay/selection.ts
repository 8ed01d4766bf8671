/* Reads the messages of a replay, without locks and without bodies. SQL finds the candidates, and the rules of core decide. */
import type { ReplayFilter } from '@litebus/core/adapter'
import {
  closestReplayRows,
  isReplayedToGroups,
  replayRivalsOf,
  replayVerdictOf,
  type ReplayRow,
  type SurveyedMessages,
} from '@litebus/core/internal'
import { Paths } from '../../admin/access-paths.ts'
import { conditionOf, hasJson, isDead, isDone, isOrCopies } from '../../database/selection-sql.ts'
import { messageOf } from '../../database/queue-row.ts'
import { allOf, binary, inChunks, isAmong, literal, nameOf, unionOf } from '../../sql/literals.ts'
import type { Tables } from '../../sql/names.ts'
import { integer, integerOrNull, nameOrNull, text, textOrNull, type Read, type Row } from '../../sql/rows.ts'
import { tenantOfRow } from '../../sql/tenant-column.ts'

/** What a replay selects, and where. */
export interface Source {
  readonly t: Tables
  readonly read: Read
  readonly filter: ReplayFilter
  /** For a replay to a handler group: the contracts that it gets, each with the lineage of its subscription. */
  readonly lineages: ReadonlyMap<string, string | undefined>
}

/** The sequences above `after`, up to and including `to`. */
export interface Window {
  readonly after: number
  readonly to: number
}

/** A message that a replay has read. */
export interface Candidate extends ReplayRow {
  readonly place: 'queue' | 'dead' | 'done'
  readonly lane: string | null
  readonly size: number
}

/** A candidate that the replay counts, and what it does with it. */
export interface Judged extends Candidate {
  readonly verdict: SurveyedMessages['verdict']
}

/** No index serves a filter, so one statement examines at most this many sequences, and returns at most `mostRows`. */
const windowSize = 20_000
const mostRows = 2000

const columns = `seq, lane, size, created_at, ended_at, metadata, digest IS NULL AS has_payload,
  CASE WHEN ${isDone} THEN 'done' WHEN ${isDead} THEN 'dead' ELSE 'queue' END AS location`

function candidateOf(row: Row): Candidate {
  const message = messageOf(row)
  return {
    message,
    // A sender that has not committed may have inserted the message, and not yet its queue row.
    sequence: integerOrNull(row.seq) ?? Infinity,
    createdAt: message.createdAt.getTime(),
    endedAt: integer(row.ended_at) / 1000,
    payload: integer(row.has_payload) === 1 ? 'stored' : 'deleted',
    place: text(row.location) as Candidate['place'],
    lane: nameOrNull(row.lane),
    size: integer(row.size),
  }
}

/** Completes a source with the subscriptions of its handler group. */
export async function sourceOf(t: Tables, read: Read, filter: ReplayFilter): Promise<Source> {
  const rows =
    filter.group === undefined
      ? []
      : await read(
          `SELECT contract, lineage FROM ${t.subscription} WHERE grp = ${literal(filter.group)} AND added_at IS NOT NULL`,
        )
  const subscribed = rows.map(
    ({ contract, lineage }) => [text(contract), textOrNull(lineage) ?? undefined] as const,
  )
  return {
    t,
    read,
    filter,
    lineages: new Map(subscribed.filter(([contract]) => isReplayedToGroups(contract))),
  }
}

/**
 * The FROM and WHERE clauses for the rows that a replay can take, whatever the rest of its filter. In the outbox, these are
 * the published messages, including those that another replay has queued again for one receiver.
 */
export function rowsOfSource({ t, filter: { group }, lineages }: Source): string {
  const isSource =
    group === undefined
      ? `(${isDone} OR ${hasJson('metadata', '"replayTo":')})`
      : `grp <> ${literal(group)} AND ${isAmong('contract', [...lineages.keys()], literal)}`
  return `FROM ${t.queue} q FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${t.message} m USING (id) WHERE ${isSource}`
}

/** Judges the first part of a window, and returns the sequence at which that part ends. Gaps are skipped. */
export async function judgeNext(
  source: Source,
  { after, to }: Window,
): Promise<{ rows: Judged[]; until: number }> {
  const { t, read, filter } = source
  const { ids, orderingKeys, tenants, from, before, group } = filter
  const [first] = await read(`SELECT MIN(seq) AS seq FROM ${t.queue} WHERE seq > ${literal(after)}`)
  const last = Math.min(to, (integerOrNull(first?.seq) ?? to) + windowSize - 1)
  const mayMatch = allOf([
    conditionOf({
      orderingKeys,
      tenants,
      ...(from && { createdFrom: from }),
      ...(before && { createdBefore: before }),
    }),
    ids && isOrCopies(ids),
  ])
  const found =
    await read(`SELECT ${columns} ${rowsOfSource(source)} AND seq > ${literal(after)} AND seq <= ${literal(last)}
    AND ${mayMatch} ORDER BY seq LIMIT ${literal(mostRows)}`)
  // A header can have the name by which the SQL has found a message of another replay.
  const candidates = found
    .map(candidateOf)
    .filter(({ place, message }) => group !== undefined || place === 'done' || message.replayTo !== undefined)
  const rows = await judge(source, await representatives(source, candidates))
  return { rows, until: found.length === mostRows ? integer(found.at(-1)?.seq) : last }
}

/** Gives each row its verdict, by the messages that `source.read` sees. It leaves out the rows that a replay does not count. */
export async function judge(source: Source, rows: readonly Candidate[]): Promise<Judged[]> {
  const { filter } = source
  const ofKey = Map.groupBy(rows.toReversed(), ({ message }) => message.orderingKey)
  const judged = rows.flatMap((row) => {
    const verdict = replayVerdictOf(row, filter, ofKey.get(row.message.orderingKey))
    return verdict === undefined ? [] : { ...row, verdict }
  })
  let open = judged.filter(
    ({ verdict, message: { orderingKey, contractName } }) =>
      verdict === 'retained' && orderingKey !== undefined && replayRivalsOf(contractName, filter).length > 0,
  )
  // Almost any later message replaces a row, so a long history of its key is read only if the first few do not.
  for (let limit = 4; open.length > 0; limit *= 16) {
    const undecided: typeof open = []
    for (const some of inChunks(open)) {
      const later = await readLater(source, some, limit)
      const counting = new Set(await representatives(source, later.flat()))
      for (const [index, row] of some.entries()) {
        const rivals = later[index] ?? []
        row.verdict =
          replayVerdictOf(
            row,
            filter,
            rivals.filter((one) => counting.has(one)),
          ) ?? row.verdict
        if (row.verdict === 'retained' && rivals.length === limit) undecided.push(row)
      }
    }
    open = undecided
  }
  return judged
}

/** For each row, up to `limit` later messages that have its ordering key and tenant, and a contract that replaces it. */
async function readLater(
  { t, read, filter }: Source,
  rows: readonly Candidate[],
  limit: number,
): Promise<Candidate[][]> {
  const queries = rows.map(
    ({ sequence, message: { orderingKey = '', tenantId = '', contractName } }, index) => {
      const isRival = isAmong('contract', replayRivalsOf(contractName, filter), literal)
      return `SELECT ${literal(index)} AS position, ${columns}
      FROM ${t.message} m FORCE INDEX (ordering_key) LEFT JOIN ${t.queue} q FORCE INDEX (id) USING (id)
      WHERE ordering_key = ${binary(nameOf(orderingKey))}
        AND (seq IS NULL OR seq > ${literal(sequence)} AND ${tenantOfRow} = ${literal(tenantId)} AND ${isRival})
      ORDER BY created_at DESC LIMIT ${literal(limit)}`
    },
  )
  const found = Map.groupBy(await read(unionOf(queries)), ({ position }) => integer(position))
  return rows.map((_, index) => (found.get(index) ?? []).map(candidateOf))
}

/** In the inbox, a message has one row for each handler group. This keeps the rows that stand for their messages. */
async function representatives(
  { t, read, filter }: Source,
  rows: readonly Candidate[],
): Promise<readonly Candidate[]> {
  if (filter.group === undefined) return rows
  const sourceIds = rows.flatMap(({ message: { id, sourceId = id, replayId, hasSagaKey } }) =>
    replayId !== undefined || hasSagaKey === true ? sourceId : [],
  )
  const all = new Map(rows.map((row) => [row.message.id, row]))
  for (const some of inChunks([...new Set(sourceIds)])) {
    const queries = new Paths(t, read)
      .ofSources(some)
      .map(({ from, where }) => `SELECT ${columns} FROM ${from} WHERE ${where}`)
    for (const sibling of (await read(unionOf(queries))).map(candidateOf))
      all.set(sibling.message.id, sibling)
  }
  const closest = closestReplayRows([...all.values()].sort((a, b) => a.sequence - b.sequence))
  const ids = new Set(closest.map(({ message }) => message.id))
  return rows.filter(({ message }) => ids.has(message.id))
}
