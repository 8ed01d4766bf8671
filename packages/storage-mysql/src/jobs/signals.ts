/*
 * The senders of signals to a job take turns by locking its mailbox, a cell. A sender does not lock the job's own row, so a
 * run never waits for a sender. It leaves a note, which wakes the job once that has no lease.
 */
import type { NewSignal, SignalOutcome, WorkflowStore } from '@litebus/core/adapter'
import { cancelledByOperator } from '@litebus/core/internal'
import { assertFits } from '../append/write-batch.ts'
import { lockCell, saveCell } from '../database/cells.ts'
import { readerOf, type Context } from '../database/context.ts'
import { endingIn, isQueued, type QueueRow } from '../database/queue-row.ts'
import { noteOf, Unit } from '../database/unit.ts'
import { ifBusy } from '../errors/server-errors.ts'
import { Line } from '../schema/tables.ts'
import { binary, jsonLiteral, literal } from '../sql/literals.ts'
import type { Read, Run } from '../sql/rows.ts'
import type { JoinedTransaction } from '../transaction/joined-transaction.ts'
import { findContested, queueFor } from '../transaction/new-rows.ts'
import { ownMessages } from '../transaction/own-rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { writeIn } from '../transaction/write-in.ts'
import {
  homeOf,
  mailboxOf,
  readRows,
  readSteps,
  readUnreceived,
  type SeenRow,
  type StoredSignal,
} from '../database/job-rows.ts'
import { findByKey } from './job-store.ts'

/** The cell of a job's signals. */
export interface Mailbox {
  /** The ids of the signals, by position. */
  readonly ids?: readonly string[]
  /** The total size of their values. */
  readonly bytes?: number
  /** For each step that has ended without a signal, the names that the job no longer accepts. */
  readonly closed?: readonly (readonly [step: string, names: readonly string[]])[]
}

export type Signals<TTransaction> = Required<
  Pick<WorkflowStore<TTransaction>, 'signal' | 'readSignals' | 'hasSender' | 'closeSignals'>
>

export function createSignals<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
): Signals<TTransaction> {
  const { t, database } = context
  const read = readerOf(context, 'read the signals of a job')
  const doing = 'send a signal'

  /** Fails if an open transaction has the mailbox. */
  const tryMailbox = (run: Run, row: QueueRow): Promise<unknown> =>
    run(
      `SELECT 1 FROM ${t.cell} FORCE INDEX (PRIMARY) WHERE name = ${binary(mailboxOf(row))} FOR UPDATE NOWAIT`,
    )

  return {
    signal: (pending, transaction) =>
      writeIn(
        { context, transactions, doing },
        transaction,
        pending,
        async ({ run, latest, joined, afterCommit }, signal) => {
          afterCommit(() => {
            context.wake()
          })
          const readers = joined === undefined ? [latest] : [latest, ownMessages(context, joined.tokens)]
          return storeSignal(context, run, readers, signal, joined)
        },
      ),
    async readSignals(id, { names, limit }) {
      const [row] = await readRows(read, t, [id])
      const signals =
        row === undefined ? [] : await readUnreceived(read, t, row, await readSteps(read, t, row))
      return signals
        .filter(({ name }) => names?.includes(name) !== false)
        .slice(0, limit)
        .map(({ position, name, sentAt, value }) => ({ position, name, sentAt, value }))
    },
    async hasSender(id) {
      const [row] = await readRows(read, t, [id])
      if (row === undefined) return false
      const trying = database.transaction('look for a sender', ({ run }) => tryMailbox(run, row), {
        isSingle: true,
      })
      return trying.then(() => false, ifBusy(true))
    },
    closeSignals: (lease, step, names) =>
      Unit.run(context, { doing: 'close the signals of a job', isSingle: true }, async (unit) => {
        const row = await unit.lockLeased(lease)
        if (row === undefined) return false
        await tryMailbox(unit.own.run, row)
        const mailbox = ((await lockCell(unit.own.run, t, mailboxOf(row))).doc ?? {}) as Mailbox
        const closed = [...new Map(mailbox.closed).set(step, names)]
        unit.own.defer(saveCell(t, mailboxOf(row), { ...mailbox, closed }))
        row.job.workflow ??= { terms: {} }
        return true
      }).catch(ifBusy(false)),
  }
}

/**
 * Stores a signal with `run`. `readers` show what is committed now, and then the jobs that the caller's transaction has
 * sent. `joined` is present if that is a transaction of the application.
 */
export async function storeSignal(
  context: Context,
  run: Run,
  readers: readonly Read[],
  signal: NewSignal,
  joined?: JoinedTransaction,
): Promise<SignalOutcome | 'full'> {
  const { t } = context
  const { id, jobKeys, jobName, tenantId = '', name, value, limits } = signal
  const find = async (jobId: string | undefined): Promise<SeenRow | undefined> => {
    for (const reader of readers) {
      const found = jobId ?? (await findByKey(reader, t, jobName, tenantId, jobKeys ?? []))
      const [row] = await readRows(reader, t, found === undefined ? [] : [found])
      if (row !== undefined) return row
    }
    return undefined
  }
  const first = await find(jobKeys === undefined ? signal.jobId : undefined)
  if (first?.contractName !== jobName || first.tenantId !== tenantId) return 'notFound'
  const follow = (jobId: string) =>
    storeSignal(context, run, readers, { ...signal, jobId, jobKeys: undefined }, joined)
  const { movedTo } = endingIn(first)
  if (movedTo !== undefined) return follow(movedTo)
  // Retention has deleted the mailbox, and would not delete a new one.
  if (first.line === Line.stripped) return 'alreadyEnded'
  for (const cell of await findContested(context, joined, t.cell, [mailboxOf(first)]))
    await queueFor(context, run, cell)
  const { doc, now } = await lockCell(run, t, mailboxOf(first), { isTransient: true })
  const mailbox = (doc ?? {}) as Mailbox
  const { ids = [], bytes = 0, closed = [] } = mailbox
  if (ids.includes(id)) return 'alreadySent'
  // The job may have ended or moved while this call waited for its turn.
  const row = await find(first.id)
  if (row === undefined) return 'notFound'
  if (endingIn(row).movedTo !== undefined) return follow(row.id)
  const isOpen = isQueued(row) || (signal.keepIfFailed === true && isFailed(row))
  if (!isOpen || closed.some(([, names]) => names.includes(name))) return 'alreadyEnded'
  const total = bytes + Buffer.byteLength(value)
  if (ids.length >= limits.count || total > limits.bytes) return 'full'
  const record = jsonLiteral({
    position: ids.length + 1,
    name,
    sentAt: now / 1000,
    value,
    ...(signal.isOptional === true && { isOptional: true }),
  } satisfies StoredSignal)
  assertFits('a signal', record, (await context.ready()).packetBytes)
  await run(saveCell(t, mailboxOf(row), { ...mailbox, ids: [...ids, id], bytes: total }))
  await run(`INSERT INTO ${t.signal} VALUES (${binary(homeOf(row))}, ${literal(ids.length + 1)}, ${record})`)
  await run(noteOf(t, row.seq, false))
  return 'sent'
}

/** Whether a row is a dead letter that no operator has cancelled. */
function isFailed({ stateName, failureCode }: SeenRow): boolean {
  return stateName === 'parked' && failureCode !== cancelledByOperator.code
}
