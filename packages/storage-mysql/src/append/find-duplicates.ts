/*
 * Finds the duplicates of a batch before it is inserted. An INSERT has no NOWAIT: if another open transaction has written
 * the same key, it waits, and two senders of the same keys in opposite order deadlock. So the store first reads the ids
 * and keys at READ UNCOMMITTED, on a connection of its own. A row that it finds there, but that is neither committed nor
 * the caller's own, belongs to another open transaction. The append is then refused at once.
 *
 * Two senders can still pass this check together. The INSERT of the second then waits for the first, and `append.ts`
 * finds the duplicate.
 */
import { DuplicateInFlightError, type ConflictingSlot } from '@litebus/core'
import type { NewMessage } from '@litebus/core/adapter'
import type { Context } from '../database/context.ts'
import { binary, inChunks, isAmong, literal, unionOf } from '../sql/literals.ts'
import { nameOrNull, uuid, type Read, type Run } from '../sql/rows.ts'
import { keyNameOf, learn, sentBody, type KnownMessages } from './slots.ts'

const doing = 'look for duplicates'

/**
 * Returns the stored messages that have an id or a key of the batch.
 *
 * @param own - Reads the messages that the caller's transaction has written, if there is such a transaction.
 * @throws DuplicateInFlightError
 */
export async function findDuplicates(
  { database, probes, t }: Context,
  messages: readonly NewMessage[],
  own?: Read,
): Promise<KnownMessages> {
  const known: KnownMessages = new Map()
  const keys = messages.map(({ tenantId, idempotency }) => keyNameOf(tenantId, idempotency?.key))
  /** For each id or key that anybody has written, the id of its message. */
  const written = new Map<string | null, string>()
  for (const some of inChunks([...messages.entries()])) {
    const names = some.flatMap(([index]) => keys[index] ?? [])
    const ids = some.flatMap(([, { id, idIsNew }]) => (idIsNew === true ? [] : id))
    const queries = [
      ...(names.length > 0 ? [`SELECT name, id FROM ${t.key} WHERE ${isAmong('name', names, binary)}`] : []),
      ...(ids.length > 0
        ? [`SELECT NULL AS name, id FROM ${t.message} WHERE ${isAmong('id', ids, binary)}`]
        : []),
    ]
    if (queries.length > 0)
      for (const { name, id } of await probes.readUncommitted(doing, unionOf(queries)))
        written.set(nameOrNull(name) ?? uuid(id), uuid(id))
  }
  const readers = [(sql: string) => database.read(doing, sql), ...(own === undefined ? [] : [own])]
  for (const read of readers)
    for (const ids of inChunks([...new Set(written.values())].filter((id) => !known.has(id))))
      for (const row of await read(`SELECT id, created_at, digest, metadata, ${sentBody} AS body FROM ${t.message} FORCE INDEX (PRIMARY)
        WHERE ${isAmong('id', ids, binary)} LIMIT ${literal(ids.length)}`))
        learn(known, row)
  const isInFlight = (name: string | undefined): boolean => {
    const id = written.get(name ?? null)
    return id !== undefined && !known.has(id)
  }
  const inFlight = messages.flatMap(({ id }, index): ConflictingSlot[] => {
    if (isInFlight(id)) return [{ index, id, on: 'id' }]
    return isInFlight(keys[index]) ? [{ index, id, on: 'key' }] : []
  })
  if (inFlight.length > 0)
    throw new DuplicateInFlightError(
      `Another open transaction is writing ${String(inFlight.length)} of these ids or idempotency keys: try again after it has ended. Nothing was written`,
      inFlight,
    )
  return known
}

/**
 * Forgets the duplicates that the server of this connection lacks. They were found on another connection, which may have led to
 * the source before a failover. Confirming such a message would lose it.
 */
export async function forgetAbsent(run: Run, t: Context['t'], known: KnownMessages): Promise<void> {
  const absent = new Set(known.values().map(({ metadata }) => metadata.id))
  for (const ids of inChunks([...absent])) {
    const { rows } = await run(
      `SELECT id FROM ${t.message} FORCE INDEX (PRIMARY) WHERE ${isAmong('id', ids, binary)} LIMIT ${literal(ids.length)}`,
    )
    for (const { id } of rows) absent.delete(uuid(id))
  }
  for (const [name, { metadata }] of known) if (absent.has(metadata.id)) known.delete(name)
}
