import type { Replay } from '@litebus/core/adapter'
import type { Run } from '../database/database.ts'
import { notifyGroup } from '../schema/current/append-wake.ts'
import type { Names } from '../sql/names.ts'
import { copyToGroup } from './copy-to-group.ts'
import { beforeOtherReplays } from './other-replays.ts'
import { republish } from './republish.ts'
import { firstWindow } from './scan.ts'
import { Selection, sourceOf, type Window } from './selection.ts'

/** What a step has queued, how many deleted payloads it has passed, and the last sequence that it has examined. */
interface Queued {
  readonly sequences: readonly string[]
  readonly deleted: number
  readonly position: string
}

/** Queues the first matching messages of the rest of a replay, in the transaction of `run`. Undefined if it has to wait. */
export async function queueNext(
  run: Run,
  names: Names,
  { replay, rest, limit }: { readonly replay: Replay; readonly rest: Window; readonly limit: number },
): Promise<Queued | undefined> {
  const { filter } = replay
  const { axis, table } = sourceOf(names, filter)
  const isLocal = filter.group !== undefined
  // The steps of different replays take turns.
  await run('select pg_advisory_xact_lock(hashtextextended($1::text, 0))::text', [names.replay])
  const whole = await firstWindow(run, table, rest)
  const window = isLocal ? whole : await beforeOtherReplays(run, names, filter, whole)
  if (window.to === window.after) return undefined

  // Retention takes the same row locks: a row either keeps its payload, or is counted below. A copy takes them after its wait.
  const next = new Selection(names, filter)
  const rows = await run(
    `select d.seq::text ${next.rows(window)} and ${next.isSelected()} and ${isLocal ? 'd.body is not null' : 'not d.payload_deleted'}
      and not ${next.isSuperseded()} order by d.seq limit ${next.bind(limit, 'integer')} ${isLocal ? '' : 'for update of d'}`,
    next.values,
  )
  const chosen = rows.map(([seq]) => String(seq))
  const position = chosen[limit - 1] ?? window.to
  const sequences =
    chosen.length === 0 ? [] : await (isLocal ? copyToGroup : republish)(run, names, replay, chosen)
  if (sequences === undefined) return undefined
  const passed = new Selection(names, filter)
  const [deleted] = await run(
    `select count(*)::text ${passed.rows({ ...window, to: position })} and ${passed.isSelected()} and m.body is null`,
    passed.values,
  )
  if (sequences.length > 0)
    await run(
      `select ${notifyGroup(names, axis)}::text from ${names.sleeper} t where t.axis = $1::text and t.expires_at > now()`,
      [axis.axis],
    )
  return { sequences, deleted: Number(deleted?.[0]), position }
}
