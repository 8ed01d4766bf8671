import type {
  CurrentStep,
  WorkCount,
  WorkFilter,
  WorkItem,
  WorkStore,
  Timing,
  StepLoad,
  ListRange,
} from '@litebus/core/adapter'
import {
  isLookup,
  isStorableText,
  keyParked,
  defaultGroup,
  selectionOfWork,
  exactlyCounted,
  cancelledByOperator,
} from '@litebus/core/internal'
import {
  currentStepOf,
  isBacklog,
  joinsOf,
  selectionSql,
  waitMsOf,
  type SelectionSql,
} from '../admin/selection-sql.ts'
import { isHeld, queuedState } from '../sql/message-state.ts'
import { weightedQueue, weightOf } from '../admin/weighted-queue.ts'
import { blockingLetters, rowsOfLane, selectsLanes } from '../schema/current/function-parts.ts'
import { groupsInLine, lineOrder, place, realTenantOfRow } from '../schema/current/line.ts'
import { contractPrefix, isOfKind, kindsInQueue, orderInKind } from '../schema/current/queue-kinds.ts'
import { keyOfMessage, keyOfOutcome } from '../schema/encrypted-sql.ts'
import { literal, type AxisNames, type Names } from '../sql/names.ts'
import type { Row, Run } from '../sql/statement.ts'
import { eachPriority, storedGroup } from '../sql/stored-message.ts'
import { listedOf, summaryColumns } from './messages.ts'
import { readOutcomes } from './outcomes.ts'
import { milliseconds } from '../sql/time-sql.ts'
import { Part, hasAtMost, walkQueue } from './queue-walk.ts'

/** Rows that `front` examines in each line, among the oldest, and behind dead letters. */
const examined = '500'
/** Up to this many rows with an ordering key, the held keys are listed at once, and in the order of their keys. */
const mostKeyed = 5000
/** A kind is left out of the counts of steps if none of this many of its oldest rows has a step. */
const probedForSteps = '2000'
const readyAt = `coalesce(q.lease_expires_at, greatest(q.queued_at, q.due_at), m.created_at)`

const firstOfLane = ({ queue }: AxisNames, lane: string): string =>
  `(select e.seq from ${queue} e where (e.lane, e.seq) >= (${lane}, 0) and e.lane <= ${lane} order by e.lane, e.seq limit 1)`

/** The sequence of a set-aside child for which the queue row `q` of the message `m` waits. */
const setAsideChild = ({ axis, dead }: AxisNames): string =>
  axis === 'inbox'
    ? `(select min(b.seq + 0) from ${dead} b where b.parent_id = m.id and q.seq is not null)`
    : 'null::bigint'

/** Creates the lists and counts of messages. `aggregate` groups by hashing, where the planner would sort the whole queue. */
export function createBrowsing(
  { read, byIndex, aggregate }: Readonly<Record<'read' | 'byIndex' | 'aggregate', Run>>,
  names: Names,
): Pick<
  WorkStore,
  | 'browse'
  | 'count'
  | 'countBySteps'
  | 'countRetryingSteps'
  | 'loads'
  | 'heldKeys'
  | 'attempted'
  | 'stepLoads'
  | 'front'
  | 'behindWorkflows'
> {
  const countBy = async (
    column: string,
    { rows, values }: ReturnType<typeof selectionSql>,
  ): Promise<WorkCount[]> => {
    const counts = await aggregate(
      `with c as materialized (select ${column} as name, count(*) as n ${rows} group by 1)
      select c.name, c.n::text from c where c.name is not null order by c.n desc, c.name limit 100`,
      values,
    )
    return counts.map(([name, count]) => ({ name: String(name), count: Number(count) }))
  }
  return {
    async browse(axis, filter, { limit, after }) {
      const { rows, seq, values, bind } = selectionSql(names[axis], selectionOfWork(filter))
      const [beyond, direction] = filter.state === 'succeeded' ? ['<', 'desc'] : ['>', 'asc']
      const most = bind(limit, 'integer')
      const page = (order: string): string =>
        `${after === undefined ? '' : `and ${order} ${beyond} ${bind(after[0], 'bigint')}`} order by ${order} ${direction} limit ${most}`
      const kinds = seq === 'q.seq' ? wantedKinds(filter, bind) : undefined
      // The selection is a subquery for each row, since the planner would start a join from the table of messages.
      const chosen =
        kinds === undefined
          ? `select ${seq}, 1 as n ${rows} ${page(seq)}`
          : `with recursive ${kindsInQueue(names[axis])} select r.seq, 1 as n from (select * from k where ${kinds} offset 0) k, lateral (
              select q.seq from ${names[axis].queue} q, lateral (select q.seq offset 0) c
              where ${isOfKind} and exists (select ${rows} and q.seq = c.seq offset 0) ${page(orderInKind)}) r
            order by r.seq limit ${most}`
      const found = await readItems(filter.ids === undefined ? read : byIndex, names[axis], {
        chosen,
        values,
        order: `c.seq ${direction}`,
      })
      const selected = filter.encryptionKey !== undefined && { selectedKeyId: filter.encryptionKey }
      const withOutcome = await readOutcomes(
        byIndex,
        names[axis],
        found.map(({ item }) => item.message),
      )
      return found.map(({ item, seq: position }) => ({
        item: { ...item, ...selected, message: withOutcome(item.message) },
        position: [position],
      }))
    },
    async count(axis, filter, by) {
      const sql = selectionSql(names[axis], selectionOfWork(filter))
      const counts = await countBy(sql.columns[by], sql)
      return counts.map((one) => (by === 'group' && one.name === '' ? { ...one, name: defaultGroup } : one))
    },
    countBySteps: (filter) =>
      countBy(currentStepOf(names.inbox), selectionSql(names.inbox, selectionOfWork(filter))),
    async countRetryingSteps() {
      const [[count] = []] = await read(
        `select ${weightOf()}::text from ${weightedQueue(names.inbox)} q where case when q.due_at > now()
          then (select m.step_activity = 'retry' from ${names.inbox.message} m where m.seq = q.seq) end`,
        [],
      )
      return Number(count)
    },
    async loads(axis) {
      const { message } = names[axis]
      const rows = await read(
        `with t as materialized (
          select q.group_name, ${realTenantOfRow} as tenant, ${weightOf()} as n, ${weightOf('q.attempts = 0')} as awaiting,
            ${weightOf(isHeld)} as leased, ${weightOf(`q.attempts > 0 and not ${isHeld}`)} as retried,
            min(q.seq) filter (where ${isBacklog}) as seq, bool_or(q.is_estimate) as is_estimate
          from ${weightedQueue(names[axis])} q group by 1, 2),
        r as (select t.*, row_number() over (partition by t.group_name order by t.tenant is null, t.n desc, t.tenant) as rank from t)
        select nullif(r.group_name, ''), sum(r.awaiting)::text, sum(r.leased)::text, sum(r.retried)::text,
          (select ${milliseconds('now() - m.created_at')} from ${message} m where m.seq = min(r.seq)),
          (json_agg(json_build_object('name', r.tenant, 'count', r.n) order by r.rank) filter (where r.rank <= 5 and r.tenant is not null))::text,
          bool_or(r.is_estimate)::text
        from r group by r.group_name order by r.group_name`,
        [],
      )
      return rows.map(([group, awaiting, leased, retryScheduled, age, tenants, isEstimate]) => ({
        group: group ?? defaultGroup,
        awaiting: Number(awaiting),
        leased: Number(leased),
        retryScheduled: Number(retryScheduled),
        oldestAgeMs: Math.max(0, Number(age ?? 0)),
        tenants: JSON.parse(tenants ?? '[]') as WorkCount[],
        ...(isEstimate === 'true' && { isEstimate: true }),
      }))
    },
    async attempted(axis, { state, group }, range) {
      if (!isStorableText(group ?? '')) return { items: [] }
      const isLong =
        range.after === undefined && !(await hasAtMost(byIndex, names[axis], exactlyCounted, group))
      const condition = `${queuedState} in (${state.map(literal).join(', ')})`
      return walkQueue(
        byIndex,
        names[axis],
        { condition, group, start: isLong ? Part.fronts : Part.whole },
        range,
      )
    },
    async stepLoads() {
      const rows = await read(stepLoadsSql(names.inbox), [])
      return rows.map(([contract, step, state, isRetrying, count, isEstimate]) => ({
        contract: String(contract),
        step: String(step),
        state: state as StepLoad['state'],
        isRetrying: isRetrying === 'true',
        count: Number(count),
        ...(isEstimate === 'true' && { isEstimate: true }),
      }))
    },
    async heldKeys(axis, range) {
      const { limit, after } = range
      const { queue, dead } = names[axis]
      const isLong = after === undefined ? await hasManyKeyed(byIndex, names[axis]) : after[0] !== Part.whole
      if (isLong) return walkHeldKeys(byIndex, names[axis], range)
      const keys = (condition: string, least: string): string =>
        `(select q.lane, min(q.seq) as seq, count(*) as n from ${queue} q where q.lane > $1::text and ${condition}
          group by q.lane having count(*) >= ${least} order by q.lane limit $2::integer)`
      const found = await readItems(read, names[axis], {
        chosen: `${keys('true', '2')} union ${keys(`q.lane in (select b.lane from ${dead} b where b.blocks)`, '1')} order by 1 limit $2::integer`,
        values: [after?.slice(1).join('') ?? '', limit],
        order: 'q.lane',
      })
      // A lane can be longer than one text of a cursor.
      return {
        items: found.map(({ item, count, lane }) => ({
          item: { ...item, count },
          position: [Part.whole, ...(lane.match(/.{1,500}/gsu) ?? [])],
        })),
      }
    },
    async behindWorkflows() {
      const chosen = behindWorkflowsSql(names.inbox)
      return (await readItems(byIndex, names.inbox, { chosen, values: [], order: 'c.seq' })).map(
        ({ item }) => item,
      )
    },
    async front(axis) {
      const found = await readItems(read, names[axis], {
        chosen: frontSql(names[axis]),
        values: [],
        order: 'c.seq',
      })
      return found.map(({ item, count }) => ({ ...item, count }))
    },
  }
}

async function hasManyKeyed(read: Run, { queue }: AxisNames): Promise<boolean> {
  const rows = await read(
    `select q.lane from ${queue} q where q.lane > '' order by q.lane offset ${String(mostKeyed)} limit 1`,
    [],
  )
  return rows.length > 0
}

async function walkHeldKeys(
  read: Run,
  names: AxisNames,
  range: ListRange,
): ReturnType<WorkStore['heldKeys']> {
  const { queue } = names
  const hasSuccessor = `exists (select from (select q.lane, q.seq offset 0) w, lateral (
    select from ${queue} q where ${rowsOfLane('w.lane', 'w.seq + 1')} order by q.lane, q.seq limit 1) b)`
  const condition = `case when q.lane is null then false
    when ${hasSuccessor} or exists (${blockingLetters(names, 'q.lane')} offset 0) then q.seq = ${firstOfLane(names, 'q.lane')} end`
  const { items, stoppedAt } = await walkQueue(read, names, { condition, start: Part.fronts }, range)
  const found = await readItems(read, names, {
    chosen: `select w.seq, (select count(*) from ${queue} q where ${rowsOfLane('w.lane', '0')}) as n
      from ${queue} w where w.seq = any ($1::bigint[])`,
    values: [items.map(({ item }) => item.seq)],
    order: 'c.seq',
  })
  const heads = new Map(found.map(({ seq, item, count }) => [seq, { ...item, count }]))
  const held = items.flatMap(({ item: { seq }, position }) => {
    const item = heads.get(seq)
    return item === undefined ? [] : { item, position }
  })
  // A row can end between the two statements. The list must then not seem to be at its end.
  return {
    items: held,
    stoppedAt: stoppedAt ?? (held.length < items.length ? items.at(-1)?.position : undefined),
  }
}

function stepLoadsSql(names: AxisNames): string {
  const { queue, dead, message } = names
  const withStep = (alias: string): string => `lateral (select m.contract_name, m.step_name, m.step_activity
    from ${message} m where m.seq = ${alias}.seq and m.step_name is not null offset 0) m`
  const hasSteps = `exists (select from (select q.seq from ${queue} q where ${isOfKind}
    order by ${orderInKind} limit ${probedForSteps}) q, ${withStep('q')})`
  return `select contract_name, step_name, state, (step_activity = 'retry')::text, sum(weight)::bigint::text, bool_or(is_estimate)::text
    from (select m.*, ${queuedState} as state, q.weight, q.is_estimate from ${weightedQueue(names, hasSteps)} q, ${withStep('q')}
      union all select m.*, 'parked', 1, false from ${dead} x, ${withStep('x')} where x.code <> ${literal(cancelledByOperator.code)}) r
    group by 1, 2, 3, 4 order by sum(weight) desc limit 5000`
}

/** The condition for the kinds `k` that can have the rows of a filter. Undefined if their index is not the best way to them. */
function wantedKinds(filter: WorkFilter, bind: SelectionSql['bind']): string | undefined {
  const { group, contract, tenant } = filter
  if ((group ?? contract) === undefined || tenant !== undefined || isLookup(selectionOfWork(filter)))
    return undefined
  if (!isStorableText(`${group ?? ''}${contract ?? ''}`)) return 'false'
  return [
    ...(group === undefined ? [] : [`k.group_name = ${bind(storedGroup(group), 'text')}`]),
    ...(contract === undefined ? [] : [`k.contract in ('', ${contractPrefix(bind(contract, 'text'))})`]),
  ].join(' and ')
}

/** The oldest rows are examined besides the lines, because a row that has missed its wake-up is in no line. */
function frontSql(names: AxisNames): string {
  const { queue, dead, message } = names
  const parents = `union (select m.seq from (select distinct b.parent_id from ${dead} b where b.parent_id is not null) b
    join ${message} m on m.id = b.parent_id join ${queue} q on q.seq = m.seq limit ${examined})`
  const hasSetAsideChild = `${setAsideChild(names)} is not null`
  return `with recursive ${groupsInLine(names)},
    s as (
      select l.seq from g, ${eachPriority}, lateral (select q.seq from ${queue} q
        where q.group_name = g.group_name and q.priority = p_priority and not q.is_asleep and ${place} <= now() and not ${isHeld} order by ${lineOrder} limit ${examined}) l
      union (select q.seq from ${queue} q order by q.seq limit ${examined}) ${names.axis === 'inbox' ? parents : ''}
      union (select ${firstOfLane(names, 'b.lane')} from ${dead} b
        where b.lane is not null and b.blocks and exists (select from ${queue} w where w.lane = b.lane) limit ${examined}))
    select (array_agg(q.seq order by ${readyAt}, q.seq))[1] as seq, count(*) as n
    from s, lateral (select * from ${queue} q where q.seq = s.seq offset 0) q,
      lateral (select m.id, m.created_at, m.contract_name, m.contract_version from ${message} m where m.seq = s.seq offset 0) m
    where (${readyAt} <= now() or ${hasSetAsideChild}) and (q.lane is null or q.seq = ${firstOfLane(names, 'q.lane')})
    group by q.group_name, m.contract_name, m.contract_version, ${hasSetAsideChild}, exists (${blockingLetters(names, 'q.lane')} offset 0)
    order by 1 limit 1000`
}

/** Starts from the delayed rows with a key, since no index has the rows that sleep behind another. */
function behindWorkflowsSql(names: AxisNames): string {
  const { queue, message } = names
  return `select min(b.seq) as seq, 1 as n
    from (select w.seq, w.lane, w.lifetime from ${queue} w where w.due_at > now() and ${selectsLanes} limit 5000) w,
      lateral (select q.seq, q.due_at from ${queue} q where ${rowsOfLane('w.lane', 'w.seq + 1')} order by q.lane, q.seq limit 1) b,
      lateral (select m.contract_name from ${message} m
        where m.seq = w.seq and m.step_writer = 'workflow' and m.step_activity in ('sleep', 'signal', 'children') offset 0) m
    where w.lifetime -> 'onWait' is null and (b.due_at > now()) is not true and w.seq = ${firstOfLane(names, 'w.lane')}
    group by m.contract_name order by 1 limit 100`
}

/** The `workflow` of a message `m` with its queue row `q`, as JSON. */
function workflowOf({ axis }: AxisNames): string {
  return axis === 'inbox'
    ? `case when m.step_writer = 'workflow' then json_build_object('isCleaningUp', q.lifetime -> 'cancelledAt' is not null)::text end`
    : 'null::text'
}

/** Reads the rows (`seq`, `n`) of a query with the messages that they wait for, in one snapshot. */
async function readItems(
  read: Run,
  names: AxisNames,
  {
    chosen,
    values,
    order,
  }: { readonly chosen: string; readonly values: readonly unknown[]; readonly order: string },
): Promise<readonly { item: WorkItem; seq: string; count: number; lane: string }[]> {
  const stepColumns = ['m.step_name', 'm.step_activity', milliseconds('m.step_until'), 'm.running_steps'].map(
    (value) => currentStepOf(names, value),
  )
  const summary = (seq: string): string =>
    `(select to_json(array[${stepColumns.join(', ')}, ${summaryColumns}])::text from ${joinsOf(names)} where m.seq = ${seq})`
  const rows = await read(
    `with c as materialized (${chosen})
    select c.seq::text, c.n::text, q.lane, q.owner, q.ready_ms, q.is_set_aside::text,
      ${summary('c.seq')}, ${summary('k.letter')}, ${summary('k.predecessor')}, q.key_id, q.outcome_key_id, q.timing, ${summary('k.child')},
      q.workflow
    from c, lateral (
      select q.lane, case when ${isHeld} then q.owner end as owner, not x.blocks and x.code <> ${literal(keyParked.code)} as is_set_aside,
        case when q.seq is not null then ${milliseconds(`clock_timestamp() - ${readyAt}`)} end as ready_ms, ${keyOfMessage} as key_id,
        ${keyOfOutcome(names)} as outcome_key_id, ${setAsideChild(names)} as child, ${workflowOf(names)} as workflow, case when d.run_ms is not null
          then json_build_object('waitMs', ${waitMsOf('d', 'm.created_at')}, 'runMs', d.run_ms, 'attempts', d.attempts)::text end as timing
      from ${joinsOf(names)} where m.seq = c.seq offset 0) q,
    lateral (select (select min(b.seq + 0) from ${names.dead} b where b.lane = q.lane and b.blocks) as letter,
      nullif(${firstOfLane(names, 'q.lane')}, c.seq) as predecessor, q.child offset 0) k
    order by ${order}`,
    values,
  )
  const parse = (text: string): WorkItem['message'] => {
    const [name, activity, until, running, ...row] = JSON.parse(text) as Row
    const { item } = listedOf(names, row)
    if (name == null) return item
    return {
      ...item,
      step: {
        name,
        activity: activity as CurrentStep['activity'],
        ...(until != null && { until: new Date(Number(until)) }),
        ...(running != null &&
          activity === 'running' && { running: JSON.parse(running) as CurrentStep['running'] }),
      },
    }
  }
  return rows.map(
    ([
      seq,
      count,
      lane,
      owner,
      readyMs,
      isSetAside,
      message,
      letter,
      predecessor,
      keyId,
      outcomeKeyId,
      timing,
      child,
      workflow,
    ]) => ({
      seq: String(seq),
      count: Number(count),
      lane: lane ?? '',
      item: {
        message: parse(String(message)),
        letter: letter == null ? undefined : parse(letter),
        predecessor: predecessor == null ? undefined : parse(predecessor),
        ...(child != null && { setAsideChild: parse(child) }),
        ...(workflow != null && { workflow: JSON.parse(workflow) as NonNullable<WorkItem['workflow']> }),
        owner: owner ?? undefined,
        readyMs: readyMs == null ? undefined : Number(readyMs),
        isSetAside: isSetAside === 'true',
        keyId: keyId ?? undefined,
        ...(outcomeKeyId != null && { outcomeKeyId }),
        ...(timing != null && { timing: JSON.parse(timing) as Timing }),
      },
    }),
  )
}
