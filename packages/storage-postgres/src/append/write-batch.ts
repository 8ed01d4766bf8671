/* Inserts a batch with the SQL functions of `schema/current/append*.ts`, and resolves the ids and keys that are taken. */
import {
  DuplicateInFlightError,
  IdempotencyConflictError,
  StoreUnavailableError,
  type ConflictingSlot,
} from '@litebus/core'
import {
  assertStorable,
  decideSlot,
  type AppendResult,
  type Mutable,
  type NewMessage,
  type StoredReceipt,
} from '@litebus/core/adapter'
import { SequenceBehindError } from '../errors/internal-errors.ts'
import { refuseSequenceBehind } from '../schema/sequences.ts'
import type { AxisNames } from '../sql/names.ts'
import type { Run } from '../sql/statement.ts'
import type { WriteHow } from '../transaction/callers-transaction.ts'
import { appendCall, appendOneCall, isLarge, locksOf, type AppendCall } from './append-arguments.ts'
import { compareWithStored, keyScopeOf, readKnown, type KnownMessages } from './known-messages.ts'

/** Evaluates a SQL expression that writes, and returns its value as text. */
export type Write = (expression: string, values: readonly unknown[], how?: WriteHow) => Promise<string>

/** Dependencies of an append. */
export interface AppendContext {
  readonly axis: AxisNames
  /** Runs a read-only statement. */
  readonly run: Run
  /** Evaluates an expression that writes; see {@link WriteHow}. */
  readonly write: Write
  readonly inCommitOrder: boolean
  /** True in a caller's transaction, where a write of unknown outcome is never retried. */
  readonly trustsNewIds: boolean
  /** Undoes what this append has written, without ending the transaction. */
  readonly undo: (ids: readonly string[]) => Promise<void>
}

/** What the SQL functions return instead of the time of the write. */
const answers = {
  /** One statement is not enough, for example because a message conflicts with another. */
  needsTransaction: '?',
  /** Only the function that waits for locks can write them, for example beside a large batch. */
  mustWait: '~',
  /** Followed by the positions of the messages that other transactions are writing. */
  lockedByOthers: '!',
}

/** Chooses how to write a batch outside a transaction of the caller. */
export function planOf(messages: readonly NewMessage[]): 'oneStatement' | 'oneStatementIfNew' | 'steps' {
  if (messages.length <= 1) return 'oneStatement'
  return isLarge(messages) ? 'steps' : 'oneStatementIfNew'
}

/**
 * Writes the messages in one statement if all are new, the usual case. Returns `undefined` and writes nothing if one
 * conflicts with a stored message or another in the batch, or is locked.
 */
export async function writeIfAllNew(
  { axis, write, inCommitOrder }: Pick<AppendContext, 'axis' | 'write' | 'inCommitOrder'>,
  messages: readonly NewMessage[],
): Promise<readonly AppendResult[] | undefined> {
  assertStorable(messages)
  const call = appendCall(messages, { inCommitOrder })
  const answer = await write(...sqlOf(axis, { ...call, name: 'append_new' }))
  if (Object.values(answers).some((sign) => answer.startsWith(sign))) return undefined
  const createdAt = new Date(Number(answer))
  return messages.map((message) => ({ status: 'inserted', receipt: receiptOf(message, createdAt) }))
}

/**
 * Writes all messages or none. The first statement inserts the new ones; only slots skipped because their id or key is
 * taken are looked up, with a snapshot that sees the conflicting rows.
 */
export async function writeBatch(
  context: AppendContext,
  messages: readonly NewMessage[],
): Promise<readonly AppendResult[]> {
  if (messages.length === 0) return []
  assertStorable(messages)
  const results = new Array<AppendResult | undefined>(messages.length).fill(undefined)
  const written = new UndoableWrites(context.axis)
  const progress = { context, messages, results, written }
  try {
    for (const slots of independentRuns(messages)) await writeSlots(progress, slots)
  } catch (error) {
    if (written.ids.length > 0 && isRefusal(error)) await context.undo(written.ids)
    throw error
  } finally {
    written.end()
  }
  return results.filter((result) => result !== undefined)
}

/** Inserts the given slots or resolves them as duplicates. */
async function writeSlots(progress: Progress, slots: readonly number[]): Promise<void> {
  const { context, messages, results, written } = progress
  let open = slots
  for (let round = 1, roundsWithoutProgress = 0; open.length > 0; round += 1) {
    const before = open.length
    written.add(await insert(progress, firstOfEachIdentity(messages, open)))
    open = open.filter((slot) => results[slot] === undefined)
    if (open.length > 0) open = await resolveTaken(progress, open)
    // A slot with no conflict is skipped a second time only if its sequence number is already in use.
    if (open.length > 0 && round > 1) await refuseSequenceBehind(context.run, [context.axis])
    roundsWithoutProgress = open.length < before ? 0 : roundsWithoutProgress + 1
    if (roundsWithoutProgress === maxRoundsWithoutProgress) {
      throw new HiddenConflictError(
        `expected to read what ${String(open.length)} messages conflict with, found nothing; nothing was written. Look for triggers or row security on the store's tables`,
      )
    }
  }
}

/**
 * Splits a batch before each slot that has the id of an earlier one and another key. If the earlier one is a duplicate
 * by its key, that id is free, and the slot must be written before those behind it. Nearly every batch is one run.
 */
function independentRuns(messages: readonly NewMessage[]): readonly (readonly number[])[] {
  let run: number[] = []
  const runs = [run]
  const keyOfId = new Map<string, string>()
  for (const [slot, { id, tenantId, idempotency }] of messages.entries()) {
    const key = idempotency === undefined ? undefined : keyScopeOf(tenantId, idempotency.key)
    if ((keyOfId.get(id) ?? key) !== key) {
      runs.push((run = []))
      keyOfId.clear()
    }
    if (key !== undefined) keyOfId.set(id, key)
    run.push(slot)
  }
  return runs
}

/**
 * Rounds without progress before giving up. Retention may delete a conflicting row before its lookup, but not
 * repeatedly.
 */
const maxRoundsWithoutProgress = 10

/** Messages could be neither inserted nor found. They are not at fault, so an ingress holds them. */
class HiddenConflictError extends StoreUnavailableError {}

function isRefusal(error: unknown): boolean {
  return (
    error instanceof HiddenConflictError ||
    error instanceof IdempotencyConflictError ||
    error instanceof DuplicateInFlightError ||
    error instanceof SequenceBehindError
  )
}

/** Slots that share no id or key with an earlier slot. The rest are resolved after those have been written. */
function firstOfEachIdentity(messages: readonly NewMessage[], slots: readonly number[]): readonly number[] {
  if (slots.length === 1) return slots
  const seen = new Set<string>()
  return slots.filter((slot) => {
    const identities = identitiesOf(messages[slot])
    const isFirst = !identities.some((identity) => seen.has(identity))
    for (const identity of identities) seen.add(identity)
    return isFirst
  })
}

function identitiesOf(message: NewMessage | undefined): readonly string[] {
  if (message === undefined) return []
  const { id, tenantId, idempotency } = message
  return idempotency === undefined ? [id] : [id, `\0${keyScopeOf(tenantId, idempotency.key)}`]
}

/** What one append works on. */
interface Progress {
  readonly context: AppendContext
  readonly messages: readonly NewMessage[]
  readonly results: (AppendResult | undefined)[]
  readonly written: UndoableWrites
}

/** Inserts the new messages among the given slots, and returns their ids. */
async function insert(progress: Progress, slots: readonly number[]): Promise<string[]> {
  const { context, messages, results } = progress
  const { axis, write } = context
  const batch = slots.map((slot) => messages[slot]).filter((message) => message !== undefined)
  const [only] = batch
  const first =
    only !== undefined && batch.length === 1 ? appendOneCall(only, context) : appendCall(batch, context)
  let answer = await write(...sqlOf(axis, first))
  if (answer === answers.mustWait)
    answer = await write(...sqlOf(axis, appendCall(batch, { ...context, waits: true })))
  if (answer.startsWith(answers.lockedByOthers)) return insertUnlocked(progress, slots, answer.slice(1))
  const [created, list] = answer.split(':')
  const createdAt = new Date(Number(created))
  const places = list === undefined ? undefined : new Set(list.split(',').filter(Boolean).map(Number))
  const written: string[] = []
  for (const [place, message] of batch.entries()) {
    const slot = slots[place]
    if (slot === undefined || places?.has(place) === false) continue
    results[slot] = { status: 'inserted', receipt: receiptOf(message, createdAt) }
    written.push(message.id)
  }
  return written
}

/**
 * Continues after other transactions were found to hold locks. One that repeats a committed message holds its lock too,
 * so only a slot that is not stored is in flight. `positions` are 1-based; without any, each lock may be the one.
 */
async function insertUnlocked(
  progress: Progress,
  slots: readonly number[],
  positions: string,
): Promise<string[]> {
  const { messages, results } = progress
  const locking = slots.filter((slot) => takesLock(messages[slot]))
  const locked = new Set(
    positions === '' ? locking : positions.split(',').map((position) => slots[Number(position) - 1]),
  )
  // All are looked up, or each attempt could meet the lock of another repeat.
  const unstored = (await resolveTaken(progress, locking)).filter((slot) => locked.has(slot))
  if (unstored.length > 0 || locking.length === 0) throw inFlight(messages, unstored)
  const rest = slots.filter((slot) => results[slot] === undefined)
  return rest.length === 0 ? [] : insert(progress, rest)
}

/** Whether writing the message locks an id or a key. */
export function takesLock(message: NewMessage | undefined): boolean {
  return message !== undefined && locksOf(message) > 0
}

function sqlOf(axis: AxisNames, { name, parameters, values }: AppendCall): Parameters<Write> {
  // What a batch has written may have to be undone.
  const marks = !name.startsWith('append_one')
  return [`${axis.fn(name)}(${parameters})`, values, { marks }]
}

/** Resolves the skipped slots in order; returns those that have to be inserted again. */
async function resolveTaken(
  { context, messages, results, written }: Progress,
  open: readonly number[],
): Promise<number[]> {
  const batch = open.map((slot) => messages[slot]).filter((message) => message !== undefined)
  const known = await readKnown(context.run, context.axis, batch)
  const conflicts: ConflictingSlot[] = []
  const free: number[] = []
  for (const slot of open) {
    const message = messages[slot]
    if (message === undefined) continue
    const decision = decideSlot(
      message,
      compareWithStored(known.byId.get(message.id), message),
      byKey(known, message),
    )
    if (decision.kind === 'existing') {
      const dependency = written.dependencyOn(decision.receipt.id)
      if (dependency === 'later') throw inFlight(messages, [slot])
      if (dependency !== undefined)
        return dependency.then(() => open.filter((one) => results[one] === undefined))
      results[slot] = { status: 'existing', receipt: decision.receipt }
    } else if (decision.kind === 'conflict') conflicts.push({ index: slot, id: message.id, on: decision.on })
    else free.push(slot)
  }
  if (conflicts.length > 0) {
    throw new IdempotencyConflictError(
      `${String(conflicts.length)} of ${String(messages.length)} messages have an id or a key that is taken, for example by a message with another body, contract or topic; nothing was written`,
      conflicts,
    )
  }
  return free
}

function byKey(known: KnownMessages, message: NewMessage): ReturnType<typeof compareWithStored> {
  const { idempotency, tenantId } = message
  if (idempotency === undefined) return undefined
  return compareWithStored(known.byKey.get(keyScopeOf(tenantId, idempotency.key)), message)
}

/** The error for slots that another transaction may be writing. */
export function inFlight(messages: readonly NewMessage[], slots: readonly number[]): DuplicateInFlightError {
  const conflicting = slots.flatMap((index): ConflictingSlot[] => {
    const message = messages[index]
    if (message === undefined) return []
    return [{ index, id: message.id, on: message.idempotency === undefined ? 'id' : 'key' }]
  })
  return new DuplicateInFlightError(
    `${String(conflicting.length)} of ${String(messages.length)} messages are being written by another transaction; nothing was written`,
    conflicting,
  )
}

function receiptOf(message: NewMessage, createdAt: Date): StoredReceipt {
  const { id, contractName, contractVersion, tenantId, trace } = message
  const receipt: Mutable<StoredReceipt> = { id, contractName, contractVersion, createdAt }
  if (tenantId !== undefined) receipt.tenantId = tenantId
  if (trace !== undefined) receipt.trace = trace
  return receipt
}

/** The unfinished appends of each store, by the ids that they have inserted. */
const writersOfStores = new WeakMap<AxisNames, Map<string, UndoableWrites>>()
let started = 0

/**
 * What an append has inserted, and deletes again if the rest of its batch is refused. A concurrent append in the same
 * transaction sees these rows, and must not report its messages as duplicates of them.
 */
class UndoableWrites {
  /** The ids that were inserted. */
  readonly ids: string[] = []
  readonly #number = (started += 1)
  readonly #end = Promise.withResolvers<undefined>()
  readonly #writers: Map<string, UndoableWrites>

  /** Begins an append to the store that owns `axis`. */
  constructor(axis: AxisNames) {
    this.#writers = writersOfStores.get(axis) ?? new Map<string, UndoableWrites>()
    writersOfStores.set(axis, this.#writers)
  }

  /** Records inserted ids. */
  add(ids: readonly string[]): void {
    for (const id of ids) {
      this.ids.push(id)
      this.#writers.set(id, this)
    }
  }

  /** If another append may still delete the message, returns its end, or `later` if that append may be waiting for this one. */
  dependencyOn(id: string): Promise<undefined> | 'later' | undefined {
    const writer = this.#writers.get(id)
    if (writer === undefined || writer === this) return undefined
    return writer.#number < this.#number ? writer.#end.promise : 'later'
  }

  /** The rows are final, or were deleted. */
  end(): void {
    for (const id of this.ids) if (this.#writers.get(id) === this) this.#writers.delete(id)
    this.#end.resolve(undefined)
  }
}
