/* The replays of a service. Each is one row of the table `replay`, which its steps lock in turn. */
import type { Axis, Replay, ReplayFilter, ReplayStep, ReplayStore, ReplaySurvey } from '@litebus/core/adapter'
import { addToSurvey, filterOfStored, isUuid, storedFilterOf } from '@litebus/core/internal'
import { operatorsReader } from '../../admin/seen-messages.ts'
import { isDead, isDone } from '../../database/selection-sql.ts'
import type { Context } from '../../database/context.ts'
import type { Unit } from '../../database/unit.ts'
import { Line, State } from '../../schema/tables.ts'
import { allOf, binary, inChunks, isAmong, jsonLiteral, literal, now } from '../../sql/literals.ts'
import { dateOf, integer, parsed, text, uuid, type Row } from '../../sql/rows.ts'
import { operate } from '../change-messages.ts'
import { isDelayed, Overtaken, queueNext } from './queue-next.ts'
import { judgeNext, rowsOfSource, sourceOf, type Judged, type Source, type Window } from './selection.ts'

type Axes = Readonly<Record<Axis, Context>>

/** What the column `doc` stores about a replay. The members of `Window` give the range of rows that are still to be examined. */
interface Progress
  extends Window, Pick<Replay, 'actor' | 'reason' | 'filter' | 'queued' | 'blocked' | 'deleted'> {
  /** The sequences of the rows that it has queued, and still waits for. */
  readonly pending: readonly number[]
}

function progressOf({ doc }: Row): Progress {
  const progress = parsed(doc) as Progress
  return { ...progress, filter: filterOfStored(progress.filter) }
}

function documentOf(progress: Progress): string {
  return jsonLiteral({ ...progress, filter: storedFilterOf(progress.filter) })
}

function replayOf(row: Row, { after, to, pending, ...rest }: Progress = progressOf(row)): Replay {
  const isFinished = after === to && pending.length === 0
  return { ...rest, id: uuid(row.id), at: dateOf(integer(row.at)), pending: pending.length, isFinished }
}

export function createReplayStore({ inbox, outbox }: Axes): ReplayStore {
  const { replay: table } = inbox.t
  const read = operatorsReader(inbox)
  const contextOf = ({ group }: ReplayFilter): Context => (group === undefined ? outbox : inbox)
  const sourceFor = (filter: ReplayFilter): Promise<Source> => sourceOf(contextOf(filter).t, read, filter)
  async function find(id: string): Promise<Progress | undefined> {
    const [row] = isUuid(id) ? await read(`SELECT doc FROM ${table} WHERE id = ${binary(id)}`) : []
    return row && progressOf(row)
  }
  return {
    survey: async (filter) => survey(await sourceFor(filter)),
    async begin({ id, actor, reason, filter }) {
      const to = await lastOf(await sourceFor(filter))
      const counts = { queued: 0, blocked: 0, deleted: 0 }
      const progress: Progress = { actor, reason, filter, ...counts, after: 0, to, pending: [] }
      await inbox.maintenance.write(
        'begin a replay',
        `INSERT INTO ${table} VALUES (${binary(id)}, ${now}, ${documentOf(progress)})`,
      )
    },
    async advance(id, given) {
      const { filter } = (await find(id)) ?? {}
      if (filter === undefined) return undefined
      for (let bounds = given; ;)
        try {
          const current = bounds
          return await operate(contextOf(filter), (unit) => advance(unit, id, current))
        } catch (error) {
          if (!(error instanceof Overtaken)) throw error
          bounds = { ...given, limit: error.limit }
        }
    },
    async blockerOf(id) {
      const progress = await find(id)
      if (progress === undefined || progress.filter.group !== undefined) return undefined
      return findBlocker(await sourceFor(progress.filter), progress)
    },
    async list({ limit, after }) {
      const rest = after && `(at, id) < (${literal(Number(after[0]))}, ${binary(after[1])})`
      const rows = await read(
        `SELECT * FROM ${table} WHERE ${allOf([rest])} ORDER BY at DESC, id DESC LIMIT ${literal(limit)}`,
      )
      return rows.map((row) => ({ item: replayOf(row), position: [text(row.at), uuid(row.id)] }))
    },
  }
}

/** The last sequence of a source, or 0 if it has no rows. */
async function lastOf(source: Source): Promise<number> {
  return integer((await source.read(`SELECT seq ${rowsOfSource(source)} ORDER BY seq DESC LIMIT 1`))[0]?.seq)
}

async function* judgeAll(source: Source, window: Window): AsyncGenerator<Judged> {
  for (let { after } = window; after < window.to;) {
    const { rows, until } = await judgeNext(source, { after, to: window.to })
    yield* rows
    after = until
  }
}

async function survey(source: Source): Promise<ReplaySurvey> {
  const [first] = await source.read(`SELECT seq, created_at ${rowsOfSource(source)} ORDER BY seq LIMIT 1`)
  if (first === undefined) return {}
  let found: ReplaySurvey = { recordedSince: dateOf(integer(first.created_at)) }
  for await (const { verdict, message } of judgeAll(source, {
    after: integer(first.seq) - 1,
    to: await lastOf(source),
  })) {
    const { contractName, topic, orderingKey, createdAt } = message
    const span = { count: 1, firstAt: createdAt, lastAt: createdAt }
    found = addToSurvey(found, { ...span, verdict, contractName, topic, hasKey: orderingKey !== undefined })
  }
  return found
}

/** See `ReplayStore.blockerOf`. Only an unfinished row or a dead letter can hold a replay up, so it reads only their range. */
async function findBlocker(source: Source, { after, to }: Window): Promise<string | undefined> {
  const { t, read } = source
  const [range] =
    await read(`SELECT MIN(seq) AS first_seq, MAX(seq) AS last_seq FROM ${t.queue} FORCE INDEX (line)
    WHERE line <= ${literal(Line.dead)} AND NOT ${isDone} AND seq > ${literal(after)} AND seq <= ${literal(to)}`)
  const window = { after: Math.max(0, integer(range?.first_seq) - 1), to: integer(range?.last_seq) }
  for await (const { verdict, place, lane, message } of judgeAll(source, window)) {
    if (verdict !== 'retained' || place === 'done') continue
    if (place === 'dead') return message.id
    const [letter] = await read(`SELECT id FROM ${t.queue} FORCE INDEX (lane)
      WHERE lane = ${binary(lane)} AND turn = ${literal(State.dead)} ORDER BY seq LIMIT 1`)
    return letter && uuid(letter.id)
  }
  return undefined
}

async function advance(
  unit: Unit,
  replayId: string,
  { limit, maxPending }: Parameters<ReplayStore['advance']>[1],
): Promise<ReplayStep | undefined> {
  const { t, read, own } = unit
  const isOwn = `id = ${binary(replayId)}`
  const [row] = await read(`SELECT * FROM ${t.replay} FORCE INDEX (PRIMARY) WHERE ${isOwn} FOR UPDATE NOWAIT`)
  if (row === undefined) return undefined
  const before = progressOf(row)
  const { awaited, blocked } = await examinePending(unit, before)
  const goesOn = limit > 0 && awaited.length < maxPending && before.after < before.to
  const { seqs, deleted, position } = goesOn
    ? await queueNext({ ...(await sourceOf(t, read, before.filter)), unit, replayId }, before, limit)
    : { seqs: [], deleted: 0, position: before.after }
  const progress: Progress = {
    ...before,
    after: position,
    pending: [...awaited, ...seqs],
    queued: before.queued + seqs.length,
    blocked: before.blocked + blocked,
    deleted: before.deleted + deleted,
  }
  const isIdle = position === before.after && awaited.length === before.pending.length
  if (!isIdle)
    own.defer(`UPDATE ${t.replay} FORCE INDEX (PRIMARY) SET doc = ${documentOf(progress)} WHERE ${isOwn}`)
  return { replay: replayOf(row, progress), queued: seqs.length, isIdle }
}

/** Finds the pending rows for which a replay still waits, and counts those that are dead letters or are behind one. */
async function examinePending(
  { t, read }: Unit,
  { pending, filter }: Progress,
): Promise<{ awaited: number[]; blocked: number }> {
  const ofLane = (state: number): string =>
    `FROM ${t.queue} o FORCE INDEX (lane) WHERE o.lane = q.lane AND o.turn = ${literal(state)}`
  const firstWaiting = `(SELECT o.seq ${ofLane(State.waiting)} ORDER BY o.lane, o.turn, o.seq LIMIT 1)`
  // The delay of a copy can last for months, and holds up its key.
  const isPostponed =
    filter.group === undefined
      ? 'FALSE'
      : `${isDelayed('q')} OR NOT EXISTS (SELECT 1 ${ofLane(State.leased)})
        AND EXISTS (SELECT 1 FROM ${t.queue} h WHERE h.seq = ${firstWaiting} AND ${isDelayed('h')})`
  const rows: Row[] = []
  for (const some of inChunks(pending))
    rows.push(
      ...(await read(`SELECT seq, ${isDead} OR EXISTS (SELECT 1 ${ofLane(State.dead)}) AS is_blocked, ${isPostponed} AS is_postponed
        FROM ${t.queue} q FORCE INDEX (PRIMARY) WHERE ${isAmong('seq', some, literal)} AND NOT ${isDone}`)),
    )
  const free = rows.filter((row) => integer(row.is_blocked) === 0)
  return {
    awaited: free.filter((row) => integer(row.is_postponed) === 0).map(({ seq }) => integer(seq)),
    blocked: rows.length - free.length,
  }
}
