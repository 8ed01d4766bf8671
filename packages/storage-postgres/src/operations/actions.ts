import type { ServiceChange, WorkStore } from '@litebus/core/adapter'
import { auditOfChange, selectedIn } from '@litebus/core/internal'
import { audit, readEffects } from '../admin/action-log.ts'
import { changedRows, changeMessages } from '../admin/change-messages.ts'
import { endSagaSql } from '../sagas/saga-store.ts'
import { isPending, isTrigger, standsForTimer } from '../schema/current/timer-tables.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

/** Runs work in a transaction. */
export type Write = <T>(work: (run: Run) => Promise<T>) => Promise<T>

/** Creates the changes of operators. */
export function createActions(
  read: Run,
  write: Write,
  names: Names,
): Pick<WorkStore, 'preview' | 'changeMessages' | 'changeService' | 'originalBody'> {
  return {
    async preview(change) {
      const { rows, values } =
        'filter' in change ? changedRows(names[change.axis], change) : serviceSql(names, change)
      return Number((await read(`select count(*)::text ${rows}`, values))[0]?.[0])
    },
    changeMessages: (change, note, { limit: most, after, total }) =>
      write(async (run) => {
        let limit = most
        if (total !== undefined && note.actionId !== undefined) {
          await run('select pg_advisory_xact_lock(hashtextextended($1::text, 0))::text', [note.actionId])
          limit = Math.min(most, total - selectedIn(await readEffects(run, names, note.actionId)))
        }
        if (limit <= 0) return { ids: [] }
        const result = await changeMessages(run, names[change.axis], change, { limit, after })
        if (result.ids.length > 0) await audit(run, names, { ...note, ...auditOfChange(change, result) })
        return result
      }),
    changeService: (change, note) =>
      write(async (run) => {
        const { statement, values } = serviceSql(names, change)
        if ('timer' in change)
          await run(`select ${names.fn('timer_merge_key')}($1::text, $2::text, $3::text)::text`, values)
        const rows = await run(statement, 'to' in change ? [...values, change.to.toISOString()] : values)
        if (rows.length > 0)
          await audit(run, names, {
            ...change,
            ...note,
            axis: 'inbox',
            messageIds: rows.flatMap(([id]) => id ?? []),
          })
        return rows.length > 0
      }),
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
  if (change.action === 'endSaga') return endSagaSql(names, change.instance, change.freeKey)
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
