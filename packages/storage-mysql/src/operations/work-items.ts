/* Adds to messages the facts that decide whether they can run. */
import type { MessageSummary, WorkItem } from '@litebus/core/adapter'
import { keyIdOf, keyIdsOf, keyParked, payloadOf } from '@litebus/core/internal'
import {
  bareSummaryOf,
  operatorsReader,
  readMessages,
  withOutcome,
  withStep,
  type SeenMessage,
} from '../admin/seen-messages.ts'
import { isSetAside } from '../database/selection-sql.ts'
import type { Context } from '../database/context.ts'
import { expiryOf, isCancelledByOperator, isQueued, queueRowOf } from '../database/queue-row.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, inChunks, literal, unionOf } from '../sql/literals.ts'
import { integer, nameOrNull } from '../sql/rows.ts'

/** The sequences of the rows at the front of a lane. */
export interface LaneFront {
  /** Its earliest dead letter that blocks it. */
  letter?: number
  /** Its first waiting or leased row. */
  first?: number
}

/** Reads the fronts of lanes, with three probes of the index each. */
export async function readFronts(
  context: Context,
  lanes: readonly string[],
): Promise<Map<string | null, LaneFront>> {
  const fronts = new Map<string | null, LaneFront>()
  const probes = [...new Set(lanes)].flatMap((lane) =>
    [State.dead, State.leased, State.waiting].map(
      (state) => `SELECT seq, lane, turn FROM ${context.t.queue} FORCE INDEX (lane)
        WHERE lane = ${binary(lane)} AND turn = ${literal(state)} ORDER BY seq LIMIT 1`,
    ),
  )
  for (const some of inChunks(probes))
    for (const { seq, lane, turn } of await operatorsReader(context)(unionOf(some))) {
      const front = fronts.get(nameOrNull(lane)) ?? {}
      if (integer(turn) === State.dead) front.letter = integer(seq)
      else front.first = Math.min(integer(seq), front.first ?? Infinity)
      fronts.set(nameOrNull(lane), front)
    }
  return fronts
}

/** For each job that waits for a child which an operator has set aside, the sequence of that child. */
export async function readSetAsideChildren(context: Context): Promise<Map<number, number>> {
  if (context.axis !== 'inbox') return new Map()
  const { queue, side } = context.t
  const rows = await operatorsReader(
    context,
  )(`SELECT seq, job FROM ${queue} FORCE INDEX (line) STRAIGHT_JOIN ${side} USING (seq)
    WHERE line = ${literal(Line.dead)} AND ${isSetAside} AND LOCATE('"parent":', job) > 0 ORDER BY seq DESC`)
  return new Map(
    rows.map(queueRowOf).flatMap(({ seq, job }) => (job.parent === undefined ? [] : [[job.parent, seq]])),
  )
}

export async function itemsOf(context: Context, page: readonly SeenMessage[]): Promise<WorkItem[]> {
  const queued = page.map(({ row }) => row).filter(isQueued)
  const fronts = await readFronts(
    context,
    queued.flatMap(({ lane }) => lane ?? []),
  )
  const children = queued.some(({ job }) => job.hasSteps === true)
    ? await readSetAsideChildren(context)
    : new Map<number, number>()
  const related = await readMessages(context, [
    ...[...fronts.values()].flatMap(({ letter, first }) => [letter ?? [], first ?? []].flat()),
    ...queued.flatMap(({ seq }) => children.get(seq) ?? []),
  ])
  const summarize = (seen: SeenMessage): MessageSummary => withStep(bareSummaryOf(context, seen), seen)
  const summaries = new Map<number | undefined, MessageSummary>(
    related.map((seen) => [seen.row.seq, summarize(seen)]),
  )
  return page.map((seen) => {
    const { row } = seen
    const { letter, first } = (isQueued(row) ? fronts.get(row.lane) : undefined) ?? {}
    const setAsideChild = isQueued(row) ? summaries.get(children.get(row.seq)) : undefined
    return {
      ...ownFactsOf(seen),
      message: withOutcome(summarize(seen), seen),
      letter: summaries.get(letter),
      predecessor: first === row.seq ? undefined : summaries.get(first),
      ...(setAsideChild && { setAsideChild }),
    }
  })
}

function ownFactsOf({ row, record, seenAt }: SeenMessage): Omit<WorkItem, 'message'> {
  const { state, waitMs, runMs, attempts, job } = row
  const keyId = keyIdOf(payloadOf(record.message))
  const outcomeKeyId = keyIdsOf(record.message).find((one) => one !== keyId)
  const readyAt = state === State.leased ? expiryOf(row) : Math.max(row.place, row.dueAt)
  const isSkipped = state === State.aside && row.lane !== null && row.failureCode !== keyParked.code
  return {
    owner: record.state === 'leased' ? (row.owner ?? undefined) : undefined,
    readyMs: isQueued(row) ? (seenAt - readyAt) / 1000 : undefined,
    isSetAside: isSkipped || isCancelledByOperator(row),
    keyId,
    ...(outcomeKeyId !== undefined && { outcomeKeyId }),
    ...(runMs !== null && { timing: { waitMs: waitMs ?? 0, runMs, attempts } }),
    ...(job.workflow && {
      workflow: { isCleaningUp: isQueued(row) && job.workflow.cancelledAt !== undefined },
    }),
  }
}
