import type { Failure, StoredMessage } from '@litebus/core'
import type { Axis } from '@litebus/core/adapter'
import { blocksNoKey, failureHistoryLength, reopenedStep, defaultGroup } from '@litebus/core/internal'
import { GroupQueue } from './group-queue.ts'
import { blocksKey, insertInOrder, laneIdOf, type Lane } from './lane.ts'
import type { Row } from './row.ts'
import { History } from './history.ts'

/** Separates events within one millisecond. */
export const tickMs = 0.001

/** Everything one axis holds. The operations work on it synchronously, so each of them is atomic. */
export class AxisState {
  readonly axis: Axis
  readonly byId: Map<string, Row> = new Map<string, Row>()
  readonly byKey: Map<string, Row> = new Map<string, Row>()
  readonly groups: Map<string, GroupQueue> = new Map<string, GroupQueue>()
  readonly history: History = new History()
  /** The jobs that may be able to continue, and whether that is certain. */
  readonly wakeUps: Map<Row, boolean> = new Map<Row, boolean>()
  queued = 0
  onWakeUp: (() => void) | undefined
  onDeadLetter: ((row: Row, now: number) => void) | undefined
  onSuccess: ((row: Row, now: number) => void) | undefined
  /** Called when an unfinished row or a dead letter is deleted. */
  onPurge: ((row: Row) => void) | undefined
  #sequence = 0
  #generation = 0
  #ticket = 0
  #lastInstant = 0
  #lastCancellation = 0

  /** Builds an empty axis. */
  constructor(axis: Axis) {
    this.axis = axis
  }

  /** The next sequence number; increases with every write, committed or not. */
  nextSequence(): number {
    return ++this.#sequence
  }

  /** The next generation; never used before. */
  nextGeneration(): string {
    return String(++this.#generation)
  }

  /** The time of a signal, or of the end of a row. The clock has only milliseconds, so a fraction puts it after every earlier cancellation. */
  instant(now: number): number {
    const instant = Math.max(now, this.#lastCancellation + tickMs)
    this.#lastInstant = Math.max(this.#lastInstant, instant)
    return instant
  }

  /** The time of a cancellation, which is after every earlier {@link instant}. */
  cancellationInstant(now: number): number {
    this.#lastCancellation = Math.max(now, this.#lastInstant + tickMs)
    return this.#lastCancellation
  }

  /** Puts a row behind all that are ready by then. It must not be in a heap. */
  sendToBack(row: Row, now: number): void {
    row.queuedAt = Math.max(now, row.dueAt)
    row.ticket = ++this.#ticket
  }

  /** The queue of the group of a message or a lease request. */
  queueOf({ group = defaultGroup }: { readonly group?: string }): GroupQueue {
    const queue = this.groups.get(group) ?? new GroupQueue()
    this.groups.set(group, queue)
    return queue
  }

  /** Makes a new row visible. */
  insert(row: Row): void {
    this.byId.set(row.message.id, row)
    const key = idempotencyScopeOf(row.message)
    if (key !== undefined) this.byKey.set(key, row)
    this.enqueue(row)
  }

  /** Adds a row to the queue. */
  enqueue(row: Row): void {
    row.place = 'queue'
    row.lease = undefined
    row.lostLease = undefined
    this.queued += 1
    this.sendToBack(row, row.createdAt)
    this.lineUp(row)
  }

  /** Takes a waiting or leased row out of the lane of its ordering key for good. */
  releaseKey(row: Row): void {
    if (this.laneOf(row) === undefined) return
    this.leaveLane(row)
    row.isKeyReleased = true
    if (row.lease === undefined) this.lineUp(row)
    else this.queueOf(row.message).leased.add(row)
  }

  /** Stores a wake-up, which a later lease call applies. */
  wake(row: Row, isForced = false): void {
    this.wakeUps.set(row, isForced || this.wakeUps.get(row) === true)
    this.onWakeUp?.()
  }

  /** Deletes the ticket of one step of a job, or all its tickets. */
  dropTickets(row: Row, step?: string): void {
    if (row.hasTickets === true) for (const { tickets } of this.groups.values()) tickets.drop(row, step)
  }

  /** Takes a row out of the queue. */
  dequeue(row: Row, place: 'dead' | 'done' | 'gone'): void {
    this.wakeParent(row)
    this.dropTickets(row)
    this.queued -= 1
    row.place = place
    row.progress = undefined
    row.isStopping = undefined
    row.lease = undefined
    row.lostLease = undefined
    this.queueOf(row.message).leased.delete(row)
    this.queueOf(row.message).lost.delete(row)
    this.leaveLane(row)
  }

  /** Parks a waiting or leased row. */
  park(row: Row, failure: FailureWithText, now: number): void {
    recordFailure(row, failure, now)
    this.bury(row, now)
  }

  /** Parks a row whose last failure is recorded. */
  bury(row: Row, now: number): void {
    this.dequeue(row, 'dead')
    row.endedAt = now
    row.leftAt = this.instant(now)
    if (row.isSetAside !== true) this.history.countsAt(now, row.message.group).deadLettered += 1
    if (blocksKey(row)) this.laneOf(row)?.letters.add(row)
    if (blocksNoKey({ ...row, failure: row.failures.at(-1) })) this.skip(row)
    this.onDeadLetter?.(row, now)
  }

  /** Ends an unfinished row or a dead letter for good. It must not be in a heap. */
  cancel(row: Row, now: number): void {
    if (row.place === 'dead') this.unpark(row)
    else this.dequeue(row, 'done')
    row.place = 'done'
    row.isCancelled = true
    row.endedAt = now
    row.leftAt = this.instant(now)
    this.onSuccess?.(row, now)
  }

  /** Deletes a row permanently. */
  forget(row: Row): void {
    const { place } = row
    if (place === 'queue') this.dequeue(row, 'gone')
    if (place === 'dead') this.unpark(row)
    row.place = 'gone'
    if (place !== 'done') this.onPurge?.(row)
    this.history.forgetTexts(row.message.id)
    this.byId.delete(row.message.id)
    const key = idempotencyScopeOf(row.message)
    if (key !== undefined) this.byKey.delete(key)
  }

  /** Moves a dead letter to the history, before it is requeued or deleted. */
  unpark(row: Row): void {
    this.wakeParent(row)
    this.history.keep(row)
    row.isSetAside = false
    row.skipsCleanup = undefined
    for (const [name, step] of row.steps ?? []) row.steps?.set(name, reopenedStep(step) ?? step)
    this.unblock(row)
  }

  /** Lets the ordering key of a dead letter continue without it. */
  skip(row: Row): void {
    if (row.message.orderingKey === undefined || !blocksKey(row)) return
    row.isSetAside = true
    this.unblock(row)
  }

  /** Removes a dead letter from those that block its key. */
  unblock(row: Row): void {
    const id = laneIdOf(row.message)
    const lane = id === undefined ? undefined : this.queueOf(row.message).lanes.get(id)
    if (lane === undefined) return
    lane.letters.delete(row)
    this.dropIfEmpty(row, lane)
  }

  /** The lane of a row, made when there is none; absent without an ordering key, or after its release. */
  laneOf(row: Row): Lane | undefined {
    const id = laneIdOf(row.message)
    if (id === undefined || row.isKeyReleased === true) return undefined
    const known = this.queueOf(row.message).lanes.get(id)
    if (known !== undefined) return known
    const lane: Lane = { id, rows: [], leased: new Set(), letters: new Set() }
    this.queueOf(row.message).lanes.set(id, lane)
    return lane
  }

  private lineUp(row: Row): void {
    const lane = this.laneOf(row)
    if (lane !== undefined) insertInOrder(lane.rows, row)
    else if (row.losses > 0) this.queueOf(row.message).lost.add(row)
    else this.queueOf(row.message).due.push(row)
  }

  private leaveLane(row: Row): void {
    const lane = this.laneOf(row)
    if (lane === undefined) return
    lane.leased.delete(row)
    const index = lane.rows.indexOf(row)
    if (index >= 0) lane.rows.splice(index, 1)
    this.dropIfEmpty(row, lane)
  }

  private wakeParent(row: Row): void {
    if (row.parent !== undefined) this.wake(row.parent)
    row.parent = undefined
  }

  private dropIfEmpty(row: Row, lane: Lane): void {
    if (lane.rows.length === 0 && lane.letters.size === 0) this.queueOf(row.message).lanes.delete(lane.id)
  }
}

/** Names the idempotency key of a message within its tenant. */
export function idempotencyScopeOf(
  message: Pick<StoredMessage, 'tenantId' | 'idempotencyKey'>,
): string | undefined {
  return message.idempotencyKey === undefined
    ? undefined
    : `${message.tenantId ?? ''}\0${message.idempotencyKey}`
}

/** A failure with its error text, for operators. */
export interface FailureWithText extends Failure {
  readonly errorIdentity?: string
  /** Text of the error. */
  readonly text?: string
}

/** Adds a failed attempt to the history of a row. */
export function recordFailure(
  row: Row,
  { category, code, text, errorIdentity }: FailureWithText,
  now: number,
): void {
  const record = {
    attempt: row.attempts,
    category,
    code,
    at: new Date(now),
    ...(text === undefined ? {} : { text }),
    ...(errorIdentity === undefined ? {} : { errorIdentity }),
  }
  row.failures = [...row.failures, record].slice(-failureHistoryLength)
  row.firstFailureAt ??= now
}
