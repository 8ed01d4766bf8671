import type { RedriveAudit, RedriveRecord, RedriveStep } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { withPlannerSettings } from '../database/planner-settings.ts'
import type { Names } from '../sql/names.ts'
import { textArray, type Row } from '../sql/statement.ts'

const pageSize = 1000
/** Rows per statement; more would hold locks and a snapshot for too long. */
const portion = 5000
const byIndex = { enable_seqscan: 'off', enable_sort: 'off' }
const columns = [
  'redrive_id',
  'place',
  'letter_id',
  'message_id',
  'group_id',
  'step',
  'outcome',
  'target',
  'approver',
  'reason',
] as const

/**
 * Builds the audit of redrives in the schema of a storage. The table statistics rarely know the current redrive, so the
 * planner expects few rows for it and its place. Left to itself, it would read all of them per page or batch.
 */
export function createRedriveAudit(
  database: Database,
  { redrive }: Names,
  migrated: () => Promise<void>,
): RedriveAudit {
  const doing = 'record a redrive'
  const readPage = withPlannerSettings(database, 'read redrives', byIndex)
  const update = withPlannerSettings(database, doing, byIndex)
  /** Finds the records of each message by one index lookup, which `offset 0` keeps from becoming a join. */
  const ofMessages = (place: string, messageIds: string): string =>
    `id = any (array(select found.id from unnest(${messageIds}::text[]) asked (id), lateral (
      select id from ${redrive} where place = ${place}::text and message_id = asked.id offset 0) found))`
  return {
    async append(records) {
      await migrated()
      const valuesOf = (read: (record: RedriveRecord) => string | undefined): string =>
        textArray(records.map((record) => read(record) ?? null))
      await database.run(
        doing,
        `insert into ${redrive} (at, ${columns.join(', ')}, is_relative)
        select * from unnest($1::timestamptz[], ${columns.map((_, index) => `$${String(index + 2)}::text[]`).join(', ')}, $${String(columns.length + 2)}::text::boolean[])`,
        [
          valuesOf(({ at }) => at.toISOString()),
          valuesOf(({ redriveId }) => redriveId),
          valuesOf(({ place }) => place),
          valuesOf(({ letterId }) => letterId),
          valuesOf(({ messageId }) => messageId),
          valuesOf(({ groupId }) => groupId),
          valuesOf(({ step }) => step),
          valuesOf(({ outcome }) => outcome),
          valuesOf(({ target }) => target),
          valuesOf(({ approver }) => approver),
          valuesOf(({ reason }) => reason),
          valuesOf(({ isRelative }) => isRelative && 'true'),
        ],
      )
    },
    async setOutcome({ redriveId, place, messageIds }, outcome) {
      await migrated()
      // `is true` keeps the planner off the index by redrive.
      await update(
        `update ${redrive} set outcome = $4::text where ${ofMessages('$2', '$3')}
          and (redrive_id = $1::text and step = 'settled' and outcome is null) is true`,
        [redriveId, place, textArray(messageIds), outcome],
      )
    },
    async *read({ redriveId, place, messageIds }) {
      await migrated()
      const values: unknown[] = []
      const conditions = ['true']
      const bind = (value: string): string => `$${String(values.push(value))}`
      if (redriveId !== undefined) conditions.push(`redrive_id = ${bind(redriveId)}::text`)
      if (place !== undefined && messageIds !== undefined)
        conditions.push(ofMessages(bind(place), bind(textArray(messageIds))))
      else if (place !== undefined) conditions.push(`place = ${bind(place)}::text`)
      else if (messageIds !== undefined)
        conditions.push(`message_id = any (${bind(textArray(messageIds))}::text[])`)
      let after = '0'
      for (;;) {
        const rows = await readPage(
          `select r.id::text, (date_part('epoch', at) * 1000)::bigint::text, ${columns.join(', ')}, is_relative::text from ${redrive} r
          where ${conditions.join(' and ')} and r.id > $${String(values.length + 1)}::bigint
          order by r.id limit ${String(pageSize)}`,
          [...values, after],
        )
        for (const row of rows) yield recordOf(row)
        after = rows.at(-1)?.[0] ?? after
        if (rows.length < pageSize) return
      }
    },
    async countRedrives(place, groupIds) {
      await migrated()
      const rows = await database.read(
        'count redrives',
        `select group_id, count(distinct redrive_id)::text from ${redrive}
        where place = $1::text and group_id = any ($2::text[]) and step = 'settled' and target is not null
        group by group_id`,
        [place, textArray(groupIds)],
      )
      return new Map(rows.map(([groupId, count]) => [String(groupId), Number(count)]))
    },
    async forget(before) {
      await migrated()
      let forgotten = 0
      for (;;) {
        // Ids follow write order, so the oldest rows come first, apart from clock skew between writers.
        const rows = await database.run(
          'delete old redrive records',
          `delete from ${redrive} where id in (
            select o.id from (select id, at from ${redrive} order by id limit ${String(portion)}) o
            where o.at < $1::timestamptz)
          returning null`,
          [before.toISOString()],
        )
        forgotten += rows.length
        if (rows.length < portion) return forgotten
      }
    },
  }
}

function recordOf([, at, ...texts]: Row): RedriveRecord {
  const [
    redriveId,
    place,
    letterId,
    messageId,
    groupId,
    step,
    outcome,
    target,
    approver,
    reason,
    isRelative,
  ] = texts
  return {
    at: new Date(Number(at)),
    redriveId: String(redriveId),
    place: String(place),
    letterId: String(letterId),
    messageId: String(messageId),
    groupId: String(groupId),
    step: String(step) as RedriveStep,
    approver: String(approver),
    reason: String(reason),
    ...(outcome == null ? {} : { outcome }),
    ...(target == null ? {} : { target }),
    ...(isRelative === 'true' && { isRelative: true }),
  }
}
