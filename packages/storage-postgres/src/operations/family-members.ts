import type { FamilyMember, StepOutline } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import { anyUuid, joinsOf } from '../admin/selection-sql.ts'
import { isHeld } from '../sql/message-state.ts'
import { onCancelOf } from '../schema/current/lifetime-parts.ts'
import { isListedStep, stepFields, stepValue, unreceivedSignals } from '../schema/current/step-rows.ts'
import { literal, type Names } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'

const state = `case when ${isHeld} then 'leased' when q.due_at > now() then 'delayed' when q.seq is not null then 'due'
  when x.code = ${literal(cancelledByOperator.code)} then 'setAside' when x.seq is not null then 'failed'
  when d.is_cancelled then 'cancelled' else 'succeeded' end`

/** See `FamilyStore.read`. */
export async function readMembers(run: Run, names: Names, ids: readonly string[]): Promise<FamilyMember[]> {
  const { inbox, step } = names
  const rows = await run(
    `select case when m.has_steps then m.id::text end, json_strip_nulls(json_build_object('id', m.id, 'sourceId', m.source_id,
      'contractName', m.contract_name, 'tenantId', nullif(m.tenant, ''), 'orderingKey', m.ordering_key, 'correlationId', m.correlation_id,
      'state', ${state}, 'movedTo', d.moved_to, 'isErased', (m.body_digest = '') is true,
      'isWorkflow', (m.step_writer = 'workflow') is true, 'onCancel', ${onCancelOf(inbox)},
      'unreadSignals', case when q.seq is not null then (select array_agg(distinct g.signals[1]) ${unreceivedSignals(names, 'm.id')}) end,
      'runningStep', case when ${isHeld} and m.step_activity = 'running' then m.step_name end,
      'hasCancellation', (select s.lifetime -> 'cancelledAt' from ${step} s where s.id = m.id and s.name = '') is not null))::text
    from ${joinsOf(inbox)} where m.id = ${anyUuid('$1::uuid[]')} order by m.seq`,
    [ids],
  )
  const withSteps = rows.flatMap(([id]) => id ?? [])
  const found =
    withSteps.length === 0
      ? []
      : await run(
          `select id::text, json_strip_nulls(json_build_object(${stepFields}, 'hasValue', ${stepValue} is not null))::text
          from ${step} where id = any ($1::uuid[]) and ${isListedStep} order by position`,
          [withSteps],
        )
  const steps = Map.groupBy(found, ([id]) => id)
  return rows.map(([id, json]) => ({
    ...(JSON.parse(String(json)) as FamilyMember),
    steps: (steps.get(id) ?? []).map(([, one]) => JSON.parse(String(one)) as StepOutline),
  }))
}
