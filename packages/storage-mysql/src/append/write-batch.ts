/*
 * Inserts a batch. It runs in the application's transaction as well, which may be at REPEATABLE READ. There, a locking
 * read of a missing row and a rollback to a savepoint both leave gap locks, which block every other sender until that
 * transaction ends. So this file does neither:
 *
 * 1. It inserts the keys and then the messages with INSERT IGNORE, each in sorted order, and marks them with a token.
 * 2. If fewer rows were inserted than given, it reads the others with a lock. They exist, so no gap is locked.
 * 3. With what it has learnt, it decides the batch again, and deletes those of its own rows that are no longer wanted.
 * 4. It inserts the queue rows, in the order of the batch.
 */
import { InboxStorageError } from '@litebus/core'
import type { AppendResult, NewMessage } from '@litebus/core/adapter'
import { assertStorable, conflictError } from '@litebus/core/internal'
import { binary, bySize, deleteFrom, inChunks, isAmong, literal, randomKey } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { nameOrNull, uuid, type Run } from '../sql/rows.ts'
import { awaitingReplica } from '../database/await-replica.ts'
import {
  insertIntoQueue,
  messageValues,
  queueValues,
  readSession,
  restoring,
  type QueuedRow,
  type SessionState,
} from './inserts.ts'
import { learn, metadataOf, planSlots, receiptOf, sentBody, type KnownMessages, type Slot } from './slots.ts'

/** Where a batch is written. */
export interface Destination {
  readonly t: Tables
  readonly run: Run
  /** Present in a transaction of the store, where the last statement can travel with the commit. */
  readonly defer?: (sql: string) => void
  readonly packetBytes: number
  /** Marks the rows of this batch. No other batch may have it. @defaultValue a random number */
  readonly token?: number
  /** Called at the end if exactly one message was new. In a transaction of the store, it costs a round trip. */
  readonly onQueued?: ((row: QueuedRow) => void) | undefined
}

/** A bound on the part of a statement that is neither a body nor metadata. */
const overheadBytes = 2048

/**
 * Refuses messages that cannot be written, before anything reaches the server. The server answers a statement that
 * exceeds `max_allowed_packet` by closing the connection, which would end the caller's transaction.
 *
 * @throws InboxStorageError
 */
export function assertWritable(messages: readonly NewMessage[], packetBytes: number): void {
  assertStorable(messages)
  const largest = Math.floor((packetBytes - overheadBytes) / 2)
  for (const [index, message] of messages.entries()) {
    const size = message.body.byteLength + Buffer.byteLength(JSON.stringify(metadataOf(message)))
    if (size > largest)
      throw new InboxStorageError(
        `the store refuses message ${String(index)} of ${String(messages.length)}: expected at most ${String(largest)} bytes with its metadata, which is half of the server's max_allowed_packet, found ${String(size)}; raise that setting, or send a reference to the data`,
      )
  }
}

/**
 * The same for another value, given as SQL. `what` names it in the error.
 *
 * @throws InboxStorageError
 */
export function assertFits(what: string, sql: string, packetBytes: number): void {
  if (sql.length > packetBytes - overheadBytes)
    throw new InboxStorageError(
      `the store refuses ${what}: expected it to fit into the server's max_allowed_packet of ${String(packetBytes)} bytes, found that it needs ${String(sql.length)}; raise that setting, or store a reference to the data`,
    )
}

/**
 * Writes all messages or none. `known` has the duplicates that were found beforehand.
 *
 * @throws IdempotencyConflictError after deleting what it has inserted.
 */
export async function writeBatch(
  destination: Destination,
  messages: readonly NewMessage[],
  known: KnownMessages = new Map(),
): Promise<readonly AppendResult[]> {
  const batch = new Batch(destination, known)
  for (;;) {
    const { slots, conflicts } = planSlots(messages, known)
    const fresh = conflicts.length > 0 ? [] : slots.filter(({ isNew }) => isNew)
    await batch.keepOnly(fresh)
    if (conflicts.length > 0) throw conflictError(conflicts, messages.length)
    if ((await batch.insertKeys(fresh)) && (await batch.insertMessages(fresh))) {
      if (fresh.length === 0 && slots.length > 0) await batch.awaitReplica()
      const writtenAt = await batch.insertQueueRows(fresh)
      return slots.map(({ isNew, known: one }) => ({
        status: isNew ? 'inserted' : 'existing',
        receipt: receiptOf(one, writtenAt),
      }))
    }
  }
}

/** The rows that one call has inserted so far. */
class Batch {
  readonly #to: Destination
  readonly #known: KnownMessages
  readonly #token: string
  /** The id for each key. */
  readonly #keys = new Map<string, string>()
  /** The message for each id. */
  readonly #ids = new Map<string, NewMessage>()
  #session: SessionState | undefined

  constructor(destination: Destination, known: KnownMessages) {
    this.#to = destination
    this.#known = known
    this.#token = literal(destination.token ?? randomKey())
  }

  /** Deletes the inserted rows that belong to none of these slots. */
  async keepOnly(fresh: readonly Slot[]): Promise<void> {
    const { t, run } = this.#to
    const idOfKey = new Map(fresh.map(({ key, message }) => [key, message.id]))
    const kept = new Set(fresh.map(({ message }) => message))
    const keys = [...this.#keys].filter(([key, id]) => idOfKey.get(key) !== id).map(([key]) => key)
    const ids = [...this.#ids].filter(([, message]) => !kept.has(message)).map(([id]) => id)
    for (const some of inChunks(keys)) await run(deleteFrom(t.key, 'name', some.map(binary)))
    for (const some of inChunks(ids)) await run(deleteFrom(t.message, 'id', some.map(binary)))
    for (const key of keys) this.#keys.delete(key)
    for (const id of ids) this.#ids.delete(id)
  }

  /** Returns false if it has found duplicates, so that the batch has to be decided again. */
  async insertKeys(fresh: readonly Slot[]): Promise<boolean> {
    const { t, run } = this.#to
    const missing = fresh
      .flatMap(({ key, message }) =>
        key === undefined || this.#keys.has(key) ? [] : [{ key, id: message.id }],
      )
      .sort((a, b) => (a.key < b.key ? -1 : 1))
    let isWhole = true
    for (const some of inChunks(missing)) {
      const values = some.map(({ key, id }) => `(${binary(key)}, ${this.#token}, ${binary(id)})`)
      const { affected } = await run(`INSERT IGNORE INTO ${t.key} VALUES ${values.join()}`)
      for (const { key, id } of some) this.#keys.set(key, id)
      if (affected === some.length) continue
      const { rows } = await run(`SELECT name, id FROM ${t.key} FORCE INDEX (PRIMARY)
        WHERE ${isAmong('name', some, ({ key }) => binary(key))} AND token <> ${this.#token} ${sharing(some)}`)
      for (const { name } of rows) this.#keys.delete(nameOrNull(name) ?? '')
      await this.#learn(
        rows.map(({ id }) => uuid(id)),
        some.length - affected,
      )
      isWhole = false
    }
    return isWhole
  }

  /** Returns false if it has found duplicates, so that the batch has to be decided again. */
  async insertMessages(fresh: readonly Slot[]): Promise<boolean> {
    const { t, run, packetBytes } = this.#to
    const missing = fresh
      .filter(({ message }) => !this.#ids.has(message.id))
      .sort((a, b) => (a.message.id < b.message.id ? -1 : 1))
    let isWhole = true
    for (const chunk of inChunks(missing)) {
      const { now } = await this.#readSession()
      const rows = chunk.map(({ message, known }) => ({
        message,
        values: messageValues(message, known.metadata, this.#token, now),
      }))
      for (const some of bySize(
        rows,
        ({ values }) => values.length + 1,
        Math.min(packetBytes, 4e6) - overheadBytes,
      )) {
        const { affected } = await run(
          `INSERT IGNORE INTO ${t.message} VALUES ${some.map(({ values }) => values).join()}`,
        )
        for (const { message } of some) this.#ids.set(message.id, message)
        if (affected === some.length) continue
        await this.#learn(
          some.map(({ message }) => message.id),
          some.length - affected,
        )
        isWhole = false
      }
    }
    return isWhole
  }

  /** For a batch that consists of duplicates. */
  async awaitReplica(): Promise<void> {
    const { t, run, defer } = this.#to
    for (const sql of awaitingReplica(t))
      if (defer === undefined) await run(sql)
      else defer(sql)
  }

  /** Returns the time of the write. */
  async insertQueueRows(fresh: readonly Slot[]): Promise<number> {
    if (fresh.length === 0) return 0
    const { t, run, defer, packetBytes, onQueued } = this.#to
    const [only] = fresh.length === 1 && onQueued !== undefined ? fresh : []
    let seq = 0
    const session = await this.#readSession()
    const rows = fresh.map(({ message }) => queueValues(message, session.now))
    for (const some of bySize(rows, ({ length }) => length + 1, Math.min(packetBytes, 4e6) - overheadBytes))
      if (defer === undefined || only !== undefined) seq = (await run(insertIntoQueue(t, some))).insertId
      else defer(insertIntoQueue(t, some))
    // Only a transaction of the application has no `defer`.
    if (defer === undefined) await run(`DO ${restoring(session)}`)
    if (only !== undefined) onQueued?.({ seq, message: only.message, writtenAt: session.now })
    return session.now
  }

  async #readSession(): Promise<SessionState> {
    return (this.#session ??= await readSession(this.#to.run))
  }

  /**
   * Called when an INSERT IGNORE has skipped `expected` rows as duplicates. Reads the messages with these `ids` that were
   * stored before this call, and adds them to the known messages. It tells them from its own rows by their token.
   */
  async #learn(ids: readonly string[], expected: number): Promise<void> {
    const { t, run } = this.#to
    // Only a locking read sees what was committed after the snapshot of the transaction.
    const { rows } =
      await run(`SELECT created_at, digest, metadata, ${sentBody} AS body FROM ${t.message} FORCE INDEX (PRIMARY)
      WHERE ${isAmong('id', ids, binary)} AND token <> ${this.#token} ${sharing(ids)}`)
    // IGNORE hides other faults too. Without this check, a key whose message somebody has deleted would loop for ever.
    if (rows.length === 0)
      throw new Error(
        `expected to find ${String(expected)} duplicates in ${t.message}, found none: the tables were changed by hand`,
      )
    for (const row of rows) this.#ids.delete(learn(this.#known, row).metadata.id)
  }
}

/** The end of a locking read. Without a limit of its own, it would obey the `sql_select_limit` of the session. */
function sharing({ length }: readonly unknown[]): string {
  return `LIMIT ${literal(length)} LOCK IN SHARE MODE`
}
