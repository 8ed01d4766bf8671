/*
 * Brings events to the jobs of a workflow by their business keys.
 *
 * The rule: an event reaches every unfinished job that has its key and its tenant, and that was stored before it.
 *
 * Two parties apply an event, and whoever comes first has the effect. The event's own handler applies it to all its jobs. And each run
 * of a job first applies the events whose handlers have not finished, so a due sleep cannot overtake them. Cancellations and signals
 * are idempotent, so neither party needs a transaction. Both apply the open events of a job in their order, so signals keep it.
 */
import type { StoredMessage } from '../../api/messages/new-message.ts'
import { sqlRequests } from '../../api/messages/sql-request.ts'
import type { KeyEntry, KeyMatch, SequencedRow } from '../../ports/features/job-key-store.ts'
import type { NewSignal } from '../../ports/features/workflow-store.ts'
import { liteBusNamespace } from '../../util/ids/deterministic-ids.ts'
import { uuidV5 } from '../../util/ids/uuid.ts'
import { createKeyIndex, keyPageSize, noKeyName, type KeyedWorkflow, type KeyFault } from './key-index.ts'

/** The jobs that an event changes at the same time, each of which takes a connection. */
const parallelJobs = 4

/** A workflow with business keys, and how its events become signals. */
export interface RoutedWorkflow extends KeyedWorkflow {
  /** The name of the contract of its jobs. */
  readonly jobName: string
  /** The stored form of an event as a signal. */
  readonly signalOf: (event: StoredMessage) => Promise<Pick<NewSignal, 'value' | 'limits'>>
}

/** The business keys of one workflow. */
export interface KeyRouter {
  /** Applies an event to all its jobs. After a fault, the event must not succeed: it has reached only the other jobs. */
  deliver(event: SequencedRow, signal?: AbortSignal): Promise<KeyFault | undefined>
  /** Applies the events of a job that is about to run. A fault means that the job has no valid keys. */
  prepare(jobId: string): Promise<KeyFault | undefined>
  /** Indexes the jobs that have been stored so far. */
  catchUp(): Promise<void>
  /** See `KeyIndex.sweep`. */
  sweep(): Promise<void>
}

/** Creates the router of a workflow. */
export function createKeyRouter(workflow: RoutedWorkflow): KeyRouter {
  const { inbox, jobName } = workflow
  const store = inbox.jobs.keys
  const [jobs, events] = [createKeyIndex(workflow, 'jobs'), createKeyIndex(workflow, 'events')]

  /** A dead letter cannot be cancelled. It keeps the mark, which its next run finds. */
  async function cancel(id: string): Promise<void> {
    if (await inbox.jobs.cancel(id, { isChosen: true })) return
    const [{ movedTo, wasRerun } = {}] = await inbox.jobs.read([id])
    if (movedTo === undefined || wasRerun === true) return
    const [{ cancelledBy } = {}] = await store.read([id])
    await jobs.catchUp()
    if (cancelledBy !== undefined) await store.markCancelled([movedTo], cancelledBy)
    await cancel(movedTo)
  }

  /** Returns undefined if the event was purged or erased meanwhile. */
  async function readSignal(eventId: string): Promise<Omit<NewSignal, 'jobId'> | undefined> {
    const { message, payload } = (await inbox.get(eventId)) ?? {}
    if (message === undefined || payload === 'deleted') return undefined
    const { id, originalId = id, contractName: name, tenantId } = message
    return {
      ...(await workflow.signalOf(message)),
      id: uuidV5(liteBusNamespace, JSON.stringify(['event', originalId])),
      ...{ name, tenantId, jobName, keepIfFailed: true, isOptional: true },
    }
  }

  /** Applies the open events of some jobs. Returns the matches whose job has no room for a further signal. */
  async function apply(jobIds: readonly string[], upTo: number): Promise<KeyMatch[]> {
    const refused: KeyMatch[] = []
    // An event that both signals and cancels a job does so in that order, so that a cleanup can read it.
    const matches = (await store.listEvents(jobIds, upTo)).toSorted(
      (a, b) => a.position - b.position || b.role.localeCompare(a.role),
    )
    for (const ofEvent of Map.groupBy(matches, ({ eventId, role }) => `${eventId} ${role}`).values()) {
      const [match] = ofEvent
      if (match === undefined) continue
      const ids = [...new Set(ofEvent.map(({ jobId }) => jobId))]
      if (match.role === 'cancel') {
        await store.markCancelled(ids, match.eventId)
        await forEachJob(ids, cancel)
        continue
      }
      const signal = await readSignal(match.eventId)
      if (signal !== undefined)
        await forEachJob(ids, async (jobId) => {
          const outcome = await inbox.steps.workflows.signal(Promise.resolve({ ...signal, jobId }))
          if (outcome === 'full') refused.push({ ...match, jobId })
        })
    }
    return refused
  }

  /** A request from SQL, before a position, that is still going to become a job. */
  async function findRequest(before: number): Promise<string | undefined> {
    const kinds = [{ group: sqlRequests.group, contractName: sqlRequests.prefix + jobName }]
    for (let after = 0; workflow.isFromSql(jobName);) {
      const rows = (await store.listUnindexed(kinds, after, keyPageSize)).filter(
        ({ sequence }) => sequence < before,
      )
      const records = rows.length === 0 ? [] : await inbox.jobs.read(rows.map(({ id }) => id))
      const open = records.find(({ state }) => state !== 'parked' && state !== 'succeeded')
      if (open !== undefined || rows.length < keyPageSize) return open?.id
      after = rows.at(-1)?.sequence ?? before
    }
    return undefined
  }

  /** Indexes what was stored before an event. Returns why an earlier job may still be missing. */
  async function indexBefore(event: KeyEntry): Promise<KeyFault | undefined> {
    // This comes first, since a request ends only after its job is stored.
    const request = await findRequest(event.position)
    await Promise.all([jobs.catchUp(), events.catchUp()])
    const unreadable = jobs.findUnreadable(event)
    if (unreadable !== undefined)
      return {
        ...unreadable,
        reason: `The earlier job ${unreadable.id} may have the key of this event. ${unreadable.reason}`,
      }
    if (request === undefined) return undefined
    const reason = `The earlier request ${request} from SQL has not become a job yet, and may have the key of this event`
    return { isLasting: false, code: 'JOB_REQUESTED', reason }
  }

  /** Returns a job that has no room for the event. */
  async function applyToJobsOf(entry: KeyEntry, signal?: AbortSignal): Promise<string | undefined> {
    let full: string | undefined
    for (let after: number | undefined = 0; after !== undefined;) {
      signal?.throwIfAborted()
      const page = await store.listJobs(entry, after, keyPageSize)
      const ids = page.map(({ id }) => id)
      const refused = ids.length === 0 ? [] : await apply(ids, entry.position)
      full ??= refused.find(({ eventId }) => eventId === entry.id)?.jobId
      after = page.length < keyPageSize ? undefined : page.at(-1)?.position
    }
    return full
  }

  return {
    async deliver(event, signal) {
      const entries = await events.add(event)
      if ('reason' in entries) return entries
      const keyed = entries.filter(({ name }) => name !== noKeyName)
      let fault = keyed[0] && (await indexBefore(keyed[0]))
      for (const entry of new Map(keyed.map((one) => [one.name, one])).values()) {
        const full = await applyToJobsOf(entry, signal)
        if (full !== undefined)
          fault ??= {
            isLasting: true,
            code: 'TOO_MANY_SIGNALS',
            reason: `The job ${full} has reached its limit of signals`,
          }
      }
      if (fault === undefined) await store.remove(event.id)
      return fault
    },
    async prepare(jobId) {
      const [[row]] = await Promise.all([store.read([jobId]), events.catchUp()])
      if (row === undefined) return undefined
      const entries = row.isIndexed ? [] : await jobs.add(row)
      if ('reason' in entries) return entries
      await apply([jobId], Number.MAX_SAFE_INTEGER)
      if ((row.cancelledBy ?? entries[0]?.cancelledBy) !== undefined) await cancel(jobId)
      return undefined
    },
    catchUp: () => jobs.catchUp(),
    async sweep() {
      await jobs.sweep()
      await events.sweep()
    },
  }
}

/** Ends after all work that it has begun. One locked job does not stop the others, but an outage does. */
async function forEachJob(ids: readonly string[], work: (id: string) => Promise<void>): Promise<void> {
  const pending = ids.values()
  const errors: unknown[] = []
  await Promise.all(
    Array.from({ length: parallelJobs }, async () => {
      for (const id of pending)
        if (errors.length < parallelJobs) await work(id).catch((error: unknown) => errors.push(error))
    }),
  )
  if (errors.length > 0) throw errors[0]
}
