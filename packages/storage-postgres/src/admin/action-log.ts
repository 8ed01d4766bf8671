/* The audit of actions. Each batch writes a row in its own transaction, and the rows of one action share their id. */
import type { ActionRecord, Axis, Effects, WorkAudit } from '@litebus/core/adapter'
import { isUuid, controlRetentionMs, effectsOfBatches } from '@litebus/core/internal'
import { fromMicros, micros } from '../schema/current/function-parts.ts'
import type { Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import { olderThan } from '../sql/time-sql.ts'

interface Entry extends Omit<ActionRecord, 'at'> {
  /** Identifies the selection of an erasure. */
  readonly erasure?: string
  readonly trail?: readonly string[]
}

/** Writes a row, and deletes some expired ones. */
export async function audit(run: Run, names: Names, entry: Entry): Promise<void> {
  const {
    action,
    axis,
    actor,
    reason,
    subject,
    messageIds,
    actionId = null,
    erasure = null,
    trail = null,
    rerunId = null,
    signal = null,
    effects,
  } = entry
  await run(
    `with expired as (delete from ${names.action} where (at, id) in (
      select a.at, a.id from ${names.action} a where ${olderThan('a.at', '$7')} limit 100 for update skip locked))
    insert into ${names.action} (action, axis, actor, reason, subject, message_ids, id, erasure, trail, rerun_id, signal, effects)
    values ($1::text, $2::text, $3::text, $4::text, $5::text, $6::uuid[], coalesce($8::uuid, gen_random_uuid()), $9::text, $10::uuid[], $11::uuid, $12::text, $13::text::jsonb)`,
    [
      action,
      axis,
      actor,
      reason,
      subject,
      messageIds,
      controlRetentionMs,
      actionId,
      erasure,
      trail,
      rerunId,
      signal,
      effects === undefined ? null : JSON.stringify(effects),
    ],
  )
}

/** The batches `b` of an action as JSON for `effectsOfBatches`. */
const batchesJson = `json_strip_nulls(json_agg(json_build_object('action', b.action, 'rerunId', b.rerun_id, 'signal', b.signal,
  'effects', b.effects, 'count', case when b.effects is null then cardinality(b.message_ids) else 0 end)))::text`

function effectsIn(json: string | null | undefined): Effects | undefined {
  return effectsOfBatches(JSON.parse(json ?? '[]') as Parameters<typeof effectsOfBatches>[0])
}

/** See `WorkStore.effectsOf`. */
export async function readEffects(run: Run, names: Names, actionId: string): Promise<Effects | undefined> {
  const [[json] = []] = await run(`select ${batchesJson} from ${names.action} b where b.id = $1::uuid`, [
    actionId,
  ])
  return effectsIn(json)
}

/** Creates the lists of batches and of whole actions. */
export function createActionLists(read: Run, names: Names): WorkAudit {
  const batches = `from ${names.action} b where b.id = a.id`
  const list =
    (idsAndCount: string, condition: string): WorkAudit['actions'] =>
    async (messageId, { limit, after }) => {
      const rows = await read(
        `select ${micros('a.at')}::text, a.id::text, a.action, a.axis, a.actor, a.reason, a.subject, a.rerun_id::text, a.signal, ${idsAndCount}
        from ${names.action} a where ${condition} and ($1::uuid is null or a.message_ids @> array[$1::uuid])
          and ($2::bigint is null or (a.at, a.id) < (${fromMicros('$2::bigint')}, $3::uuid))
        order by a.at desc, a.id desc limit $4::integer`,
        [messageId ?? null, after?.[0] ?? null, after?.find(isUuid) ?? null, limit],
      )
      return rows.map(
        ([at, id, action, axis, actor, reason, subject, rerunId, signal, ids, count, effects]) => ({
          item: {
            action: action as ActionRecord['action'],
            at: new Date(Number(at) / 1000),
            axis: axis as Axis,
            actor: String(actor),
            reason: String(reason),
            subject: String(subject),
            messageIds: JSON.parse(String(ids)) as string[],
            ...(rerunId != null && { rerunId }),
            ...(signal != null && { signal }),
            ...(count != null && { count: Number(count) }),
            ...(effects != null && {
              effects: count == null ? (JSON.parse(effects) as Effects) : (effectsIn(effects) ?? {}),
            }),
          },
          position: [String(at), String(id)],
        }),
      )
    }
  const whole = list(
    `to_json(array(select unnest(b.message_ids) ${batches} order by b.at limit 1000))::text,
      (select sum(cardinality(b.message_ids)) ${batches})::text, (select ${batchesJson} ${batches})`,
    `not exists (select ${batches} and b.at < a.at)`,
  )
  return {
    actions: list('to_json(a.message_ids)::text, null, a.effects::text', 'true'),
    wholeActions: (range) => whole(undefined, range),
    effectsOf: (actionId) => readEffects(read, names, actionId),
    changedBy: async (actionId) =>
      (
        await read(`select unnest(b.message_ids)::text from ${names.action} b where b.id = $1::uuid`, [
          actionId,
        ])
      ).map(String),
  }
}
