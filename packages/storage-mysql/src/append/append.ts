import type {
  AppendOptions,
  AppendResult,
  GivenUpLog,
  MessageAppender,
  NewMessage,
} from '@litebus/core/adapter'
import { defaultGroup } from '@litebus/core/internal'
import { rowsNamed } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import type { OwnTransaction } from '../database/database.ts'
import { binary, micros, nameOf, now } from '../sql/literals.ts'
import type { Run } from '../sql/rows.ts'
import type { Write } from '../transaction/calls.ts'
import { cameTooLate } from '../transaction/join.ts'
import type { JoinedTransaction, Outcome } from '../transaction/joined-transaction.ts'
import { findContested, queueFor } from '../transaction/new-rows.ts'
import { ownMessages } from '../transaction/own-rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { findDuplicates, forgetAbsent } from './find-duplicates.ts'
import type { QueuedRow } from './inserts.ts'
import { laneOf } from './slots.ts'
import { assertWritable, writeBatch } from './write-batch.ts'
import { SingleWrite } from './write-one.ts'

type Batch = readonly NewMessage[]
type Results = readonly AppendResult[]

/** The transaction of an append, until its end. */
type Committing = Pick<JoinedTransaction, 'outcome' | 'beforeCommit'>

/** Tells the processors of this process about single new rows, so that they need not search for them. */
export interface Arrivals {
  /** Whether a processor is waiting for such a message. */
  isAwaited(message: NewMessage): boolean
  announce(row: QueuedRow, transaction: Committing): void
}

/** How long the row by which the senders of a key take turns is kept after its last use. */
const turnLifetime = micros(86_400_000)

/** Builds the writing part of a store. */
export function createAppender<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
  { givenUp, arrivals }: { readonly givenUp: GivenUpLog; readonly arrivals: Arrivals },
): Required<MessageAppender<TTransaction>> {
  const { axis, t, database } = context
  const doing = `append to the ${axis}`

  /** Returns the size of the largest statement. */
  async function prepare(messages: Batch): Promise<number> {
    const { packetBytes } = await context.ready()
    assertWritable(messages, packetBytes)
    return packetBytes
  }

  /** For `ordering: 'commit'`: waits until no other open transaction has written one of these keys in that mode. */
  async function takeTurns(run: Run, messages: Batch, joined?: JoinedTransaction): Promise<void> {
    const expiry = `${now} + ${String(turnLifetime)}`
    const lanes = [...new Set(messages.flatMap((message) => laneOf(message) ?? []))].sort()
    const names = lanes.map((lane) => nameOf('turn', axis, lane))
    const contested = await findContested(context, joined, t.cell, names)
    for (const name of names) {
      if (contested.has(name)) await queueFor(context, run, name)
      await run(
        `INSERT INTO ${t.cell} (name, expires_at) VALUES (${binary(name)}, ${expiry})
        ON DUPLICATE KEY UPDATE expires_at = ${expiry}`,
        rowsNamed(t.cell, [name]),
      )
    }
  }

  /** Runs a write. Its commit wakes the groups of all messages, unless the write has named its only new row. */
  async function announcing(
    messages: Batch,
    transaction: Committing,
    write: (onQueued: (row: QueuedRow) => void) => Promise<Results>,
  ): Promise<Results> {
    const queued: QueuedRow[] = []
    const results = await write((row) => void queued.push(row))
    const groups = new Set(messages.map(({ group = defaultGroup }) => group))
    if (queued[0] !== undefined) arrivals.announce(queued[0], transaction)
    else
      void transaction.outcome.then((outcome) => {
        if (outcome !== 'rolledBack') for (const group of groups) context.wake(group)
      })
    return results
  }

  async function appendAlone(
    messages: Batch,
    { ordering, signal }: AppendOptions<TTransaction>,
  ): Promise<Results> {
    const packetBytes = await prepare(messages)
    const [first] = messages
    if (first === undefined) return []
    async function attempt(isAwaited: boolean): Promise<Results> {
      const known = await findDuplicates(context, messages)
      const ended = Promise.withResolvers<Outcome>()
      const transaction: Committing = { outcome: ended.promise, beforeCommit: [] }
      async function write({ run, defer }: OwnTransaction): Promise<Results> {
        if (ordering === 'commit') await takeTurns(run, messages)
        if (known.size > 0) await forgetAbsent(run, t, known)
        const results = await announcing(messages, transaction, (onQueued) =>
          writeBatch({ t, run, defer, packetBytes, ...(isAwaited && { onQueued }) }, messages, known),
        )
        for (const work of transaction.beforeCommit) await work(run)
        return results
      }
      try {
        const results = await database.transaction(doing, write, { isSingle: true })
        ended.resolve('committed')
        return results
      } finally {
        ended.resolve('unknown')
      }
    }
    return database.whileBusy(() => attempt(arrivals.isAwaited(first)), signal)
  }

  async function writeOf(
    given: Promise<Batch>,
    { ordering, signal }: AppendOptions<TTransaction>,
  ): Promise<Write<Results>> {
    const messages = await given
    const packetBytes = await prepare(messages)
    const single = ordering === 'commit' ? undefined : SingleWrite.of(t, messages)
    return {
      isSingle: messages.length === 0,
      onlyAppends: true,
      undo: single?.undo,
      perform: (run, joined) =>
        announcing(messages, joined, async (onQueued) => {
          signal?.throwIfAborted()
          const result = await single?.perform(run, joined.tokens.next(), onQueued)
          if (result !== undefined) return [result]
          // After a single write that has met its id, the batch only reads that message, and so needs no savepoint either.
          if (ordering === 'commit') await takeTurns(run, messages, joined)
          const known = await findDuplicates(context, messages, ownMessages(context, joined.tokens))
          return writeBatch({ t, run, packetBytes, token: joined.tokens.next(), onQueued }, messages, known)
        }),
    }
  }

  /** The caller may not be looking at the error of a write that came too late, so that is logged too. */
  function reportDropped(given: Promise<Batch>): void {
    given.then(
      (messages) => {
        const subject = { messageId: messages.at(-1)?.id, place: axis, count: messages.length }
        givenUp.report({ ...subject, as: 'dropped', category: 'CANCELLED', code: 'TRANSACTION_ENDED' })
      },
      () => undefined,
    )
  }

  async function appendWhenReady(
    given: Promise<Batch>,
    options: AppendOptions<TTransaction> = {},
  ): Promise<Results> {
    const { transaction, signal } = options
    given.catch(() => undefined)
    signal?.throwIfAborted()
    if (transaction === undefined) return appendAlone(await given, options)
    return transactions.join(doing, transaction, writeOf(given, options)).catch((error: unknown) => {
      if (cameTooLate(error)) reportDropped(given)
      throw error
    })
  }

  return {
    append: (messages, options) => appendWhenReady(Promise.resolve(messages), options),
    appendWhenReady,
    ownsTransaction: transactions.owns,
  }
}
