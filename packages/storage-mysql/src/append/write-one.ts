/*
 * The usual send in a transaction of the application: one message with a new id and without an idempotency key. It takes
 * three statements, where `write-batch.ts` takes five.
 *
 * The queue row is inserted first, so that the insert of the message can restore `LAST_INSERT_ID()` in an expression. There
 * is no savepoint. If the second insert fails, the queue row is deleted by its primary key, which locks no gap.
 */
import type { AppendResult, NewMessage } from '@litebus/core/adapter'
import { deleteFrom, literal } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'
import type { Run } from '../sql/rows.ts'
import {
  insertIntoQueue,
  messageValues,
  queueValues,
  readSession,
  restoring,
  type QueuedRow,
} from './inserts.ts'
import { metadataOf, receiptOf } from './slots.ts'

export class SingleWrite {
  readonly #t: Tables
  readonly #message: NewMessage
  /** The statements that take back what has been written so far. */
  #undoing: readonly string[] = []

  private constructor(t: Tables, message: NewMessage) {
    this.#t = t
    this.#message = message
  }

  /** Returns undefined for any other batch. */
  static of(t: Tables, [message, ...others]: readonly NewMessage[]): SingleWrite | undefined {
    const isUsual = message?.idIsNew === true && message.idempotency === undefined && others.length === 0
    return isUsual ? new SingleWrite(t, message) : undefined
  }

  /** Returns undefined, and leaves nothing behind, if the id is taken after all. */
  async perform(
    run: Run,
    token: number,
    onQueued: (row: QueuedRow) => void,
  ): Promise<AppendResult | undefined> {
    const [t, message] = [this.#t, this.#message]
    const session = await readSession(run)
    const { insertId: seq } = await run(insertIntoQueue(t, [queueValues(message, session.now)]))
    this.#undoing = [deleteFrom(t.queue, 'seq', [literal(seq)]), `DO ${restoring(session)}`]
    const metadata = metadataOf(message)
    const values = messageValues(
      message,
      metadata,
      `${literal(token)} | (${restoring(session)} & 0)`,
      session.now,
    )
    if ((await run(`INSERT IGNORE INTO ${t.message} VALUES ${values}`)).affected === 0) {
      await this.undo(run)
      return undefined
    }
    onQueued({ seq, message, writtenAt: session.now })
    return { status: 'inserted', receipt: receiptOf({ metadata }, session.now) }
  }

  readonly undo = async (run: Run): Promise<void> => {
    for (const sql of this.#undoing) await run(sql)
    this.#undoing = []
  }
}
