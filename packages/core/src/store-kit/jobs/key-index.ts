/*
 * Keeps the index of a workflow's business keys complete.
 *
 * Whoever stores a job or an event knows nothing of keys: it may be SQL, an earlier release, or a process without the workflow. So the
 * processes that have the workflow look for rows without entries before they rely on the index, and compute the keys of those rows.
 *
 * To keep that cheap beside many sleeping jobs, a process remembers the sequence up to which it has indexed all rows: its cursor.
 * A transaction can commit row 10 after row 11 was indexed, so the cursor only advances to the store's `settledSequence`.
 */
import type { StoredMessage } from '../../api/messages/new-message.ts'
import { cancelledByOperator } from '../stores/work-rules.ts'
import { sqlRequests } from '../../api/messages/sql-request.ts'
import type {
  IndexedRow,
  KeyEntry,
  KeyRole,
  RowKind,
  SequencedRow,
} from '../../ports/features/job-key-store.ts'
import type { InboxStore } from '../../ports/queue/message-store.ts'
import { liteBusNamespace } from '../../util/ids/deterministic-ids.ts'
import { isUuid, uuidV5 } from '../../util/ids/uuid.ts'
import { systemClock } from '../../util/time/system-clock.ts'

/** How many rows, with their payloads, are in memory at a time. */
export const keyPageSize = 100

/** How long scans may repeat the rows above a cursor before the store is asked whether it can advance. */
const advanceEveryMs = 250

/** How often the rows that this process cannot read are tried again. A lost encryption key can leave many. */
const retryEveryMs = 2000

/** Why a row has no keys, or an event has not reached all its jobs. */
export interface KeyFault {
  /** Whether it needs a correction. Otherwise a later attempt, or another process, may succeed. */
  readonly isLasting: boolean
  /** The failure code of the row. */
  readonly code: 'KEY_INVALID' | 'KEY_UNREADABLE' | 'TOO_MANY_SIGNALS' | 'JOB_REQUESTED'
  /** The text of that failure. */
  readonly reason: string
}

/** A workflow with business keys, on one inbox. */
export interface KeyedWorkflow {
  /** The inbox of its jobs and events. */
  readonly inbox: InboxStore
  /** Tells the workflow from all others. It stays the same when the workflow moves to another group. */
  readonly name: () => string
  /** Where its jobs, or its events, are stored. */
  readonly kindsOf: (side: KeySide) => readonly RowKind[]
  /** Whether SQL can send a contract. Such a message begins as a request, whose handler sends it. */
  readonly isFromSql: (contractName: string) => boolean
  /** The keys of a row. It rejects only if the store fails. */
  readonly keysOf: (
    message: StoredMessage,
    side: KeySide,
  ) => Promise<readonly { readonly role: KeyRole; readonly key: string }[] | KeyFault>
}

/** The two kinds of rows that have keys. */
export type KeySide = 'jobs' | 'events'

/** The entries of a workflow's jobs, or of its events. */
export interface KeyIndex {
  /** Indexes the rows that were committed before the call. */
  catchUp(): Promise<void>
  /** Indexes the rows below the cursor that have no entries, as after a restore of the database. */
  sweep(): Promise<void>
  /** Indexes one row. */
  add(row: SequencedRow): Promise<readonly KeyEntry[] | KeyFault>
  /** An earlier row of an event's tenant that this process could not read at its last `catchUp`. */
  findUnreadable(event: KeyEntry): (KeyFault & SequencedRow) | undefined
}

/** The `name` of a key's entries. */
export function jobKeyName(key: string): string {
  return digestOf('key', key)
}

/** No key has this name. It marks a row without keys as indexed. */
export const noKeyName = '00000000-0000-0000-0000-000000000000'

function digestOf(...parts: readonly string[]): string {
  return uuidV5(liteBusNamespace, JSON.stringify(parts))
}

/** Creates the index of one side of a workflow. */
export function createKeyIndex(workflow: KeyedWorkflow, side: KeySide): KeyIndex {
  const { inbox } = workflow
  const store = inbox.jobs.keys
  const unreadable = new Map<string, KeyFault & SequencedRow & { readonly scope: string }>()
  const scopeOf = ({ tenantId = '' }: StoredMessage): string => digestOf(workflow.name(), tenantId)
  let retriedAt = Number.NEGATIVE_INFINITY
  let cursor = { kinds: '', sequence: 0, askedAt: Number.NEGATIVE_INFINITY }

  /**
   * The earlier row whose place a row takes: the one that has moved to another group, or its request from SQL. The rerun of a job is
   * a new job.
   */
  async function predecessorOf({
    contractName,
    originalId,
    causationId = '',
    rerunId,
  }: StoredMessage): Promise<IndexedRow | undefined> {
    if (rerunId !== undefined) return undefined
    const [original] = originalId === undefined ? [] : await store.read([originalId])
    const cause =
      workflow.isFromSql(contractName) && isUuid(causationId) ? await inbox.get(causationId) : undefined
    const [request] =
      cause?.message.contractName === sqlRequests.prefix + contractName ? await store.read([causationId]) : []
    return request ? { ...request, cancelledBy: original?.cancelledBy } : original
  }

  async function entriesOf(
    message: StoredMessage,
    sequence: number,
  ): Promise<readonly KeyEntry[] | KeyFault> {
    const { id, contractName, originalId, sourceId, rerunPosition } = message
    const keys = await workflow.keysOf(message, side)
    if ('reason' in keys) return keys
    const original = await predecessorOf(message)
    const shared = {
      id,
      scope: scopeOf(message),
      position: original?.sequence ?? (side === 'events' ? rerunPosition : undefined) ?? sequence,
      origin: digestOf(contractName, sourceId ?? originalId ?? id),
      cancelledBy: original?.cancelledBy,
    }
    // The marker's scope is its own id, so that it matches nothing.
    if (keys.length === 0)
      return [{ ...shared, role: side === 'jobs' ? 'job' : 'signal', name: noKeyName, scope: id }]
    return keys.map(({ role, key }) => ({ ...shared, role, name: jobKeyName(key) }))
  }

  async function index(rows: readonly SequencedRow[]): Promise<Map<string, readonly KeyEntry[] | KeyFault>> {
    const results = new Map<string, readonly KeyEntry[] | KeyFault>()
    if (rows.length === 0) return results
    const { records } = await inbox.query({ ids: rows.map(({ id }) => id), limit: rows.length })
    const byId = new Map(records.map((record) => [record.message.id, record]))
    const faults: Parameters<typeof unreadable.set>[1][] = []
    const indexRow = async ({ id, sequence }: SequencedRow): Promise<void> => {
      const { message, payload, state, failures } = byId.get(id) ?? {}
      if (message === undefined || payload === 'deleted') return
      const result = await entriesOf(message, sequence)
      results.set(id, result)
      const hasEnded =
        state === 'succeeded' || (state === 'parked' && failures?.at(-1)?.code === cancelledByOperator.code)
      if ('reason' in result && !result.isLasting && !hasEnded)
        faults.push({ ...result, id, sequence, scope: scopeOf(message) })
    }
    await Promise.all(rows.map(indexRow))
    const entries = [...results.values()].flatMap((result) => ('reason' in result ? [] : result))
    if (entries.length > 0) await store.add(entries)
    for (const { id } of rows) unreadable.delete(id)
    for (const fault of faults) unreadable.set(fault.id, fault)
    return results
  }

  async function scan(kinds: readonly RowKind[], from: number): Promise<void> {
    for (let after: number | undefined = from; after !== undefined;) {
      const rows = await store.listUnindexed(kinds, after, keyPageSize)
      await index(rows)
      after = rows.length < keyPageSize ? undefined : rows.at(-1)?.sequence
    }
  }

  /** The cursor has passed these rows. Another process may have indexed them meanwhile. */
  async function retryUnreadable(): Promise<void> {
    if (systemClock.monotonic() < retriedAt + retryEveryMs) return
    const ids = [...unreadable.keys()]
    while (ids.length > 0) {
      const some = ids.splice(0, keyPageSize)
      const rows = (await store.read(some)).filter(({ isIndexed }) => !isIndexed)
      for (const id of some) if (!rows.some((row) => row.id === id)) unreadable.delete(id)
      await index(rows)
    }
    retriedAt = systemClock.monotonic()
  }

  async function advance(): Promise<void> {
    const kinds = workflow.kindsOf(side)
    if (kinds.length === 0) return
    const now = systemClock.monotonic()
    const from = cursor.kinds === JSON.stringify(kinds) ? cursor.sequence : 0
    const next =
      from > 0 && now < cursor.askedAt + advanceEveryMs
        ? cursor
        : { kinds: JSON.stringify(kinds), sequence: await store.settledSequence(kinds, from), askedAt: now }
    await retryUnreadable()
    await scan(kinds, Math.min(from, next.sequence))
    cursor = next
  }
  // One scan runs at a time. It may be older than a call, so the calls that it meets share the next one.
  let running = Promise.resolve()
  let following: Promise<void> | undefined
  const startNext = (): Promise<void> => {
    following = undefined
    return (running = advance())
  }

  return {
    catchUp: () => (following ??= running.then(startNext, startNext)),
    sweep: () => scan(workflow.kindsOf(side), 0),
    add: async (row) => (await index([row])).get(row.id) ?? [],
    findUnreadable: ({ scope, position }) =>
      unreadable.values().find((row) => row.scope === scope && row.sequence < position),
  }
}
