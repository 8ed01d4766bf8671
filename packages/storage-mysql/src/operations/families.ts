/* Lets operators see and change parents and their child jobs together. */
import { isDeepStrictEqual } from 'node:util'
import type { ActionNote, FamilyMember, FamilyStore, Rewind, StepRecord } from '@litebus/core/adapter'
import { isAbortedStep, isUuid, onCancelOf, effectsOfRewind } from '@litebus/core/internal'
import { requeue } from '../admin/change-messages.ts'
import { firstMessages, operatorsReader } from '../admin/seen-messages.ts'
import { hasJson } from '../database/selection-sql.ts'
import { lockCell, saveCell } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import {
  endingIn,
  isCancelledByOperator,
  isDeadLetter,
  isQueued,
  type Metadata,
  type QueueRow,
} from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { cancelChildren, recordChildren, rewriteStep, stepsOf } from '../jobs/families.ts'
import { homeOf, mailboxOf, readRows, readSteps, readUnreceived, type SeenRow } from '../database/job-rows.ts'
import type { Mailbox } from '../jobs/signals.ts'
import { State } from '../schema/tables.ts'
import { binary, deleteFrom, inChunks, isAmong, literal, nameOf, now } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, parsed, uuid, type Read } from '../sql/rows.ts'
import { audit } from './actions.ts'
import { lockTidied, operate, scanOfChange } from './change-messages.ts'
import { queueCopies } from './reruns.ts'

export function createFamilies(context: Context): FamilyStore {
  const { t } = context
  const read = operatorsReader(context)
  async function withRow(
    id: string,
    work: (unit: Unit, row: QueueRow) => Promise<boolean>,
  ): Promise<boolean> {
    const seqs = (await readRows(read, t, [id])).map(({ seq }) => seq)
    return operate(context, async (unit) => {
      const [row] = await lockTidied(unit, seqs)
      return row !== undefined && work(unit, row)
    })
  }
  return {
    read: (ids) => readMembers(read, t, ids.filter(isUuid)),
    parentsOf: (ids) => parentsOf(read, t, ids.filter(isUuid)),
    async select(change, limit) {
      if (change.axis !== 'inbox') return []
      const scan = scanOfChange(change)
      const isMember = [
        hasJson('job', '"hasSteps":true'),
        hasJson('job', '"workflow":'),
        `EXISTS (SELECT 1 FROM ${t.child} c WHERE c.id = q.id)`,
        `EXISTS (SELECT 1 FROM ${t.child} c WHERE c.name = m.source)`,
      ]
      const where = `${scan.where} AND (${isMember.join(' OR ')})`
      return (await firstMessages(context, { ...scan, where }, limit)).map(({ row }) => row.id)
    },
    async reopenChildren(id) {
      await withRow(id, async (unit, row) => {
        if (row.state !== State.waiting || row.owner !== null) return false
        for (const step of await stepsOf(unit, row))
          if (step.hasFailures === true && !isAbortedStep(step))
            rewriteStep(unit, row, { ...step, endedAt: undefined })
        unit.note(row.seq, { isForced: true })
        return true
      })
    },
    rewind: (change, note) =>
      withRow(change.source.id, async (unit, source) => {
        const [member] = await readMembers(unit.read, t, [source.id])
        // The caller's copy may have passed through JSON.
        const isUnchanged = isDeepStrictEqual(
          parsed(JSON.stringify(member)),
          parsed(JSON.stringify(change.source)),
        )
        return isUnchanged && source.state !== State.leased && rewind(unit, source, change, note)
      }),
    replaceValue: (id, name, former, value) =>
      withRow(id, async (unit, row) => {
        const step = (await stepsOf(unit, row)).find((one) => one.name === name)
        if (step?.value !== former || row.owner !== null) return false
        rewriteStep(unit, row, { ...step, value })
        return true
      }),
  }
}

async function readMembers(read: Read, t: Tables, ids: readonly string[]): Promise<FamilyMember[]> {
  const members = new Map<string, FamilyMember>()
  for (const some of inChunks(ids)) {
    const found = await read(`SELECT id, metadata, digest = '' AS is_erased, ${now} AS now FROM ${t.message}
      WHERE ${isAmong('id', some, binary)}`)
    const messages = new Map(found.map((one) => [uuid(one.id), one]))
    for (const row of await readRows(read, t, some)) {
      const { metadata, is_erased: isErased, now: time } = messages.get(row.id) ?? {}
      const { sourceId, tenantId, orderingKey, correlationId } = (parsed(metadata) ?? {}) as Partial<Metadata>
      const { id, contractName, job } = row
      const steps = job.hasSteps === true || job.workflow !== undefined ? await readSteps(read, t, row) : []
      const unread = isQueued(row) ? (await readUnreceived(read, t, row, steps)).map(({ name }) => name) : []
      members.set(id, {
        ...{ id, sourceId, contractName, tenantId, orderingKey, correlationId },
        state: stateOf(row, integer(time)),
        movedTo: endingIn(row).movedTo,
        isErased: integer(isErased) === 1,
        isWorkflow: job.workflow !== undefined,
        ...(isQueued(row) && row.job.workflow && { onCancel: onCancelOf(row.job) }),
        hasCancellation: job.workflow?.cancelledAt !== undefined,
        ...(unread.length > 0 && { unreadSignals: [...new Set(unread)].sort() }),
        ...(row.stateName === 'leased' &&
          job.current?.activity === 'running' && { runningStep: job.current.name }),
        steps: steps.map(({ value, ...step }) => ({ ...step, hasValue: value !== undefined })),
      })
    }
  }
  return ids.flatMap((id) => members.get(id) ?? [])
}

function stateOf(row: SeenRow, time: number): FamilyMember['state'] {
  if (isDeadLetter(row)) return isCancelledByOperator(row) ? 'setAside' : 'failed'
  if (row.state === State.done) return endingIn(row).isCancelled === true ? 'cancelled' : 'succeeded'
  if (row.stateName === 'leased') return 'leased'
  return row.dueAt > time ? 'delayed' : 'due'
}

/** The table `child` still has the children of deleted steps, so the steps themselves decide. */
async function parentsOf(read: Read, t: Tables, ids: readonly string[]): Promise<string[]> {
  const wanted = new Set(ids)
  const homes = new Set<string>()
  for (const some of inChunks(ids))
    for (const { home } of await read(`SELECT home FROM ${t.child} WHERE ${isAmong('id', some, binary)}`))
      homes.add(uuid(home))
  const parents: SeenRow[] = []
  for (let next = [...homes]; next.length > 0;) {
    const rows = await readRows(read, t, next)
    next = rows.flatMap((row) => (row.job.hasMoved === true ? (endingIn(row).movedTo ?? []) : []))
    for (const row of rows)
      if (childrenOf(await readSteps(read, t, row)).some((id) => wanted.has(id))) parents.push(row)
  }
  return parents.sort((a, b) => a.seq - b.seq).map(({ id }) => id)
}

function childrenOf(steps: readonly StepRecord[]): string[] {
  return steps.flatMap(({ children = [] }) => children)
}

/** See `FamilyStore.rewind`. The source is unchanged, and has no lease. */
async function rewind(unit: Unit, source: QueueRow, change: Rewind, note: ActionNote): Promise<boolean> {
  const { id, rerun, revived, cancelled } = change
  const row = source.state === State.done ? await queueCopy(unit, source, change, note) : source
  if (row === undefined) return false
  await changeSteps(unit, row, change)
  if (isQueued(source)) {
    row.attempts = 0
    unit.lineUp(row, 0)
  }
  const requeued = [...(row === source ? [id] : []), ...revived]
  await unit.applyRules()
  for (const one of await unit.lockIds(requeued)) if (isDeadLetter(one)) await requeue(unit, one)
  const messageIds = [...requeued, ...cancelled]
  if (messageIds.length > 0)
    audit(unit.own, unit.t, {
      ...note,
      action: 'runNow',
      rerunId: rerun.rerunId,
      axis: 'inbox',
      messageIds,
      effects: effectsOfRewind(change, messageIds),
    })
  return true
}

/** Queues a copy of the message that has the steps and signals of `source`. */
async function queueCopy(
  unit: Unit,
  source: QueueRow,
  { id, rerun }: Rewind,
  note: ActionNote,
): Promise<QueueRow | undefined> {
  const { t, own } = unit
  const [copy] = await queueCopies(unit, await unit.lockIds([id]), rerun, note)
  if (copy === undefined) return undefined
  const steps = await stepsOf(unit, source)
  for (const step of steps) rewriteStep(unit, copy, step)
  recordChildren(unit, copy, childrenOf(steps))
  for (const { position, doc } of await unit.read(
    `SELECT position, doc FROM ${t.signal} WHERE home = ${binary(homeOf(source))}`,
  ))
    own.defer(
      `INSERT IGNORE INTO ${t.signal} VALUES (${binary(homeOf(copy))}, ${literal(integer(position))}, ${literal(doc)})`,
    )
  const mailbox = await lockCell(own.run, t, mailboxOf(source), { isTransient: true })
  await lockCell(own.run, t, mailboxOf(copy))
  own.defer(saveCell(t, mailboxOf(copy), mailbox.doc))
  Object.assign(copy.job, structuredClone({ hasWriter: source.job.hasWriter, workflow: source.job.workflow }))
  return copy
}

async function changeSteps(
  unit: Unit,
  row: QueueRow,
  { removed, reopened, usedSignals, repeated }: Rewind,
): Promise<void> {
  const { t, own } = unit
  const home = [binary(homeOf(row))]
  const steps = new Map((await stepsOf(unit, row)).map((step) => [step.name, step]))
  await cancelChildren(
    unit,
    row,
    removed.flatMap((name) => steps.get(name) ?? []),
  )
  own.defer(
    `${deleteFrom(t.step, 'home', home)} WHERE ${isAmong('name', removed, (name) => binary(nameOf(name)))}`,
  )
  const step = reopened === undefined || removed.includes(reopened) ? undefined : steps.get(reopened)
  if (step !== undefined)
    rewriteStep(unit, row, { ...step, endedAt: undefined, failureCode: undefined, hasFailures: true })
  if (row.job.workflow !== undefined)
    Object.assign(row.job.workflow, { isRepaired: true, cancelledAt: undefined })
  const mailbox = ((await lockCell(own.run, t, mailboxOf(row))).doc ?? {}) as Mailbox
  own.defer(
    saveCell(t, mailboxOf(row), {
      ...mailbox,
      closed: mailbox.closed?.filter(([name]) => !removed.includes(name)),
    }),
  )
  // The mailbox keeps their ids, so that a repeated send is still recognized.
  own.defer(`${deleteFrom(t.signal, 'home', home)} WHERE ${isAmong('position', usedSignals, literal)}`)
  const first = { name: '', kind: 'correction', position: 0, startedAt: Math.floor(unit.now / 1000) } as const
  rewriteStep(unit, row, { ...first, ...steps.get(''), rewind: repeated })
  row.job.current = undefined
}
