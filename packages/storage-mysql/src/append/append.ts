import {
  defaultGroup,
  type AppendOptions,
  type AppendResult,
  type GivenUpLog,
  type MessageAppender,
  type NewMessage,
} from '@litebus/core/adapter'
import { rowsNamed } from '../database/cells.ts'
import type { Context } from '../database/context.ts'
import { binary, micros, nameOf, now } from '../sql/literals.ts'
import type { Run } from '../sql/rows.ts'
import type { Write } from '../transaction/calls.ts'
import { cameTooLate } from '../transaction/join.ts'
import type { JoinedTransaction } from '../transaction/joined-transaction.ts'
import { findContested, queueFor } from '../transaction/new-rows.ts'
import { ownMessages } from '../transaction/own-rows.ts'
import type { Transactions } from '../transaction/transactions.ts'
import { findDuplicates } from './find-duplicates.ts'
import { laneOf } from './slots.ts'
import { assertWritable, writeBatch } from './write-batch.ts'
import { SingleWrite } from './write-one.ts'

type Batch = readonly NewMessage[]
type Results = readonly AppendResult[]

/** How long the row by which the senders of a key take turns is kept after its last use. */
const turnLifetime = micros(86_400_000)

/** Builds the writing part of a store. */
export function createAppender<TTransaction>(
  context: Context,
  transactions: Transactions<TTransaction>,
  givenUp: GivenUpLog,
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

  function wake(messages: Batch): void {
    for (const group of new Set(messages.map((message) => message.group ?? defaultGroup))) context.wake(group)
  }

  async function appendAlone(
    messages: Batch,
    { ordering, signal }: AppendOptions<TTransaction>,
  ): Promise<Results> {
    const packetBytes = await prepare(messages)
    if (messages.length === 0) return []
    const results = await database.whileBusy(async () => {
      const known = await findDuplicates(context, messages)
      return database.transaction(
        doing,
        async ({ run, defer }) => {
          if (ordering === 'commit') await takeTurns(run, messages)
          return writeBatch({ t, run, defer, packetBytes }, messages, known)
        },
        { isSingle: true },
      )
    }, signal)
    wake(messages)
    return results
  }

  async function writeOf(
    given: Promise<Batch>,
    { ordering, signal }: AppendOptions<TTransaction>,
  ): Promise<Write<Results>> {
    const messages = await given
    const packetBytes = await prepare(messages)
    const single = ordering === 'commit' ? undefined : SingleWrite.of(t, messages)
    async function writeAll(run: Run, joined: JoinedTransaction): Promise<Results> {
      if (ordering === 'commit') await takeTurns(run, messages, joined)
      const known = await findDuplicates(context, messages, ownMessages(context, joined.tokens))
      return writeBatch({ t, run, packetBytes, token: joined.tokens.next() }, messages, known)
    }
    return {
      isSingle: messages.length === 0,
      undo: single?.undo,
      async perform(run, joined) {
        signal?.throwIfAborted()
        const result = await single?.perform(run, joined.tokens.next())
        // After a single write that has met its id, the batch only reads that message, and so needs no savepoint either.
        const results = result === undefined ? await writeAll(run, joined) : [result]
        void joined.outcome.then((outcome) => {
          if (outcome !== 'rolledBack') wake(messages)
        })
        return results
      },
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
