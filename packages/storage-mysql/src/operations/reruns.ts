/* Runs succeeded messages of the inbox again, as copies. The original then names its latest copy as `movedTo`. */
import type { StoredMessage } from '@litebus/core'
import type { ActionNote, Rerun, RerunCandidate, RerunCopies, RerunStore } from '@litebus/core/adapter'
import { isUuid, rerunCopy, selectionOfWork, timerLimits } from '@litebus/core/internal'
import { firstMessages, operatorsReader, type SeenMessage } from '../admin/seen-messages.ts'
import { conditionOf, sourceOf } from '../database/selection-sql.ts'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, endingOf, type Metadata, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { appendIn } from '../jobs/caused-messages.ts'
import { rewriteStep, stepsOf } from '../jobs/families.ts'
import { readRows } from '../database/job-rows.ts'
import { copyOutput } from '../jobs/output-store.ts'
import { Line, State } from '../schema/tables.ts'
import { binary, inChunks, isAmong, literal, micros, nameOf } from '../sql/literals.ts'
import { integer, parsed, uuid, type Read, type Row } from '../sql/rows.ts'
import { timerNamesOf } from '../timers/timer-document.ts'
import { readDocuments } from '../timers/timer-table.ts'
import { tenantOfRow } from '../sql/tenant-column.ts'
import { audit } from './actions.ts'
import { largestFirst } from './browse.ts'
import { lockTidied, operate } from './change-messages.ts'
import { scanTimers } from './pending-timers.ts'

export function createReruns(context: Context, outbox: Context): RerunStore {
  const read = operatorsReader(context)
  const withIds = (ids: readonly string[], state: 'succeeded' | 'parked'): Promise<SeenMessage[]> =>
    firstMessages(context, { selection: selectionOfWork({ ids, state }) }, ids.length + 1)
  return {
    async examine(ids) {
      const candidates: RerunCandidate[] = []
      const lastOfKey = lastOfKeys(context, { countsCopies: false })
      for (const { row, record, seenAt } of await withIds(ids, 'succeeded')) {
        const { message } = record
        candidates.push({
          id: row.id,
          kind: await kindOf(context, read, { row, message, time: seenAt }),
          lastOfKey: await lastOfKey(row, message),
          messageId: message.originalId,
          copyId: endingIn(row).movedTo,
          hasSteps: row.job.hasSteps === true,
        })
      }
      return candidates
    },
    async countExpired(filter) {
      const selection = selectionOfWork(filter)
      const [row] = await read(`SELECT COUNT(*) AS count FROM ${sourceOf(context.t, selection)}
        WHERE line = ${literal(Line.stripped)} AND ${conditionOf(selection)}`)
      return integer(row?.count)
    },
    async countOvertakenCopies(ids) {
      const lastOfKey = lastOfKeys(context, { countsCopies: true })
      let count = 0
      for (const { row, record } of await withIds(ids, 'parked'))
        if (row.state === State.aside && record.message.rerunId !== undefined)
          count += Number((await lastOfKey(row, record.message)) !== undefined)
      return count
    },
    async countSent(messageIds) {
      const contracts = new Map<string, string>()
      const add = ({ id, sourceId = id, contractName }: Pick<Metadata, 'id' | 'sourceId' | 'contractName'>) =>
        contracts.set(sourceId, contractName)
      for (const { t } of [context, outbox])
        for (const some of inChunks(messageIds))
          for (const { metadata } of await read(
            `SELECT metadata FROM ${t.message} WHERE ${isAmong('causation', some, (id) => binary(nameOf(id)))}`,
          ))
            add(parsed(metadata) as Metadata)
      const causes = new Set<string | undefined>(messageIds)
      for await (const { message } of scanTimers(context)) if (causes.has(message.causationId)) add(message)
      const counts = new Map<string, number>()
      for (const name of contracts.values()) counts.set(name, (counts.get(name) ?? 0) + 1)
      return largestFirst(counts)
    },
    async queue(ids, rerun, note) {
      const seqs = (await withIds(ids, 'succeeded')).map(({ row }) => row.seq)
      return operate(
        context,
        async (unit) => (await queueCopies(unit, await lockTidied(unit, seqs), rerun, note)).length,
      )
    },
  }
}

/** Copies and audits those of some locked rows that can run again, and returns the locked copies. */
export async function queueCopies(
  unit: Unit,
  rows: readonly QueueRow[],
  rerun: Rerun,
  note: ActionNote,
): Promise<QueueRow[]> {
  const copies: QueueRow[] = []
  const messageIds: string[] = []
  for (const row of rows.filter(({ state }) => state === State.done)) {
    const message = await unit.messageOf(row)
    const kind = await kindOf(unit.context, unit.read, { row, message, time: unit.now })
    if (kind !== 'handled' && !(kind === 'rerun' && rerun.again)) continue
    const ending = endingIn(row)
    const [former] = await readRows(unit.read, unit.t, ending.movedTo === undefined ? [] : [ending.movedTo])
    const next = rerunCopy({ ...message, createdAt: undefined, rerunPosition: row.seq }, rerun)
    await appendIn(unit, [next])
    row.ending = endingOf({
      ...ending,
      wasRerun: true,
      movedTo: next.id,
      result: rerun.sends && ending.result,
    })
    messageIds.push(row.id)
    for (const copy of await unit.lockIds([next.id])) {
      // A rerun starts afresh, but the ids of its steps and sends depend on the number of corrections.
      const steps = row.job.hasSteps === true ? await stepsOf(unit, row) : []
      for (const step of steps)
        if (step.kind === 'correction') rewriteStep(unit, copy, { ...step, rewind: undefined })
      copyOutput(unit, former ?? row, copy)
      if (rerun.sends)
        copy.job.rerunTerms = {
          originalId: lastSuccessOf(former) ?? row.id,
          sends: rerun.sends,
          withheld: {},
        }
      copies.push(copy)
    }
  }
  if (messageIds.length > 0)
    audit(unit.own, unit.t, { ...note, action: 'runNow', rerunId: rerun.rerunId, axis: 'inbox', messageIds })
  return copies
}

function lastSuccessOf(copy: QueueRow | undefined): string | undefined {
  return copy?.state === State.done && endingIn(copy).isCancelled !== true
    ? copy.id
    : copy?.job.rerunTerms?.originalId
}

async function kindOf(
  { t }: Context,
  read: Read,
  { row, message, time }: { readonly row: QueueRow; readonly message: StoredMessage; readonly time: number },
): Promise<RerunCandidate['kind']> {
  const { rerunId, timerId, createdAt } = message
  const { wasRerun = false, isCancelled = false, movedTo } = endingIn(row)
  if (row.line === Line.stripped) return 'expired'
  if (rerunId !== undefined) return 'copy'
  if (wasRerun) return 'rerun'
  if (isCancelled || movedTo !== undefined) return 'unhandled'
  if (timerId === undefined) return 'handled'
  if (time > micros(createdAt.getTime() + timerLimits.firedMs)) return 'unhandled'
  const [doc] = (await readDocuments(read, t, timerNamesOf([timerId]))).values()
  return doc?.firings.some((one) => one.id === timerId && one.isCancelled) === true ? 'unhandled' : 'handled'
}

/**
 * Returns the function that finds the id of the newest later message with the same group, tenant and ordering key. It reads
 * the history of each key once.
 */
function lastOfKeys(
  context: Context,
  { countsCopies }: { readonly countsCopies: boolean },
): (row: QueueRow, message: StoredMessage) => Promise<string | undefined> {
  const { message, queue } = context.t
  const isCopy = `JSON_CONTAINS_PATH(CONVERT(metadata USING utf8mb4), 'one', '$.rerunId')`
  const newest = new Map<string, readonly Row[]>()
  return async ({ seq, group, tenantId }, { orderingKey }) => {
    if (orderingKey === undefined) return undefined
    const lane = nameOf(group, tenantId, orderingKey)
    const rows =
      newest.get(lane) ??
      (await operatorsReader(
        context,
      )(`SELECT seq, id FROM ${message} FORCE INDEX (ordering_key) STRAIGHT_JOIN ${queue} FORCE INDEX (id) USING (id)
        WHERE ordering_key = ${binary(nameOf(orderingKey))} AND grp = ${literal(group)} AND ${tenantOfRow} = ${literal(tenantId)}
          ${countsCopies ? '' : `AND NOT ${isCopy}`} ORDER BY seq DESC LIMIT 1`))
    newest.set(lane, rows)
    const [last] = rows
    return integer(last?.seq) > seq ? uuid(last?.id) : undefined
  }
}

export function createRerunCopies(context: Context): RerunCopies {
  const read = readerOf(context, 'read the terms of a rerun')
  return {
    read: async (ids) =>
      new Map(
        (await readRows(read, context.t, ids.filter(isUuid))).flatMap(({ id, job }) =>
          job.rerunTerms ? [[id, job.rerunTerms]] : [],
        ),
      ),
    setWithheld: (id, withheld) =>
      Unit.run(context, { doing: 'count withheld sends' }, async (unit) => {
        for (const { job } of await unit.lockIds([id]))
          job.rerunTerms &&= { ...job.rerunTerms, withheld: { ...job.rerunTerms.withheld, ...withheld } }
      }),
  }
}
