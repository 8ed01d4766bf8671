/* Erases the content of messages, timers and sagas. SQL finds the candidates, and the rules of core decide. */
import type {
  ActionNote,
  Axis,
  ErasureCounts,
  NewMessage,
  SagaRecord,
  TracedErasure,
  WorkErasure,
} from '@litebus/core/adapter'
import {
  addedIdsOf,
  erasedSaga,
  erases,
  erasureMatcher,
  isSelectedTimer,
  keyIdOf,
  keyIdsOf,
  unreadableContract,
  type ErasureKind,
} from '@litebus/core/internal'
import { lockMessages } from '../admin/forget.ts'
import {
  headBytes,
  isReport,
  operatorsReader,
  readKeyIds,
  readMessages,
  reportPrefixes,
  scanSequences,
  type Scan,
} from '../admin/seen-messages.ts'
import { strip } from '../admin/strip.ts'
import type { Context } from '../database/context.ts'
import { isDeadLetter, isQueued, type QueueRow } from '../database/queue-row.ts'
import type { Unit } from '../database/unit.ts'
import { endAsCancelled } from '../jobs/families.ts'
import { lockSaga, sagaOf, saveSaga } from '../sagas/saga-rows.ts'
import { Line, State } from '../schema/tables.ts'
import { allOf, binary, deleteFrom, inChunks, literal, nameOf } from '../sql/literals.ts'
import { nameOrNull } from '../sql/rows.ts'
import { tenantOfRow } from '../sql/tenant-column.ts'
import { audit } from './actions.ts'
import { lockTidied, operate } from './change-messages.ts'
import { cancelTimeouts } from './change-service.ts'
import { changeTimer, scanTimers } from './pending-timers.ts'
import { hasIds, pathsToIds, trailOf } from './trail.ts'

type Counts = { -readonly [Kind in ErasureKind]?: number }

export function createErasing(axes: Readonly<Record<Axis, Context>>): WorkErasure {
  const { inbox, outbox } = axes
  const add = (counts: Counts, kind: ErasureKind | undefined): void => {
    if (kind !== undefined) counts[kind] = (counts[kind] ?? 0) + 1
  }
  return {
    trailOf: (...given) => trailOf(axes, ...given),
    async *sagasChangedBy(ids) {
      for await (const record of scanSagas(inbox, undefined))
        if (record.progress.steps.some(({ messageId }) => ids.has(messageId))) yield record
    },
    async countErasable(selection): Promise<ErasureCounts> {
      const counts: Counts = {}
      for await (const record of scanSagas(inbox, selection.tenant))
        add(counts, changeOf(selection, record)?.kind)
      const { size } = await selectTimers(inbox, selection)
      if (size > 0) counts.timers = size
      for (const context of [inbox, outbox])
        for await (const rows of selectRows(context, selection))
          for (const row of rows) add(counts, kindOf(row))
      return counts
    },
    async erase(erasure, note) {
      const counts: Counts = {}
      await operate(inbox, ({ own, t }) => {
        audit(own, t, { ...note, action: 'erase', axis: 'inbox', messageIds: [] }, erasure)
        return Promise.resolve()
      })
      for await (const record of scanSagas(inbox, erasure.tenant))
        if (changeOf(erasure, record) !== undefined)
          add(counts, await operate(inbox, (unit) => eraseSaga(unit, record, erasure)))
      for (const name of erases(erasure, 'timers') ? await selectTimers(inbox, erasure) : []) {
        const id = await operate(inbox, ({ own }) =>
          changeTimer(inbox, own, name, (timer, message) => (hasTimer(erasure, message) ? undefined : timer)),
        )
        if (id !== undefined) add(counts, 'timers')
      }
      for (const context of [inbox, outbox])
        for await (const rows of selectRows(context, erasure)) {
          const seqs = rows.filter((row) => erases(erasure, kindOf(row))).map(({ seq }) => seq)
          if (seqs.length === 0) continue
          for (const kind of await operate(context, (unit) => eraseRows(unit, seqs, erasure, note)))
            add(counts, kind)
        }
      return counts
    },
  }
}

/** Reads the instances that have a state, with only the beginning of that. */
export async function* scanSagas(context: Context, tenant: string | undefined): AsyncGenerator<SagaRecord> {
  const pageSize = 500
  for (let after: string | undefined, isFull = true; isFull;) {
    const isWanted = allOf([
      'body IS NOT NULL',
      tenant !== undefined && `tenant = ${literal(tenant)}`,
      after !== undefined && `name > ${binary(after)}`,
    ])
    const rows = await operatorsReader(context)(`SELECT name, doc, LEFT(body, ${literal(headBytes)}) AS body
      FROM ${context.t.saga} WHERE ${isWanted} ORDER BY name LIMIT ${literal(pageSize)}`)
    yield* rows.flatMap((row) => sagaOf(row) ?? [])
    after = nameOrNull(rows.at(-1)?.name) ?? undefined
    isFull = rows.length === pageSize
  }
}

function changeOf(selection: TracedErasure, record: SagaRecord): ReturnType<typeof erasedSaga> {
  return record.body && erasedSaga(selection, record, keyIdOf(record.body))
}

async function eraseSaga(
  unit: Unit,
  seen: SagaRecord,
  erasure: TracedErasure,
): Promise<ErasureKind | undefined> {
  const { context, own, t } = unit
  const record = await lockSaga(own.run, t, seen)
  const change = record && changeOf(erasure, record)
  if (record === undefined || change === undefined || !erases(erasure, change.kind)) return undefined
  await saveSaga(context, own.run, change.record, [])
  // The report of a job would copy its payload.
  for (const { job } of await unit.lockFound(`SELECT seq FROM ${t.side} WHERE saga = ${binary(record.id)}`))
    job.saga = undefined
  if (record.status === 'running') await cancelTimeouts(context, own, record)
  return change.kind
}

function hasTimer(selection: TracedErasure, message: NewMessage): boolean {
  return isSelectedTimer(selection, { ...message, keyIds: keyIdsOf(message) })
}

/** The names of the selected timers. */
async function selectTimers(context: Context, selection: TracedErasure): Promise<Set<string>> {
  const names = new Set<string>()
  for await (const { name, message } of scanTimers(context)) if (hasTimer(selection, message)) names.add(name)
  return names
}

async function* selectRows(context: Context, selection: TracedErasure): AsyncGenerator<readonly QueueRow[]> {
  const matches = erasureMatcher(selection)
  for await (const seqs of candidateSequences(context, selection)) {
    const page = await readMessages(context, seqs)
    const keysOf = selection.encryptionKey === undefined ? () => [] : await readKeyIds(context, page)
    yield page
      .filter((seen) => matches({ message: seen.record.message, digest: seen.digest, keyIds: keysOf(seen) }))
      .map(({ row }) => row)
  }
}

/**
 * Merges the rows that an erasure may select with those on its trail. A parent and its children then usually share a batch,
 * so that the children are erased in the state in which the plan has counted them.
 */
async function* candidateSequences(
  context: Context,
  selection: TracedErasure,
): AsyncGenerator<readonly number[]> {
  let waiting: number[] = []
  for (const ids of inChunks([...addedIdsOf(selection)]))
    for await (const seqs of scanSequences(context, { selection: { ids } })) waiting.push(...seqs)
  const pageSize = 500
  for await (const seqs of scanSequences(context, { ...candidatesOf(selection), pageSize })) {
    const all = [...new Set([...waiting, ...seqs])].sort((a, b) => a - b)
    const last = seqs[pageSize - 1] ?? Infinity
    yield* inChunks(all.filter((seq) => seq <= last))
    waiting = all.filter((seq) => seq > last)
  }
}

/** A scan that has every message which an erasure selects by its own fields. */
function candidatesOf(selection: TracedErasure): Scan {
  const { tenant, orderingKey, encryptionKey } = selection
  const { name: unreadable } = unreadableContract
  const hasAddress = allOf([
    hasIds(selection),
    orderingKey !== undefined && `(ordering_key = ${binary(nameOf(orderingKey))} OR ${isReport})`,
  ])
  const isRemnant = encryptionKey === undefined ? `line = ${literal(Line.stripped)}` : 'FALSE'
  const mayMatch = allOf([
    tenant !== undefined && `${tenantOfRow} = ${literal(tenant)}`,
    `(${hasAddress} OR ${isRemnant})`,
  ])
  return {
    selection: {},
    // The address of an unreadable delivery is only in its headers.
    where: `NOT digest <=> '' AND (${mayMatch} OR contract = ${literal(unreadable)})`,
    async paths(paths) {
      const deliveries = await paths.ofKinds(({ contract }) => contract === unreadable)
      if (tenant !== undefined) return [...deliveries, ...(await paths.ofTenants([tenant]))]
      const others = [...deliveries, paths.inLines(isRemnant)]
      const byIds = pathsToIds(paths, selection)
      if (byIds !== undefined) return [...others, ...byIds]
      if (orderingKey === undefined) return [paths.all()]
      const reports = await paths.ofKinds(({ contract }) =>
        reportPrefixes.some((one) => contract.startsWith(one)),
      )
      return [...others, ...reports, paths.named('ordering_key', [orderingKey])]
    },
  }
}

function kindOf(row: QueueRow): ErasureKind {
  if (row.line === Line.stripped) return 'remnants'
  if (isQueued(row)) return 'unfinishedMessages'
  return isDeadLetter(row) ? 'deadLetters' : 'finishedMessages'
}

/** Returns the kind of each erased row. A row that an open transaction has found as a duplicate remains. */
async function eraseRows(
  unit: Unit,
  seqs: readonly number[],
  erasure: TracedErasure,
  note: ActionNote,
): Promise<ErasureKind[]> {
  const locked = (await lockTidied(unit, seqs)).filter((row) => erases(erasure, kindOf(row)))
  const rows = (await lockMessages(unit, locked)).map(({ row }) => row)
  const kinds = rows.map(kindOf)
  const messageIds = rows.filter(({ line }) => line !== Line.stripped).map(({ id }) => id)
  const lanes = await unit.lockLanes(
    rows.flatMap(({ lane, line }) => (lane !== null && line < Line.done ? lane : [])),
    'NOWAIT',
  )
  for (const row of rows) if (row.state !== State.done) endAsCancelled(unit, row)
  await unit.applyRules()
  await strip(unit, rows, { keepsGroup: true, isErased: true })
  if (unit.context.axis === 'inbox')
    unit.own.defer(
      deleteFrom(
        unit.t.lookup,
        'id',
        rows.map(({ id }) => binary(id)),
      ),
    )
  await unit.wakeHeads(lanes)
  const record = { ...note, action: 'erase', axis: unit.context.axis, messageIds } as const
  // The first batch of the erasure has recorded its trail.
  if (messageIds.length > 0) audit(unit.own, unit.t, record, { ...erasure, trail: undefined })
  return kinds
}
