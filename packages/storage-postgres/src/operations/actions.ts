import {
  isUuid,
  type ActionRecord,
  type Axis,
  type ServiceChange,
  type WorkStore,
} from '@litebus/core/adapter'
import { controlRetentionMs } from '@litebus/core/internal'
import type { Run } from '../database/database.ts'
import { olderThan } from '../database/older-than.ts'
import { createErasure } from '../erasure/erasure.ts'
import { endSagaSql } from '../sagas/saga-store.ts'
import { fromMicros, micros } from '../schema/current/function-parts.ts'
import type { Names } from '../schema/names.ts'
import { isPending, isTrigger, standsForTimer } from '../schema/current/timer-tables.ts'
import { changedRows, changeMessages } from './change-messages.ts'

/** Runs work in a transaction. */
export type Write = <T>(work: (run: Run) => Promise<T>) => Promise<T>

/** Creates the changes of operators, and their audit. */
export function createActions(
  read: Run,
  write: Write,
  names: Names,
): Pick<
  WorkStore,
  'preview' | 'changeMessages' | 'changeService' | 'actions' | 'originalBody' | 'countErasable' | 'erase'
> {
  const audit = (
    run: Run,
    { action, axis, actor, reason, subject, messageIds }: Omit<ActionRecord, 'at'>,
  ): ReturnType<Run> =>
    run(
      `with expired as (delete from ${names.action} where (at, id) in (
        select a.at, a.id from ${names.action} a where ${olderThan('a.at', '$7')} limit 100 for update skip locked))
      insert into ${names.action} (action, axis, actor, reason, subject, message_ids)
      values ($1::text, $2::text, $3::text, $4::text, $5::text, $6::uuid[])`,
      [action, axis, actor, reason, subject, messageIds, controlRetentionMs],
    )
  return {
    ...createErasure({ names, read, write, audit }),
    async preview(change) {
      const { rows, values } =
        'filter' in change ? changedRows(names[change.axis], change) : serviceSql(names, change)
      return Number((await read(`select count(*)::text ${rows}`, values))[0]?.[0])
    },
    changeMessages: (change, note, range) =>
      write(async (run) => {
        const result = await changeMessages(run, names[change.axis], change, range)
        if (result.ids.length > 0) await audit(run, { ...change, ...note, messageIds: result.ids })
        return result
      }),
    changeService: (change, note) =>
      write(async (run) => {
        const { statement, values } = serviceSql(names, change)
        if ('timer' in change)
          await run(`select ${names.fn('timer_merge_key')}($1::text, $2::text, $3::text)::text`, values)
        const rows = await run(statement, 'to' in change ? [...values, change.to.toISOString()] : values)
        if (rows.length > 0)
          await audit(run, {
            ...change,
            ...note,
            axis: 'inbox',
            messageIds: rows.flatMap(([id]) => id ?? []),
          })
        return rows.length > 0
      }),
    async actions(messageId, { limit, after }) {
      const rows = await read(
        `select ${micros('a.at')}::text, a.id::text, a.action, a.axis, a.actor, a.reason, a.subject, to_json(a.message_ids)::text
        from ${names.action} a where ($1::uuid is null or a.message_ids @> array[$1::uuid])
          and ($2::bigint is null or (a.at, a.id) < (${fromMicros('$2::bigint')}, $3::uuid))
        order by a.at desc, a.id desc limit $4::integer`,
        [messageId ?? null, after?.[0] ?? null, after?.find(isUuid) ?? null, limit],
      )
      return rows.map(([at, id, action, axis, actor, reason, subject, ids]) => ({
        item: {
          action: action as ActionRecord['action'],
          at: new Date(Number(at) / 1000),
          axis: axis as Axis,
          actor: String(actor),
          reason: String(reason),
          subject: String(subject),
          messageIds: JSON.parse(String(ids)) as string[],
        },
        position: [String(at), String(id)],
      }))
    },
    async originalBody(axis, id) {
      const [[body] = []] = await read(
        `select encode(m.original_body, 'base64') from ${names[axis].message} m where m.id = $1::uuid and m.body is not null`,
        [id],
      )
      return body == null ? undefined : Buffer.from(body, 'base64')
    },
  }
}

/** The row of a change, and a statement that makes the change and returns the id of its message, if any. */
function serviceSql(
  names: Names,
  change: ServiceChange,
): { readonly rows: string; readonly statement: string; readonly values: readonly unknown[] } {
  const { timer, schedule, subscription } = names
  if (change.action === 'endSaga') return endSagaSql(names, change.instance)
  if (change.action === 'unsubscribe') {
    const rows = `from ${subscription} where contract_name = $1::text and group_name = $2::text`
    return { rows, statement: `delete ${rows} returning null`, values: [change.contract, change.group] }
  }
  if (change.action === 'runSchedule') {
    const where = 'where name = $1::text and expression = $2::text'
    return {
      rows: `from ${schedule} ${where}`,
      statement: `update ${schedule} set requested_at = clock_timestamp() ${where} returning null`,
      values: [change.name, change.expression],
    }
  }
  const { key, contractName, tenantId = '' } = change.timer
  const where = `where (key = $1::text or (trigger_key = $1::text and ${isTrigger}))
    and contract_name = $2::text and tenant = $3::text and ${isPending}`
  const verb =
    change.action === 'moveTimer'
      ? `update ${timer} set due_at = $4::timestamptz, set_at = clock_timestamp()`
      : `delete from ${timer}`
  return {
    rows: `from ${timer} t ${where} and ${standsForTimer(names)}`,
    statement: `${verb} ${where} returning message_id::text`,
    values: [key, contractName, tenantId],
  }
}
