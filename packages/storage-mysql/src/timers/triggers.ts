/*
 * A trigger is a request for a unique or debounced job. It is an inserted row, so concurrent requests never wait for each
 * other. A later transaction of the store merges it into its timer, under the timer's lock.
 */
import type { Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import { binary, deleteFrom, inChunks, isAmong, literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, nameOrNull, parsed, rowsOf, type Read, type Row } from '../sql/rows.ts'
import type { Writer } from '../transaction/write-in.ts'
import { passPayload } from './pass-payload.ts'
import {
  join,
  replace,
  type Answer,
  type EncodedMessage,
  type IsQueued,
  type Timer,
  type TimerDocument,
} from './timer-document.ts'
import {
  cellOf,
  endingJob,
  forgetting,
  readDocuments,
  readRowStates,
  savingOf,
  type Documents,
} from './timer-table.ts'

/** The document of a trigger. */
export interface Trigger extends Timer {
  readonly message: EncodedMessage
  /** The id in the receipt of its caller. */
  readonly receiptId: string
  readonly isJob: boolean
  /** Present if it was written in a transaction of the application, which recognizes it by this number. */
  readonly token?: number | undefined
}

/** A row of the table `trigger`. */
export interface StoredTrigger {
  readonly n: number
  readonly name: string
  readonly trigger: Trigger
}

/** How many triggers one statement reads. */
const batchSize = 2000

async function readTriggers(
  read: Read,
  t: Tables,
  names: readonly string[],
  columns = 'n, name, doc',
): Promise<Row[]> {
  const rows: Row[] = []
  for (const some of inChunks(names))
    rows.push(
      ...(await read(`SELECT ${columns} FROM ${t.trigger} FORCE INDEX (name) WHERE ${isAmong('name', some, binary)}
      ORDER BY name, n LIMIT ${literal(5 * batchSize)}`)),
    )
  return rows
}

function storedOf({ n, name, doc }: Row): StoredTrigger {
  return { n: integer(n), name: nameOrNull(name) ?? '', trigger: parsed(doc) as Trigger }
}

/** The triggers of some timers that a transaction sees: those that are committed, and its own. Each list is in order. */
export async function triggersSeenBy(
  { latest, uncommitted, joined }: Writer,
  t: Tables,
  names: readonly string[],
): Promise<{ readonly committed: readonly StoredTrigger[]; readonly own: readonly StoredTrigger[] }> {
  if (joined === undefined)
    return { committed: (await readTriggers(latest, t, names)).map(storedOf), own: [] }
  // Unlike the committed rows, these lack the triggers that the caller's transaction has deleted.
  const existing = (await readTriggers(uncommitted, t, names)).map(storedOf)
  if (existing.length === 0) return { committed: [], own: [] }
  const isCommitted = new Set((await readTriggers(latest, t, names, 'n')).map(({ n }) => integer(n)))
  return {
    committed: existing.filter(({ n }) => isCommitted.has(n)),
    own: existing.filter(({ n, trigger }) => !isCommitted.has(n) && joined.tokens.has(trigger.token)),
  }
}

/** Applies a trigger to a document. Returns the statements for the cells that this changes. */
export function absorb(
  t: Tables,
  doc: TimerDocument,
  { receiptId, isJob, ...timer }: Trigger,
  isQueued: IsQueued,
): string[] {
  const next = { ...timer, token: undefined }
  const old = doc.timer
  const { messageId: movedTo, isJoined }: Answer = join(doc, next, isQueued) ?? replace(doc, next, isQueued)
  const { id, contractName } = next.message
  return [
    ...freeing(t, isJoined === true ? next : old, movedTo),
    // Its caller holds a receipt with an id that no message is going to have.
    ...(isJoined === true && isJob && receiptId === id && id !== movedTo
      ? [endingJob(t, { id, contractName, state: 'succeeded', movedTo })]
      : []),
  ]
}

/** The statement that frees the reserved id of a pending timer that is not going to fire, unless that id is still `used`. */
export function freeing(t: Tables, timer: Timer | undefined, used?: string): string[] {
  const { message, hasReservedId = false } = timer ?? {}
  return hasReservedId && message !== undefined && message.id !== used
    ? [forgetting(t, cellOf.reservation(message.id))]
    : []
}

export function deleting(t: Tables, triggers: readonly StoredTrigger[]): string[] {
  return [...inChunks(triggers)].map((some) =>
    deleteFrom(
      t.trigger,
      'n',
      some.map(({ n }) => literal(n)),
    ),
  )
}

/** Locks timers in a transaction of the store, and merges their triggers. The caller has to save the documents. */
export async function lockMerged(
  own: OwnTransaction,
  t: Tables,
  names: readonly string[],
  onLocked: 'NOWAIT' | 'SKIP LOCKED',
): Promise<Documents> {
  const read = rowsOf(own.run)
  const documents = await readDocuments(read, t, names, `FOR UPDATE ${onLocked}`)
  const triggers = (await readTriggers(read, t, [...documents.keys()])).map(storedOf)
  if (triggers.length === 0) return documents
  const { isQueued } = await readRowStates(read, t, documents.values())
  const latest = new Map(triggers.map(({ name, trigger }) => [name, trigger]))
  for (const [name, doc] of documents) {
    const trigger = latest.get(name)
    if (trigger !== undefined) await passPayload(own, t, doc, trigger, isQueued)
  }
  for (const { name, trigger } of triggers) {
    const doc = documents.get(name)
    if (doc !== undefined) absorb(t, doc, trigger, isQueued).forEach(own.defer)
  }
  deleting(t, triggers).forEach(own.defer)
  return documents
}

/** Merges the triggers of these timers, unless a timer is locked. Returns the number of timers that it has changed. */
export async function mergeInto(context: Context, given: readonly string[]): Promise<number> {
  const { t, database, probes } = context
  const doing = 'merge the requests for unique jobs'
  const names = [...new Set(given)].sort()
  if (names.length === 0) return 0
  // An insert would wait for a timer that an open transaction has created.
  const known = await readDocuments((sql) => probes.readUncommitted(doing, sql), t, names)
  return database.transaction(doing, async (own) => {
    const missing = names.filter((name) => !known.has(name)).map((name) => `(${binary(name)})`)
    if (missing.length > 0) own.defer(`INSERT IGNORE INTO ${t.timer} (name) VALUES ${missing.join()}`)
    const documents = await lockMerged(own, t, names, 'SKIP LOCKED')
    ;(await savingOf(context, documents)).forEach(own.defer)
    return documents.size
  })
}

/** Implements `TimerStore.merge`. The triggers of a locked timer cannot hide those behind them, since it reads on. */
export async function merge(context: Context): Promise<boolean> {
  await context.ready()
  for (let after = 0; ;) {
    const rows = await context.database.read(
      'find the requests for unique jobs',
      `SELECT n, name FROM ${context.t.trigger} WHERE n > ${literal(after)} ORDER BY n LIMIT ${literal(batchSize)}`,
    )
    const merged = await mergeInto(
      context,
      rows.map(({ name }) => nameOrNull(name) ?? ''),
    )
    if (rows.length < batchSize || merged > 0) return rows.length === batchSize
    after = integer(rows.at(-1)?.n)
  }
}
