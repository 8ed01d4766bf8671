import type { JobSelection, JobState, JobStore } from '@litebus/core/adapter'
import { Paths } from '../admin/access-paths.ts'
import { hasJson, isCancelled, isDead, isDone, stateName } from '../database/selection-sql.ts'
import { Line } from '../schema/tables.ts'
import { allOf, literal, unionOf } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import { integer, uuid, type Read } from '../sql/rows.ts'
import { tenantOfRow } from '../sql/tenant-column.ts'
import { jobsWithKey } from './job-key-store.ts'

const isInState: Readonly<Record<JobState, string>> = {
  waiting: `${stateName} IN ('awaiting', 'retryScheduled')`,
  running: `${stateName} = 'leased'`,
  succeeded: `${isDone} AND NOT is_cancelled AND NOT ${hasJson('ending', '"movedTo":')}`,
  failed: `${isDead} AND NOT ${isCancelled}`,
  cancelled: isCancelled,
}

/** See `JobStore.list`. */
export async function listJobs(
  read: Read,
  t: Tables,
  { contractName, tenantId, states, keyName, before, limit }: JobSelection,
): ReturnType<JobStore['list']> {
  const chosen =
    keyName === undefined ? await pathsOf(new Paths(t, read), tenantId, states) : [jobsWithKey(t, keyName)]
  const isSelected = allOf([
    `${tenantOfRow} = ${literal(tenantId)} AND contract = ${literal(contractName)}`,
    `(${['FALSE', ...states.map((state) => isInState[state])].join(' OR ')})`,
    before !== undefined && `seq < ${literal(before)}`,
  ])
  const rows = await read(
    unionOf(
      chosen.map(
        ({ from, where }) =>
          `SELECT seq, q.id FROM ${from} WHERE ${where} AND ${isSelected} ORDER BY seq DESC LIMIT ${literal(limit)}`,
      ),
    ),
  )
  return rows
    .map(({ seq, id }) => ({ id: uuid(id), sequence: integer(seq) }))
    .sort((a, b) => b.sequence - a.sequence)
    .slice(0, limit)
}

async function pathsOf(paths: Paths, tenantId: string, states: readonly JobState[]) {
  const ofTenant = await paths.ofTenants([tenantId])
  // The first path has the ready rows. The others also have the tenant's history, which only two states need.
  return states.includes('succeeded') || states.includes('cancelled')
    ? ofTenant
    : [...ofTenant.slice(0, 1), paths.inLines(`line BETWEEN ${literal(Line.lost)} AND ${literal(Line.dead)}`)]
}
