/*
 * A step is a row of the table `step`. A unit applies it to its job in the same transaction. A transaction of the
 * application leaves a note instead, which the next lease call applies, or at the latest the settlement of the row.
 */
import type { Lease, SettleResult, StepRecord, StepStore } from '@litebus/core/adapter'
import { isFinalStep, maxSharedLength } from '@litebus/core/internal'
import { readerOf, type Context } from '../database/context.ts'
import { isHeldBy, seqOf, type QueueRow } from '../database/queue-row.ts'
import { Unit } from '../database/unit.ts'
import { markTransaction } from '../lease/abandoned.ts'
import { State } from '../schema/tables.ts'
import { assertFits } from '../append/write-batch.ts'
import { binary, jsonLiteral, literal, nameOf, randomKey } from '../sql/literals.ts'
import { parsed, type Run } from '../sql/rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { emptyUpdate } from '../transaction/writable.ts'
import { createCheckpoints } from './checkpoints.ts'
import { afterStep, type SavedStep } from './families.ts'
import { homeOf, readRows, readSteps } from '../database/job-rows.ts'
import { createWorkflowStore } from './workflow-store.ts'

const doing = 'save a step'

export function createStepStore<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
): StepStore<TTransaction> {
  const { t } = context
  const read = readerOf(context, 'read the steps of a job')
  const checkpoint = createCheckpoints(context)

  /** Returns undefined if the step is final. */
  async function write(run: Run, row: QueueRow, step: StepRecord): Promise<SavedStep | undefined> {
    const [home, name, doc] = [binary(homeOf(row)), binary(nameOf(step.name)), jsonLiteral(step)]
    assertFits('a step', doc, (await context.ready()).packetBytes)
    const ended = literal(Number(step.endedAt !== undefined))
    const isOwn = `home = ${home} AND name = ${name}`
    const isNew =
      (await run(`INSERT IGNORE INTO ${t.step} VALUES (${home}, ${name}, ${ended}, ${doc})`)).affected === 1
    if (!isNew) {
      const { rows } = await run(`SELECT doc FROM ${t.step} WHERE ${isOwn} LIMIT 1 FOR UPDATE`)
      if (rows.every((former) => isFinalStep(parsed(former.doc) as StepRecord))) return undefined
      await run(`UPDATE ${t.step} SET ended = ${ended}, doc = ${doc} WHERE ${isOwn}`)
    }
    return { ...step, value: undefined, isNew } as SavedStep
  }

  /** Saves a step in a transaction of the application. The shared lock keeps the lease from ending before the commit. */
  async function saveIn(run: Run, lease: Lease, step: StepRecord): Promise<boolean> {
    const seq = seqOf(lease)
    const { rows } = await run(
      `SELECT 1 FROM ${t.queue} FORCE INDEX (PRIMARY) WHERE seq = ${literal(seq)} LIMIT 1 LOCK IN SHARE MODE`,
    )
    const [row] = rows.length === 0 ? [] : await readRows(read, t, [lease.id])
    const saved = isHeldBy(row, lease) && row.job.isStopping !== true && (await write(run, row, step))
    if (saved === false || saved === undefined) return false
    await run(
      `INSERT INTO ${t.note} VALUES (${literal(randomKey())}, ${literal(seq)}, ${jsonLiteral(saved)}, 0)`,
    )
    return true
  }
  const resultOf = (isApplied: boolean): SettleResult => (isApplied ? 'applied' : 'leaseLost')

  return {
    workflows: createWorkflowStore(context, transactions, checkpoint),
    read: async (id) => readSteps(read, t, (await readRows(read, t, [id]))[0]),
    async save(lease, step, transaction) {
      if (transaction !== undefined)
        return resultOf(
          await transactions.join(doing, transaction, {
            isSingle: false,
            perform: (run) => saveIn(run, lease, step),
          }),
        )
      const work = async (unit: Unit, row: QueueRow | undefined): Promise<SettleResult> => {
        const saved = row && (await write(unit.own.run, row, step))
        if (row && saved) await afterStep(unit, row, saved)
        return resultOf(saved !== undefined)
      }
      const isAlone = step.children !== undefined || (step.value?.length ?? 0) > maxSharedLength
      return checkpoint({ doing, lease, work }, { isAlone })
    },
    async saveInTransaction(lease, work, { signal }) {
      let step: StepRecord | undefined
      // However the step ends, its lease goes on, while its connection may serve other work. So the mark has to go.
      let unmark = ''
      const inTransaction = async (handle: TTransaction): Promise<void> => {
        unmark = (await markTransaction(context, transactions, handle, lease)).unmark
        try {
          step = await work(handle)
        } catch (error) {
          await transactions
            .join(doing, handle, { isSingle: true, perform: (run) => run(unmark) })
            .catch(() => undefined)
          throw error
        }
      }
      const result = await transactions.completeWith(inTransaction, {
        doing,
        probe: emptyUpdate(t.step, 'ended'),
        owner: lease.owner,
        signal,
        async complete(run) {
          const isSaved = step !== undefined && (await saveIn(run, lease, step))
          await run(unmark)
          return isSaved
        },
      })
      // Operators see the step at once. If this fails, a later call applies the note.
      if (result === 'applied')
        await Unit.run(context, { doing, isSingle: true }, async (unit) =>
          context.rules?.applyNotes(unit, await unit.lock([seqOf(lease)])),
        ).catch(() => undefined)
      return result
    },
    isLost: (transaction) => transactions.isLost(transaction),
    async setCurrent(lease, step) {
      await Unit.run(context, { doing: 'record the current step' }, async (unit) => {
        const row = await unit.lockLeased(lease)
        if (row !== undefined) row.job.current = step && { ...step, until: step.until?.getTime() }
      })
    },
    wake: (leases) =>
      Unit.run(context, { doing: 'wake jobs' }, async (unit) => {
        const locked = await unit.lock(leases.map(seqOf), 'SKIP LOCKED')
        for (const row of locked) if (row.state === State.waiting && row.dueAt > unit.now) unit.lineUp(row, 0)
        const skipped = leases.filter((lease) => unit.get(seqOf(lease)) === undefined).map(({ id }) => id)
        const existing = await readRows(unit.read, t, skipped)
        return [...leases.filter((lease) => unit.heldBy(lease) !== undefined), ...existing].map(
          ({ id }) => id,
        )
      }),
  }
}
