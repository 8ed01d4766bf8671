/* Reads the text that the SQL functions of `schema/current/append*.ts` return. */

/** What an append function has done. An offset is the 0-based index of a message in that call. */
type AppendAnswer =
  /** The call has inserted the messages at `insertedOffsets`, or all messages if that is undefined. */
  | {
      readonly kind: 'written'
      readonly createdAt: Date
      readonly insertedOffsets: ReadonlySet<number> | undefined
    }
  /**
   * Other transactions are writing messages with the same ids or idempotency keys, and hold the locks on them.
   * `lockedOffsets` lists the affected messages of this call. It is empty if the function cannot tell which they
   * are.
   */
  | { readonly kind: 'lockedByOthers'; readonly lockedOffsets: readonly number[] }
  /**
   * Nothing was written, and the call has to be repeated with `append_waiting`, which waits for concurrent inserts.
   *
   * Normally, each writer takes an advisory lock per id, so that others detect a conflict without waiting. A very
   * large batch takes only one lock, which shows that the batch is being written, but not which ids it has. While
   * another transaction holds that lock, a call cannot rule out a conflict without waiting, so it gives this answer.
   */
  | { readonly kind: 'mustWait' }
  /** One statement is not enough, for example because a message conflicts with another. */
  | { readonly kind: 'needsTransaction' }

/**
 * Parses the result of an append function. If the function has written nothing, the text begins with `?`, `~`
 * or `!`. Otherwise it is the time of the write in milliseconds. If some messages were skipped, that time is
 * followed by a colon and the offsets of the inserted messages, as in `1700000000000:0,2`.
 */
export function readAppendAnswer(text: string): AppendAnswer {
  if (text.startsWith('?')) return { kind: 'needsTransaction' }
  if (text.startsWith('~')) return { kind: 'mustWait' }
  // The numbers after `!` count from 1, so convert them to 0-based offsets.
  if (text.startsWith('!'))
    return { kind: 'lockedByOthers', lockedOffsets: numbersIn(text.slice(1)).map((number) => number - 1) }
  const [time, inserted] = text.split(':')
  return {
    kind: 'written',
    createdAt: new Date(Number(time)),
    insertedOffsets: inserted === undefined ? undefined : new Set(numbersIn(inserted)),
  }
}

function numbersIn(list: string): number[] {
  return list.split(',').filter(Boolean).map(Number)
}
