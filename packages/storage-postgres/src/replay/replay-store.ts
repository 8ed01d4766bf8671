import type { Replay, ReplayFilter, ReplayStep, ReplayStore } from '@litebus/core/adapter'
import { filterOfStored, storedFilterOf } from '@litebus/core/internal'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import type { PartitionWatch } from '../partition/watch.ts'
import { micros } from '../schema/current/function-parts.ts'
import type { Names } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'
import { writersHaveEnded } from './open-writers.ts'
import { findBlocker } from './other-replays.ts'
import { queueNext } from './queue-next.ts'
import { survey } from './scan.ts'
import { isDelayed, sourceOf, type Window } from './selection.ts'
import { milliseconds } from '../sql/time-sql.ts'

const columns = `r.id::text, ${milliseconds('r.at')}, r.actor, r.reason, r.filter::text, r.queued::text,
  cardinality(r.pending)::text, r.blocked::text, r.deleted::text, (r.last_seq = r.end_seq)::text`

/** Creates the replays of a storage. `migrated` rejects while the schema is not up to date. */
export function createReplayStore(
  database: Database,
  names: Names,
  migrated: () => Promise<void>,
  watch: PartitionWatch,
): ReplayStore {
  const read: Run = (text, values) => database.read('read a replay', text, values)
  /** The filter of a replay that has messages left to examine, and their window. */
  const restOf = async (id: string): Promise<(Window & { readonly filter: ReplayFilter }) | undefined> => {
    const [[after, to, ...stored] = []] = await read(
      `select r.last_seq::text, r.end_seq::text, ${columns} from ${names.replay} r where r.id = $1::uuid and r.last_seq < r.end_seq`,
      [id],
    )
    return after == null || to == null ? undefined : { after, to, filter: replayOf(stored).filter }
  }
  /** A long transaction is awaited here, where no connection is held. The step then waits only for those that began since. */
  const mayQueue = async (id: string): Promise<boolean> => {
    const { group, newestOnly } = (await restOf(id))?.filter ?? {}
    return group === undefined || newestOnly === undefined || writersHaveEnded(read, names.inbox)
  }
  return {
    async survey(filter) {
      await migrated()
      return survey(withPlannerSettings(database, 'plan a replay', {}, watch), names, filter)
    },
    async begin({ id, actor, reason, filter }) {
      await migrated()
      // The last published messages may be in the queue, for another replay.
      await database.transaction('begin a replay', (run) =>
        run(
          `insert into ${names.replay} (id, actor, reason, filter, end_seq)
          select $1::uuid, $2::text, $3::text, $4::text::json, greatest(max(d.seq), 0,
            (select max(r.end_seq) from ${names.replay} r where coalesce(r.filter -> 'group', $4::text::json -> 'group') is null))
          from ${sourceOf(names, filter).table} d`,
          [id, actor, reason, JSON.stringify(storedFilterOf(filter))],
        ),
      )
    },
    async advance(id, bounds) {
      await migrated()
      const maxPending = bounds.maxPending > 0 && (await mayQueue(id)) ? bounds.maxPending : 0
      return database.transaction('replay messages', (run) =>
        advance(run, names, watch, id, { ...bounds, maxPending }),
      )
    },
    async blockerOf(id) {
      await migrated()
      const rest = await restOf(id)
      return rest === undefined || rest.filter.group !== undefined
        ? undefined
        : findBlocker(read, names, rest.filter, rest)
    },
    async list({ limit, after }) {
      await migrated()
      const rows = await database.read(
        'read the replays',
        `select ${micros('r.at')}::text, ${columns} from ${names.replay} r
        where $1::bigint is null or (${micros('r.at')}, r.id::text) < ($1::bigint, $2::text)
        order by r.at desc, r.id::text desc limit $3::integer`,
        [after?.[0] ?? null, after?.[1] ?? '', limit],
      )
      return rows.map(([at, ...row]) => ({ item: replayOf(row), position: [String(at), String(row[0])] }))
    },
  }
}

async function advance(
  run: Run,
  names: Names,
  watch: PartitionWatch,
  ...[id, { limit, maxPending }]: Parameters<ReplayStore['advance']>
): Promise<ReplayStep | undefined> {
  // Every row is read by its key, whatever the statistics say.
  await watch.along(run)(
    `select set_config(name, 'off', true) from unnest('{jit,enable_seqscan,enable_bitmapscan,enable_hashjoin,enable_mergejoin}'::text[]) name`,
    [],
  )
  // The lock makes processes that run the same replay take turns.
  const [[after, to, ...stored] = []] = await run(
    `select r.last_seq::text, r.end_seq::text, ${columns} from ${names.replay} r where r.id = $1::uuid for update`,
    [id],
  )
  if (after == null || to == null) return undefined
  const replay = replayOf(stored)
  const { queue, dead } = sourceOf(names, replay.filter).axis
  const isQueued = `seq = any ((select r.pending from ${names.replay} r where r.id = $1::uuid)::bigint[])`
  // A delay can last for months, and holds up its key.
  const isAwaited =
    replay.filter.group === undefined
      ? 'true'
      : `(${isDelayed('q')} or (select ${isDelayed('h')} from ${queue} h where h.lane = q.lane order by h.seq limit 1)) is not true`
  const [[unpublished, waiting, blocked] = []] = await run(
    `select array_agg(u.seq) filter (where not u.is_blocked)::text,
      count(*) filter (where not u.is_blocked)::text, count(*) filter (where u.is_blocked)::text from (
      select q.seq, exists (select from ${dead} x where x.lane = q.lane and x.blocks) as is_blocked
      from ${queue} q where q.${isQueued} and ${isAwaited}
      union all select x.seq, true from ${dead} x where x.${isQueued}) u`,
    [id],
  )
  const left = Number(waiting)
  const goesOn = left < maxPending && after !== to
  const step = goesOn ? await queueNext(run, names, { replay, rest: { after, to }, limit }) : undefined
  if (step === undefined && left === replay.pending) return { replay, queued: 0, isIdle: true }
  const { sequences = [], deleted = 0, position = after } = step ?? {}
  const [updated = []] = await run(
    `update ${names.replay} r set last_seq = $2::bigint, pending = $3::bigint[] || $4::bigint[],
      queued = r.queued + cardinality($4::bigint[]), blocked = r.blocked + $5::bigint, deleted = r.deleted + $6::bigint
    where r.id = $1::uuid returning ${columns}`,
    [id, position, unpublished, sequences, blocked, deleted],
  )
  const next = replayOf(updated)
  return { replay: next, queued: next.queued - replay.queued, isIdle: false }
}

function replayOf([id, at, actor, reason, filter, queued, pending, blocked, deleted, isAtEnd]: Row): Replay {
  return {
    id: String(id),
    at: new Date(Number(at)),
    actor: String(actor),
    reason: String(reason),
    filter: filterOfStored(JSON.parse(String(filter))),
    queued: Number(queued),
    pending: Number(pending),
    blocked: Number(blocked),
    deleted: Number(deleted),
    isFinished: isAtEnd === 'true' && pending === '0',
  }
}
