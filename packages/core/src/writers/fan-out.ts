import type { NewMessage } from '../messages/new-message.ts'
import type { AppendResult, MessageAppender } from '../ports/message-store.ts'

/** Wraps a store so that one append writes all rows of each message, and returns the result of its first row. */
export function fanOut<TTransaction>(
  store: MessageAppender<TTransaction>,
  rowsOf: (message: NewMessage) => readonly NewMessage[],
): MessageAppender<TTransaction> {
  const copiesOf = (messages: readonly NewMessage[]): (readonly NewMessage[])[] => messages.map(rowsOf)
  return {
    ownsTransaction: (transaction) => store.ownsTransaction?.(transaction) === true,
    async append(messages, options) {
      const copies = copiesOf(messages)
      return firstResults(copies, await store.append(copies.flat(), options))
    },
    async appendWhenReady(messages, options) {
      const copies = messages.then(copiesOf)
      const rows = copies.then((lists) => lists.flat())
      // A store that refuses the transaction never awaits the rows.
      rows.catch(() => undefined)
      const results = await (store.appendWhenReady?.(rows, options) ?? store.append(await rows, options))
      return firstResults(await copies, results)
    },
  }
}

function firstResults(
  copies: readonly (readonly NewMessage[])[],
  results: readonly AppendResult[],
): AppendResult[] {
  const isFirst = copies.flatMap((rows) => rows.map((_, index) => index === 0))
  return results.filter((_, index) => isFirst[index])
}
