import type { Lease, SettleResult, StepRecord, WorkflowLifetime, WorkflowStore } from '@litebus/core/adapter'
import { openedJobOf, withOpening } from '@litebus/core/internal'
import { groupsOf } from '../admin/groups.ts'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, isQueued, type QueueRow } from '../database/queue-row.ts'
import { noteOf, Unit } from '../database/unit.ts'
import { Line } from '../schema/tables.ts'
import { binary, inChunks, isAmong, literal, micros, now, unionOf } from '../sql/literals.ts'
import { parsed, uuid } from '../sql/rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import type { WriteCheckpoint } from './checkpoints.ts'
import { cancelChildren, endAsCancelled, rewriteStep, stepsOf, watchChildren } from './families.ts'
import { homeOf, readRows } from '../database/job-rows.ts'
import { createSignals } from './signals.ts'

/** The lines whose rows are due or running once their place has passed. */
const activeLines = [Line.high, Line.normal, Line.low, Line.lost, Line.leased]

export function createWorkflowStore<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
  checkpoint: WriteCheckpoint,
): WorkflowStore<TTransaction> {
  const { t } = context
  const read = readerOf(context, 'read jobs')
  const withRow = <T>(
    doing: string,
    id: string,
    work: (unit: Unit, row: QueueRow) => Promise<T>,
  ): Promise<T | undefined> =>
    Unit.run(context, { doing }, async (unit) => {
      const [row] = await unit.lockIds([id])
      return row && work(unit, row)
    })

  /** The first rows of a line that make a backlog, other than `exceptIds`. */
  function backlogIn(line: number, group: string, ageMs: number, exceptIds: readonly string[]): string {
    const cutoff = `${now} - ${literal(micros(ageMs))}`
    // A leased row has its former place in `due_at`.
    const isDue = line === Line.leased ? 'TRUE' : `place <= ${now}`
    return `SELECT 1 FROM (SELECT seq, id, due_at FROM ${t.queue} FORCE INDEX (line)
        WHERE line = ${literal(line)} AND grp = ${literal(group)} AND ${isDue} ORDER BY place LIMIT ${literal(exceptIds.length + 100)}) q
      STRAIGHT_JOIN ${t.message} USING (id)
      WHERE created_at <= ${cutoff} AND NOT (${isAmong('id', exceptIds, binary)})
        AND (due_at <= ${cutoff} OR NOT EXISTS (SELECT 1 FROM ${t.step} WHERE home = q.id)) LIMIT 1`
  }

  return {
    ...createSignals(context, transactions),
    lifetime: createLifetime(context, checkpoint),
    async hasBacklog(ageMs, exceptIds) {
      for (const line of activeLines) {
        const queries: string[] = []
        for await (const group of groupsOf(read, t, line))
          queries.push(backlogIn(line, group, ageMs, exceptIds))
        if (queries.length > 0 && (await read(unionOf(queries))).length > 0) return true
      }
      return false
    },
    watchChildren: async (id, children) =>
      (await withRow('watch child jobs', id, (unit, row) => watchChildren(unit, row, children))) === true,
    async measureChildren(children) {
      const rows = await readRows(read, t, children)
      return {
        bytes: rows.reduce((sum, row) => sum + Buffer.byteLength(endingIn(row).result ?? ''), 0),
        endedAt: rows.reduce(
          (last, row) => (isQueued(row) ? last : Math.max(last, (row.endedAt ?? 0) / 1000)),
          0,
        ),
      }
    },
    cancelChildren: (id, step, { waits = false } = {}) =>
      withRow('cancel child jobs', id, async (unit, row) => {
        const chosen = (await stepsOf(unit, row)).filter(({ name }) => name === (step ?? name))
        await cancelChildren(unit, row, chosen, { waits })
      }),
    keepFailures: (id, names) =>
      withRow('keep the failures of steps', id, async (unit, row) => {
        for (const step of await stepsOf(unit, row))
          if (names.includes(step.name)) rewriteStep(unit, row, { ...step, hasFailures: undefined })
      }),
    async wake(id) {
      for (const { seq, group } of await readRows(read, t, [id])) {
        await context.database.write('wake a job', noteOf(t, seq, true))
        context.wake(group)
      }
    },
  }
}

function createLifetime(context: Context, checkpoint: WriteCheckpoint): WorkflowLifetime {
  const { t } = context
  const read = readerOf(context, 'read jobs')
  const change = (
    doing: string,
    lease: Lease,
    rule: (unit: Unit, row: QueueRow) => unknown,
  ): Promise<SettleResult> =>
    Unit.run(context, { doing }, async (unit) => {
      const row = await unit.lockLeased(lease)
      if (row === undefined) return 'leaseLost'
      await rule(unit, row)
      return 'applied'
    })
  return {
    open: (lease, opening) =>
      checkpoint({
        doing: 'open a job',
        lease,
        async work(unit, row) {
          if (row === undefined) return 'leaseLost' as const
          const steps = await stepsOf(unit, row)
          if (opening !== undefined) row.job.workflow = withOpening(row.job.workflow, steps, opening)
          return openedJobOf(row.job, steps)
        },
      }),
    async peek(ids) {
      const rows = await readRows(read, t, ids)
      const steps = new Map<string, StepRecord[]>()
      for (const some of inChunks(rows.filter(({ job }) => job.hasMoved !== true).map(homeOf))) {
        const found = await read(`SELECT home, doc FROM ${t.step} WHERE ${isAmong('home', some, binary)}`)
        for (const [home, docs] of Map.groupBy(found, (row) => uuid(row.home)))
          steps.set(
            home,
            docs.map(({ doc }) => parsed(doc) as StepRecord).sort((a, b) => a.position - b.position),
          )
      }
      const stepsIn = (row: QueueRow): StepRecord[] =>
        row.job.hasMoved === true ? [] : (steps.get(homeOf(row)) ?? [])
      return new Map(rows.map((row) => [row.id, openedJobOf(row.job, stepsIn(row))]))
    },
    readAccepted: async (id) => (await readRows(read, t, [id]))[0]?.job.workflow?.accepted,
    readCancellations: async (ids) =>
      new Map(
        (await readRows(read, t, ids)).flatMap(({ id, job }) =>
          job.workflow?.cancelledAt === undefined ? [] : [[id, job.workflow.cancelledAt]],
        ),
      ),
    endAsCancelled: (lease) => change('end a cancelled job', lease, endAsCancelled),
    saveRepairedPath: (lease, path) =>
      change('save the path of a repaired job', lease, (_, { job }) => {
        job.workflow &&= { ...job.workflow, isRepaired: path }
      }),
    releaseKey: (lease) =>
      change('release the ordering key of a job', lease, (unit, row) => unit.releaseKey(row)),
  }
}
