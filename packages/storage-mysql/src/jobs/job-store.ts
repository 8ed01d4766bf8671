import type { JobRecord, JobStore } from '@litebus/core/adapter'
import { isUuid, onCancelOf } from '@litebus/core/internal'
import { awaitingReplica, awaitReplicaAlone } from '../database/await-replica.ts'
import { keyNameOf, keyNamesOfAllTenants } from '../append/slots.ts'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, failuresOf, isQueued } from '../database/queue-row.ts'
import { hasJson } from '../database/selection-sql.ts'
import { Unit } from '../database/unit.ts'
import { binary, isAmong, literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { uuid, type Read } from '../sql/rows.ts'
import { endAsCancelled, storeCancellation } from './families.ts'
import { createJobKeyStore } from './job-key-store.ts'
import { listJobs } from './list-jobs.ts'
import { readRows, type SeenRow } from '../database/job-rows.ts'
import { tenantOfRow } from '../sql/tenant-column.ts'

type KeyOfJob = Parameters<JobStore['findByKey']>

/** See `JobStore.findByKey`. */
export async function findByKey(
  read: Read,
  t: Tables,
  ...[contractName, tenantId, keys]: KeyOfJob
): Promise<string | undefined> {
  const [row] = await read(`SELECT id FROM ${t.key} STRAIGHT_JOIN ${t.queue} FORCE INDEX (id) USING (id)
    WHERE ${isAmong('name', keys, (key) => binary(keyNameOf(tenantId, key)))} AND contract = ${literal(contractName)}
    ORDER BY seq LIMIT 1`)
  return row && uuid(row.id)
}

/** The jobs that have not entered the inbox yet. */
export interface PendingJobs extends Pick<JobStore, 'read' | 'cancel'> {
  /** Merges the requests that have joined a job of the inbox. After its end, they would start another. */
  absorbJoined(id: string): Promise<void>
}

/** Builds the jobs of the inbox. */
export function createJobStore(context: Context, timers: PendingJobs): JobStore {
  const { t } = context
  const read = readerOf(context, 'read jobs')
  const records = async (ids: readonly string[]): Promise<JobRecord[]> =>
    (await readRows(read, t, ids)).map(recordOf)
  const missingIn = (found: readonly JobRecord[], ids: readonly string[]): string[] => {
    const known = new Set(found.map(({ id }) => id))
    return ids.filter((id) => !known.has(id))
  }
  /** Returns undefined if the inbox has no such row. */
  const cancelRow = (id: string, isChosen: boolean): Promise<boolean | undefined> =>
    Unit.run(context, { doing: 'cancel a job' }, async (unit) => {
      const [row] = await unit.lockIds([id])
      if (row === undefined || !isQueued(row)) return row && false
      if (!isChosen && onCancelOf(row.job) === 'unchosen') return false
      // For a workflow that is cleaning up already, the cancellation changes nothing.
      if (row.job.workflow?.cancelledAt !== undefined) awaitingReplica(t).forEach(unit.own.defer)
      if (!(await storeCancellation(unit, row))) endAsCancelled(unit, row)
      return true
    })
  // A timer can fire between two statements, so the inbox is asked again after the timers.
  return {
    keys: createJobKeyStore(context),
    async read(given) {
      const ids = given.filter(isUuid)
      const found = await records(ids)
      for (const source of [timers.read.bind(timers), records]) {
        const missing = missingIn(found, ids)
        if (missing.length > 0) found.push(...(await source(missing)))
      }
      return found
    },
    findByKey: (...key) => findByKey(read, t, ...key),
    async hasKey(contractName, keys, withTenant) {
      if (!withTenant) return (await findByKey(read, t, contractName, undefined, keys)) !== undefined
      for (const key of keys) {
        const [first, last] = keyNamesOfAllTenants(key)
        const found = await read(`SELECT 1 FROM (SELECT id FROM ${t.key} FORCE INDEX (PRIMARY)
            WHERE name BETWEEN ${binary(first)} AND ${binary(last)} LIMIT 1000) k
          STRAIGHT_JOIN ${t.queue} FORCE INDEX (id) USING (id) STRAIGHT_JOIN ${t.message} USING (id)
          WHERE contract = ${literal(contractName)} AND ${tenantOfRow} <> ''
            AND ${hasJson('metadata', `"idempotencyKey":${JSON.stringify(key)}`)} LIMIT 1`)
        if (found.length > 0) return true
      }
      return false
    },
    list: (selection) => listJobs(read, t, selection),
    async setProgress(lease, progress) {
      await Unit.run(context, { doing: 'store the progress of a job' }, async (unit) => {
        const row = await unit.lockLeased(lease)
        if (row !== undefined) row.job.progress = progress
      })
    },
    awaitStandby: () => awaitReplicaAlone(context),
    async cancel(id, { isChosen = false } = {}) {
      await timers.absorbJoined(id)
      return (
        (await cancelRow(id, isChosen)) ??
        ((await timers.cancel(id)) || ((await cancelRow(id, isChosen)) ?? false))
      )
    },
  }
}

function recordOf(row: SeenRow): JobRecord {
  const { id, contractName, tenantId, stateName, job } = row
  const {
    result,
    resultVersion = row.contractVersion,
    movedTo,
    isCancelled = false,
    wasRerun,
  } = endingIn(row)
  const { workflow, progress, isStopping } = isQueued(row) ? job : {}
  return {
    ...{ id, contractName, state: isCancelled ? 'cancelled' : stateName, progress, result, movedTo },
    ...(tenantId !== '' && { tenantId }),
    ...(job.hasOutput === true && { hasOutput: true }),
    failure: stateName === 'parked' ? failuresOf(row).at(-1) : undefined,
    ...(result !== undefined && { resultVersion }),
    ...(wasRerun === true && { wasRerun }),
    ...(workflow && { onCancel: onCancelOf(job) }),
    ...(workflow?.cancelledAt !== undefined && { isCleaningUp: true }),
    ...(isStopping === true && { isStopping }),
  }
}
