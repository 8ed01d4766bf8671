/*
 * One step of a replay queues its next messages. A step waits for nothing. It ends before the first message that it cannot
 * take now, for example because another transaction has locked it, and the next step begins with that message.
 */
import { DuplicateInFlightError, IdempotencyConflictError } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import { replayedCopy } from '@litebus/core/internal'
import { lockMessages } from '../../admin/forget.ts'
import { findDuplicates } from '../../append/find-duplicates.ts'
import { keyNameOf, laneOf } from '../../append/slots.ts'
import { messageOf, type QueueRow } from '../../database/queue-row.ts'
import type { Unit } from '../../database/unit.ts'
import { appendIn } from '../../jobs/caused-messages.ts'
import { Line, State } from '../../schema/tables.ts'
import { binary, bySize, isAmong, jsonLiteral, literal, now } from '../../sql/literals.ts'
import { dateOf, integer, uuid } from '../../sql/rows.ts'
import { lockTidied } from '../change-messages.ts'
import { judge, judgeNext, type Judged, type Source, type Window } from './selection.ts'

/** What a step has queued, how many deleted payloads it has passed, and the last sequence that it has examined. */
export interface Queued {
  readonly seqs: readonly number[]
  readonly deleted: number
  readonly position: number
}

/** The transaction of a step, and the replay for which it runs. */
export interface Step extends Source {
  readonly unit: Unit
  readonly replayId: string
}

/** Rolls a step back, because a sender has written a message that concerns one of its copies. */
export class Overtaken extends Error {
  /** The number of messages before that one, which another attempt can queue. */
  readonly limit: number

  constructor(limit: number) {
    super('a sender has overtaken a step of a replay')
    this.limit = limit
  }
}

/** How many of the given rows a step has dealt with, and the rows that it has queued for them. */
interface Taken {
  readonly count: number
  readonly seqs: readonly number[]
}

/** The bodies that one step copies. */
const copiedBytes = 8 * 1024 * 1024

/** @throws Overtaken */
export async function queueNext(step: Step, rest: Window, limit: number): Promise<Queued> {
  const { rows, until } = await judgeNext(step, rest)
  const retained = rows.filter(({ verdict }) => verdict === 'retained')
  const take = step.filter.group === undefined ? republish : copyToGroup
  const { count, seqs } =
    retained.length === 0 ? { count: 0, seqs: [] } : await take(step, retained.slice(0, limit))
  const position = (retained[count]?.sequence ?? until + 1) - 1
  const deleted = rows.filter(({ verdict, sequence }) => verdict === 'deleted' && sequence <= position)
  return { seqs, deleted: deleted.length, position }
}

/** The items before the first one that fails a test. */
function takeWhile<T>(items: readonly T[], test: (item: T, index: number) => boolean): readonly T[] {
  const end = items.findIndex((item, index) => !test(item, index))
  return end === -1 ? items : items.slice(0, end)
}

/** Locks the first of these rows that are free and still have their payloads. Retention takes the same locks. */
async function lockFirst(unit: Unit, rows: readonly Judged[]): Promise<readonly Judged[]> {
  await unit.lock(
    rows.map(({ sequence }) => sequence),
    'SKIP LOCKED',
  )
  return takeWhile(rows, ({ sequence }) => (unit.get(sequence)?.line ?? Line.stripped) !== Line.stripped)
}

/**
 * With `newestOnly`, takes the mutexes of the first rows' keys. Nobody can lease those keys from here to the commit, so a
 * later message is either seen by `whileNewest`, or runs after the replayed one.
 */
async function holdKeys(
  { unit, filter }: Step,
  rows: readonly Judged[],
  laneOfRow: (row: Judged) => string | null,
): Promise<readonly Judged[]> {
  if (filter.newestOnly === undefined) return rows
  const held = new Set<string | null>(await unit.lockLanes(rows.flatMap((row) => laneOfRow(row) ?? []))).add(
    null,
  )
  return takeWhile(rows, (row) => held.has(laneOfRow(row)))
}

/** The rows before the first that a later message replaces by now. */
async function whileNewest(source: Source, rows: readonly Judged[]): Promise<readonly Judged[]> {
  const judged = await judge(source, rows)
  return takeWhile(rows, (_, index) => judged[index]?.verdict === 'retained')
}

/** Returns published rows to the line of the outbox, under their sequences. */
async function republish(step: Step, given: readonly Judged[]): Promise<Taken> {
  const { unit, t, replayId, filter } = step
  // A message that is queued for one receiver does not serve the others, so their replays wait until it is published.
  const published = takeWhile(
    await lockFirst(unit, given),
    ({ sequence }) => unit.get(sequence)?.state === State.done,
  )
  const chosen = await whileNewest(step, await holdKeys(step, published, ({ lane }) => lane))
  const rows = await lockTidied(
    unit,
    chosen.map(({ sequence }) => sequence),
  )
  const messages = takeWhile(await lockMessages(unit, rows), ({ row }, index) => row === rows[index])
  const values = messages.map(({ row, metadata }) => {
    Object.assign(row, {
      ...{ state: State.waiting, dueAt: unit.now, attempts: 0, losses: 0, job: {} },
      ...{ failures: null, failureCode: null, firstFailureAt: null },
      ...{ endedAt: null, ending: null, waitMs: null, runMs: null },
    } satisfies Partial<QueueRow>)
    unit.awake(row, unit.now)
    return `(${binary(row.id)}, 0, 0, ${jsonLiteral({ ...metadata, replayId, replayTo: filter.to })})`
  })
  for (const some of bySize(values, ({ length }) => length, 256 * 1024))
    unit.own.defer(`INSERT INTO ${t.message} (id, token, created_at, metadata) VALUES ${some.join()}
      ON DUPLICATE KEY UPDATE metadata = VALUES(metadata)`)
  return { count: messages.length, seqs: messages.map(({ row }) => row.seq) }
}

/** The condition that a queue row waits for the time that its sender has set. */
export function isDelayed(row: string): string {
  return `(${row}.state = ${literal(State.waiting)} AND ${row}.due_at > ${now} AND ${row}.generation = 0)`
}

/** Copies inbox rows to a handler group, under the ids that a send would have given them. It skips what the group has. */
async function copyToGroup(step: Step, given: readonly Judged[]): Promise<Taken> {
  const { unit, t, filter } = step
  const [fitting = []] = bySize(given, ({ size }) => size, copiedBytes)
  const held = await holdKeys(step, await lockFirst(unit, fitting), ({ message }) =>
    laneOf({ ...message, group: filter.group ?? '' }),
  )
  // A newer message in an open transaction can have a lower sequence than the copy, which would then run after it.
  const withUncommitted: Source = {
    ...step,
    read: (sql) => unit.context.probes.readUncommitted('look for newer messages', sql),
  }
  const chosen = await whileNewest(withUncommitted, held)
  const copies = await copiesOf(step, chosen)
  const fresh = await appendNew(unit, copies)
  for (const { message, original } of fresh)
    if (original)
      unit.own.defer(
        `UPDATE ${t.message} SET original = ${literal(original)} WHERE id = ${binary(message.id)}`,
      )
  const queued = await unit.lockIds(fresh.map(({ message }) => message.id))
  // The copies have their sequences now, so every sender with a lower one has inserted its message.
  const { length } = await whileNewest(withUncommitted, chosen)
  if (length < chosen.length) throw new Overtaken(length)
  return { count: chosen.length, seqs: queued.map(({ seq }) => seq) }
}

/** The copy of the row at `index` of a step. `original` is the body that its sender would repeat, if it was corrected. */
interface Copy {
  readonly index: number
  readonly message: NewMessage
  readonly original: Uint8Array | null | undefined
}

async function copiesOf(
  { unit, t, filter: { group = '' }, lineages, replayId }: Step,
  rows: readonly Judged[],
): Promise<Copy[]> {
  const found =
    await unit.read(`SELECT id, created_at, metadata, body, original, due_at, ${isDelayed('q')} AS is_delayed
    FROM ${t.queue} q FORCE INDEX (PRIMARY) STRAIGHT_JOIN ${t.message} USING (id)
    WHERE ${isAmong('seq', rows, ({ sequence }) => literal(sequence))}`)
  const byId = new Map(found.map((one) => [uuid(one.id), one]))
  return rows.flatMap(({ message: { id, contractName } }, index) => {
    const stored = byId.get(id) ?? {}
    const copy = replayedCopy(messageOf(stored), { group, lineage: lineages.get(contractName) }, replayId)
    if (copy === undefined) return []
    const delay = integer(stored.is_delayed) === 1 && { visibility: { at: dateOf(integer(stored.due_at)) } }
    const message = { ...copy, ...delay, createdAt: undefined }
    return { index, message, original: stored.original }
  })
}

/** Appends and returns the copies whose ids and idempotency keys are free. */
async function appendNew(unit: Unit, copies: readonly Copy[]): Promise<readonly Copy[]> {
  const messagesOf = (some: readonly Copy[]): NewMessage[] => some.map(({ message }) => message)
  const overtaken =
    (some: readonly Copy[]) =>
    (error: unknown): never => {
      if (!(error instanceof DuplicateInFlightError || error instanceof IdempotencyConflictError)) throw error
      throw new Overtaken(some[error.slots[0]?.index ?? 0]?.index ?? 0)
    }
  const taken = new Set(
    (await findDuplicates(unit.context, messagesOf(copies)).catch(overtaken(copies))).keys(),
  )
  const fresh = copies.filter(({ message: { id, tenantId, idempotency } }) => {
    const names = [id, keyNameOf(tenantId, idempotency?.key) ?? id]
    if (names.some((name) => taken.has(name))) return false
    for (const name of names) taken.add(name)
    return true
  })
  await appendIn(unit, messagesOf(fresh)).catch(overtaken(fresh))
  return fresh
}
