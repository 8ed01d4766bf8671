/* Lists and counts messages. */
import type {
  Axis,
  GroupLoad,
  ListRange,
  WorkCount,
  WorkFilter,
  WorkItem,
  WorkStore,
  StepLoad,
  Listed,
} from '@litebus/core/adapter'
import { selectionOfWork } from '@litebus/core/internal'
import {
  firstMessages,
  operatorsReader,
  readFound,
  readMessages,
  scanMessages,
  type Scan,
} from '../admin/seen-messages.ts'
import { firstRows, rangesOfLines, weightedQueue, weightOf, wholeQueue } from '../admin/weighted-queue.ts'
import {
  conditionOf,
  groupName,
  hasJson,
  isDone,
  stateName,
  unfinishedLines,
  sourceOf,
  isWaitingWorkflow,
  linesOf,
  isSetAside,
} from '../database/selection-sql.ts'
import type { Context } from '../database/context.ts'
import { isQueued, messageOf } from '../database/queue-row.ts'
import { Line, State } from '../schema/tables.ts'
import { allOf, binary, bySize, isAmong, literal, now, unionOf } from '../sql/literals.ts'
import { integer, nameOrNull, text, type Row } from '../sql/rows.ts'
import { tenantOfRow } from '../sql/tenant-column.ts'
import { sequencesAround } from './stored-between.ts'
import { itemsOf, readFronts, readSetAsideChildren } from './work-items.ts'
import { Part, partOf, walkQueue } from './queue-walk.ts'

export type Browsing = Required<
  Pick<
    WorkStore,
    | 'browse'
    | 'scanPayloads'
    | 'count'
    | 'countBySteps'
    | 'countRetryingSteps'
    | 'loads'
    | 'heldKeys'
    | 'attempted'
    | 'stepLoads'
    | 'front'
    | 'behindWorkflows'
  >
>

export const isUnfinished: string = isAmong('line', unfinishedLines, literal)
const readyAt = `IF(state = ${literal(State.leased)}, COALESCE(renewed_until, place), GREATEST(place, due_at))`
/** Whether an unfinished row is due, or its lease has expired. */
export const isDue: string = `IF(state = ${literal(State.leased)}, COALESCE(renewed_until, place), due_at) <= ${now}`
const queuedTurns = isAmong('turn', [State.leased, State.waiting], literal)

const stepName = `IF(${isDone}, NULL, CAST(JSON_UNQUOTE(JSON_EXTRACT(CONVERT(job USING utf8mb4), '$.current.name')) AS BINARY))`

/** Rows that `front` examines in each line of each group. */
const examined = 500

/** A scan of payloads loads about this much at a time. */
const scannedBytes = 8 * 1024 * 1024

export function createBrowsing(axes: Readonly<Record<Axis, Context>>): Browsing {
  const { inbox } = axes
  return {
    async browse(axis, filter, range) {
      const page = await firstMessages(axes[axis], await scanOf(axes[axis], filter, range), range.limit)
      const selected = filter.encryptionKey !== undefined && { selectedKeyId: filter.encryptionKey }
      return (await itemsOf(axes[axis], page)).map((item, index) => ({
        item: { ...item, ...selected },
        position: [String(page[index]?.row.seq)],
      }))
    },
    async scanPayloads(axis, filter, _text, range) {
      const context = axes[axis]
      const page = await firstMessages(
        context,
        await scanOf(context, filter, range),
        Math.min(range.limit, 500),
      )
      const [some = []] = bySize(
        page,
        ({ row, digest }) => (digest === undefined ? row.size : 0),
        scannedBytes,
      )
      const rows = await operatorsReader(context)(`SELECT created_at, metadata, body FROM ${context.t.message}
        WHERE ${isAmong('id', some, ({ row }) => binary(row.id))} AND body IS NOT NULL`)
      const stored = new Map(rows.map(messageOf).map((message) => [message.id, message]))
      return some.map(({ row, record }) => {
        const message = stored.get(row.id)
        const content = message === undefined ? { expired: 1 } : { expired: 0, message }
        return {
          item: { at: record.message.createdAt, selected: 1, ...content },
          position: [String(row.seq)],
        }
      })
    },
    count: (axis, filter, by) => count(axes[axis], filter, by),
    countBySteps: (filter) => count(inbox, filter, 'step'),
    async countRetryingSteps() {
      const read = operatorsReader(inbox)
      const { from } = await weightedQueue(read, inbox.t)
      const [row] = await read(`SELECT ${weightOf()} AS count FROM ${from}
        WHERE ${isUnfinished} AND due_at > ${now} AND ${hasJson('job', '"activity":"retry"')}`)
      return integer(row?.count)
    },
    loads: async (axis) => (await readLoads(axes[axis])).map(({ load }) => load),
    async attempted(axis, { state, group }, range) {
      const lines = [...new Set(state.flatMap((one) => linesOf[one]))]
      const wanted = { condition: isAmong(`(${stateName})`, state, (one) => `'${one}'`), lines, group }
      return walkQueue(axes[axis], await partOf(axes[axis], wanted, range), wanted, range)
    },
    stepLoads: () => stepLoads(inbox),
    async heldKeys(axis, range) {
      const part = await partOf(axes[axis], { lines: unfinishedLines }, range)
      return part === Part.whole
        ? { items: await heldKeys(axes[axis], range) }
        : walkHeldKeys(axes[axis], part, range)
    },
    front: (axis) => readFront(axes[axis]),
    behindWorkflows: () => behindWorkflows(inbox),
  }
}

async function scanOf(context: Context, filter: WorkFilter, { after }: ListRange): Promise<Scan> {
  const [selection, position] = [selectionOfWork(filter), after && Number(after[0])]
  if (filter.state !== 'succeeded') return { selection, after: position }
  // A message is stored before it is handled.
  const { above, below } = await sequencesAround(context, {
    from: filter.from,
    before: filter.before ?? filter.handledBefore,
  })
  const where = above === undefined ? undefined : `seq > ${literal(above)}`
  return { selection, where, isNewestFirst: true, after: position ?? below }
}

async function count(
  context: Context,
  filter: WorkFilter,
  by: Parameters<WorkStore['count']>[2] | 'step',
): Promise<WorkCount[]> {
  const selection = selectionOfWork(filter)
  if (selection.encryptionKey === undefined) {
    const name = {
      state: stateName,
      group: groupName,
      contract: 'contract',
      tenant: tenantOfRow,
      step: stepName,
    }[by]
    const rows = await operatorsReader(
      context,
    )(`SELECT ${name} AS named, COUNT(*) AS count FROM ${sourceOf(context.t, selection)}
      WHERE ${conditionOf(selection)} GROUP BY named HAVING named IS NOT NULL ORDER BY count DESC, named LIMIT 100`)
    return rows.map((row) => ({ name: text(row.named), count: integer(row.count) }))
  }
  const counts = new Map<string, number>()
  for await (const page of scanMessages(context, { selection }))
    for (const { row, record } of page) {
      const name = {
        state: record.state,
        group: row.group,
        contract: row.contractName,
        tenant: row.tenantId,
        step: row.state === State.done ? undefined : row.job.current?.name,
      }[by]
      if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1)
    }
  return largestFirst(counts).slice(0, 100)
}

/** Sorts counts by their size, and then by name. */
export function largestFirst(counts: ReadonlyMap<string, number>): WorkCount[] {
  return [...counts]
    .map(([name, count]) => ({ name, count }))
    .sort((a, b) => b.count - a.count || (a.name < b.name ? -1 : 1))
}

/** The load of each group, and the number of its rows that are due or have been attempted. */
export async function readLoads(context: Context): Promise<{ load: GroupLoad; backlog: number }[]> {
  const { t } = context
  const read = operatorsReader(context)
  const { from, estimated } = await weightedQueue(read, t)
  const isBacklog = `(attempts > 0 OR ${isDue})`
  const states = ['awaiting', 'leased', 'retryScheduled'].map(
    (state) => `${weightOf(`${stateName} = '${state}'`)} AS ${state}`,
  )
  const groups = await read(`SELECT loads.*, COALESCE(${now} - created_at, 0) AS age FROM (
      SELECT grp, ${states.join()}, ${weightOf(isBacklog)} AS backlog, MIN(IF(${isBacklog}, seq, NULL)) AS oldest
      FROM ${from} WHERE ${isUnfinished} GROUP BY grp) loads
    LEFT JOIN ${t.queue} q ON q.seq = oldest LEFT JOIN ${t.message} m ON m.id = q.id ORDER BY loads.grp`)
  const largest = await read(`SELECT * FROM (SELECT grp, name AS tenant, ${weightOf()} AS count,
        ROW_NUMBER() OVER (PARTITION BY grp ORDER BY SUM(weight) DESC, name) AS position
      FROM (SELECT grp, weight, ${tenantOfRow} AS name FROM ${from} WHERE ${isUnfinished}) unfinished
      WHERE name <> '' GROUP BY grp, name) tenants
    WHERE position <= 5 ORDER BY position`)
  const tenantsOf = Map.groupBy(largest, ({ grp }) => text(grp))
  return groups.map((row) => ({
    backlog: integer(row.backlog),
    load: {
      group: text(row.grp),
      awaiting: integer(row.awaiting),
      leased: integer(row.leased),
      retryScheduled: integer(row.retryScheduled),
      oldestAgeMs: integer(row.age) / 1000,
      tenants: (tenantsOf.get(text(row.grp)) ?? []).map(({ tenant, count }) => ({
        name: text(tenant),
        count: integer(count),
      })),
      ...(estimated.has(text(row.grp)) && { isEstimate: true }),
    },
  }))
}

/** The items of the rows that have the columns `seq` and `count`, each with its row. */
async function withCounts(
  context: Context,
  rows: readonly Row[],
): Promise<[WorkItem & { count: number }, Row][]> {
  const bySeq = new Map(rows.map((row) => [integer(row.seq), row]))
  const page = await readMessages(context, [...bySeq.keys()])
  return (await itemsOf(context, page)).map((item, index) => {
    const row = bySeq.get(page[index]?.row.seq ?? 0) ?? {}
    return [{ ...item, count: integer(row.count) }, row]
  })
}

async function stepLoads(context: Context): Promise<StepLoad[]> {
  const { t } = context
  const read = operatorsReader(context)
  const { from, estimated } = await weightedQueue(read, t)
  const countIn = (rows: string, condition: string): Promise<readonly Row[]> =>
    read(`SELECT contract, ${stepName} AS step, ${stateName} AS named, ${hasJson('job', '"activity":"retry"')} AS is_retrying,
        ${weightOf()} AS count, MAX(${isAmong('grp', [...estimated], literal)}) AS is_estimate
      FROM ${rows} WHERE ${condition} AND job IS NOT NULL GROUP BY contract, step, named, is_retrying
      HAVING step IS NOT NULL ORDER BY count DESC LIMIT 5000`)
  const isDeadLetter = `${isAmong('line', linesOf.parked, literal)} AND NOT ${isDone} AND NOT (${isSetAside})`
  return [...(await countIn(from, isUnfinished)), ...(await countIn(wholeQueue(t).from, isDeadLetter))].map(
    (row) => ({
      contract: text(row.contract),
      step: text(row.step),
      state: text(row.named) as StepLoad['state'],
      isRetrying: integer(row.is_retrying) === 1,
      count: integer(row.count),
      ...(integer(row.is_estimate) === 1 && text(row.named) !== 'parked' && { isEstimate: true }),
    }),
  )
}

async function walkHeldKeys(
  context: Context,
  part: string,
  range: ListRange,
): ReturnType<WorkStore['heldKeys']> {
  const { queue } = context.t
  const ofLane = (condition: string): string =>
    `FROM ${queue} o FORCE INDEX (lane) WHERE o.lane = q.lane AND ${condition}`
  const condition = `(q.lane IS NOT NULL AND NOT EXISTS (SELECT 1 ${ofLane(`o.${queuedTurns} AND o.seq < q.seq`)})
    AND EXISTS (SELECT 1 ${ofLane(`o.turn <= ${literal(State.waiting)} AND o.seq <> q.seq`)}))`
  const { items, stoppedAt } = await walkQueue(context, part, { condition, lines: unfinishedLines }, range)
  const rows = await operatorsReader(
    context,
  )(`SELECT seq, (SELECT COUNT(*) ${ofLane(`o.${queuedTurns}`)}) AS count
    FROM ${queue} q WHERE ${isAmong('seq', items, ({ item }) => literal(item.seq))}`)
  const heads = new Map((await withCounts(context, rows)).map(([item]) => [item.message.id, item]))
  const held = items.flatMap(({ item: { id }, position }) => {
    const item = heads.get(id)
    return item === undefined ? [] : { item, position }
  })
  // A row can be deleted between the statements. The list must then not seem to be at its end.
  return {
    items: held,
    stoppedAt: stoppedAt ?? (held.length < items.length ? items.at(-1)?.position : undefined),
  }
}

/** The keys of a short queue are sorted by their beginning. */
async function heldKeys(
  context: Context,
  { limit, after }: ListRange,
): Promise<Listed<WorkItem & { count: number }>[]> {
  const { queue, message } = context.t
  const start = `LEFT(CAST(JSON_EXTRACT(CONVERT(metadata USING utf8mb4), '$.orderingKey') AS BINARY), 200)`
  const rest =
    after && `(${start}, held.lane) > (${literal(Buffer.from(after[1] ?? '', 'hex'))}, ${binary(after[2])})`
  const lanes = await operatorsReader(context)(`SELECT seq, count, held.lane, ${start} AS start FROM (
      SELECT lane, MIN(IF(${queuedTurns}, seq, NULL)) AS seq, SUM(${queuedTurns}) AS count FROM ${queue} FORCE INDEX (line)
      WHERE line <= ${literal(Line.dead)} AND turn <= ${literal(State.waiting)} GROUP BY lane HAVING COUNT(*) > 1) held
    JOIN ${queue} USING (seq) JOIN ${message} USING (id) WHERE ${allOf([rest])} ORDER BY start, held.lane LIMIT ${literal(limit)}`)
  return (await withCounts(context, lanes)).map(([item, row]) => ({
    item,
    position: [Part.whole, nameOrNull(row.start) ?? '', nameOrNull(row.lane) ?? ''],
  }))
}

/** Examines the first rows of each line and group. */
async function readFront(context: Context): Promise<(WorkItem & { count: number })[]> {
  const { t } = context
  const { queue, side } = t
  const read = operatorsReader(context)
  const parents = [...(await readSetAsideChildren(context)).keys()].slice(0, examined)
  const waitsForChild = isAmong('seq', parents, literal)
  const fronts = (await rangesOfLines(read, t, Line.leased)).map(
    ({ where }) => `SELECT seq FROM ${firstRows(t, `${where} AND NOT ${waitsForChild}`, examined)}`,
  )
  const candidates = unionOf([`SELECT seq FROM ${queue} WHERE ${waitsForChild}`, ...fronts])
  const inLane = (condition: string): string =>
    `EXISTS (SELECT 1 FROM ${queue} o FORCE INDEX (lane) WHERE o.lane = q.lane AND ${condition})`
  const kind = `grp, contract, version, ${waitsForChild}, ${inLane(`o.turn = ${literal(State.dead)}`)}`
  // A row that is asleep has a predecessor.
  const rows = await read(`SELECT seq, count FROM (
      SELECT seq, COUNT(*) OVER kind AS count, ROW_NUMBER() OVER (kind ORDER BY ${readyAt}, seq) AS position
      FROM (${candidates}) c STRAIGHT_JOIN ${queue} q FORCE INDEX (PRIMARY) USING (seq) LEFT JOIN ${side} USING (seq)
      WHERE ${isUnfinished} AND line <> ${literal(Line.asleep)} AND (${isDue} OR ${waitsForChild})
        AND NOT ${inLane(`o.${queuedTurns} AND o.seq < q.seq`)}
      WINDOW kind AS (PARTITION BY ${kind})) kinds WHERE position = 1 ORDER BY seq LIMIT 1000`)
  return (await withCounts(context, rows)).map(([item]) => item)
}

async function behindWorkflows(context: Context): Promise<WorkItem[]> {
  const { t } = context
  const delayed = (await rangesOfLines(operatorsReader(context), t, Line.low)).map(
    ({ where }) => `SELECT seq FROM ${firstRows(t, `${where} AND place > ${now}`, 10 * examined)}`,
  )
  if (delayed.length === 0) return []
  const jobs = await readFound(
    context,
    `SELECT seq FROM (${unionOf(delayed)}) d STRAIGHT_JOIN ${t.queue} q FORCE INDEX (PRIMARY) USING (seq)
      STRAIGHT_JOIN ${t.side} s USING (seq) WHERE lane IS NOT NULL AND due_at > ${now}
      AND ${hasJson('job', '"workflow":')} AND NOT ${hasJson('job', '"onWait":')} AND ${isWaitingWorkflow}
      AND EXISTS (SELECT 1 FROM ${t.queue} o FORCE INDEX (lane) WHERE o.lane = q.lane AND o.turn = ${literal(State.waiting)}
        AND o.seq > q.seq AND o.due_at <= ${now}) LIMIT 500`,
  )
  const fronts = await readFronts(
    context,
    jobs.flatMap(({ row }) => row.lane ?? []),
  )
  const heads = jobs.map(({ row }) => row).filter(({ lane, seq }) => fronts.get(lane)?.first === seq)
  const items: WorkItem[] = []
  for (const { lane, seq } of new Map(heads.map((row) => [row.contractName, row])).values()) {
    const next = await readFound(
      context,
      `SELECT seq FROM ${t.queue} FORCE INDEX (lane) WHERE lane = ${binary(lane)} AND turn = ${literal(State.waiting)}
        AND seq > ${literal(seq)} ORDER BY seq LIMIT 1`,
    )
    items.push(
      ...(await itemsOf(
        context,
        next.filter(({ row, seenAt }) => isQueued(row) && row.dueAt <= seenAt),
      )),
    )
  }
  return items
}
