/* A handler that runs again repeats its sends and timer calls. So their records are kept for as long as it can run again. */
import { rowByRow } from './function-parts.ts'
import { fieldsOf } from './message-columns.ts'
import type { AxisNames } from '../../sql/names.ts'

const uuidPattern = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}'

/** The id of the message whose handler has sent a row, as text. The column `causation_id` keeps it after the payload. */
export function senderOf(row: string): string {
  const idIn = (field: string): string => `substring(${fieldsOf(row)} from '"${field}":"(${uuidPattern})"')`
  return `coalesce(case when strpos(${row}.metadata, '"senderId":') > 0 then ${idIn('senderId')} end,
    case when ${row}.causation_id is not null then substring(${row}.causation_id from '^${uuidPattern}$')
      when strpos(${row}.metadata, '"causationId":') > 0 then ${idIn('causationId')} end)`
}

/**
 * When the last of some messages of the inbox has ended: infinity if one is unfinished or a dead letter, and null if none
 * is stored. A message that has moved to another row ends with that row. `ids` is an array of UUIDs, which may be null.
 */
export function lastEndOf({ message, done }: AxisNames, ids: string): string {
  const endOf = (
    id: string,
  ): string => `lateral (select e.moved_to, coalesce(e.ended_at, 'infinity') as ended_at
    from ${message} s left join lateral (select x.moved_to, x.ended_at from ${done} x where x.seq = s.seq ${rowByRow}) e on true
    where s.id = ${id} ${rowByRow}) r`
  return `(with recursive chain as (select r.* from unnest(${ids}) u(id), ${endOf('u.id')}
      union select r.* from chain, ${endOf('chain.moved_to')})
    select max(chain.ended_at) from chain)`
}

/** Whether the id of a sender, which may be null, is missing from the inbox. */
export function isUnknownSender({ message }: AxisNames, id: string): string {
  return `(${id} is not null and not exists (select from ${message} s where s.id = ${id} ${rowByRow}))`
}

/** Whether a sender may be active in another partition. `ended` is the answer of `EndedElsewhere`, or null without partitions. */
export function mayBeElsewhere(inbox: AxisNames, id: string, ended: string): string {
  return `(${ended}::uuid[] is not null and ${isUnknownSender(inbox, id)} and ${id} not in (select unnest(${ended}::uuid[])))`
}
