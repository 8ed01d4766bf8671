import { InvalidOperationError } from '@litebus/core'
import type { PostgresTransaction } from './postgres-client.ts'
import { statement, type Row } from './statement.ts'
import { sqlStateOf } from './translate-error.ts'

/** A statement that came after the end of the handler whose transaction it was meant for. */
export class LentTransactionOver extends InvalidOperationError {
  /** Reads in the session of the transaction, once that was committed or rolled back; undefined where that cannot be read any more. */
  readonly readAfterwards: (text: string) => Promise<Row | undefined>

  /** Builds the error with code `INVALID_OPERATION`. */
  constructor(readAfterwards: (text: string) => Promise<Row | undefined>) {
    super(
      'expected a statement before the end of the handler that was given this transaction, found one after it: await all that a handler starts, also where a part of it fails (Promise.allSettled). Nothing was run',
    )
    this.readAfterwards = readAfterwards
  }
}

/** The client of one of the store's own transactions, for as long as a handler runs. */
export interface LentTransaction {
  /** What the handler gets: the client, until it is taken back. */
  readonly client: PostgresTransaction
  /** The last error of a statement other than that an earlier one had aborted the transaction. */
  readonly failure: () => unknown
  /**
   * Revokes the client after waiting for its running statements. If the handler succeeded, statements chained to those
   * still run, as part of the transaction about to commit.
   */
  takeBack(handler: 'succeeded' | 'failed'): Promise<void>
  /** The transaction was committed or rolled back. */
  settled(): void
}

/**
 * Lends a pooled client to a handler. Without revocation, work that outlives the handler would write outside the
 * transaction, or into that of the client's next user.
 */
export function lendTransaction(client: PostgresTransaction, onLate: () => void): LentTransaction {
  const underWay = new Set<Promise<unknown>>()
  const { promise: settled, resolve: settle } = Promise.withResolvers<undefined>()
  let isOver = false
  let failure: unknown
  const send = client.query.bind(client) as (...values: unknown[]) => unknown
  const readAfterwards = async (text: string): Promise<Row | undefined> => {
    await settled
    return statement(client, text).then(
      ({ rows }) => rows[0],
      () => undefined,
    )
  }
  const query = (...values: unknown[]): unknown => {
    if (isOver) {
      onLate()
      return refuse(values, new LentTransactionOver(readAfterwards))
    }
    const answer = send(...values)
    if (!isPromise(answer)) return answer
    underWay.add(answer)
    answer.then(
      () => underWay.delete(answer),
      (error: unknown) => {
        underWay.delete(answer)
        if (sqlStateOf(error) !== '25P02') failure = error
      },
    )
    return answer
  }
  const lent = new Proxy(client, {
    get(target, name) {
      if (name === 'query') return query
      if (name === 'getTransactionStatus' && isOver) return () => 'I'
      const value: unknown = Reflect.get(target, name, target)
      return typeof value === 'function' && name !== 'constructor' ? (value.bind(target) as unknown) : value
    },
  })
  return {
    client: lent,
    failure: () => failure,
    async takeBack(handler) {
      isOver = handler === 'failed'
      while (underWay.size > 0) {
        await Promise.allSettled(underWay)
        // Let code that awaited those statements send its next one.
        await new Promise(setImmediate)
      }
      isOver = true
    },
    settled() {
      settle(undefined)
    },
  }
}

/** Answers in the way of the call: a promise, a callback, or an object that runs as a statement itself. */
function refuse(values: readonly unknown[], error: Error): unknown {
  const [first] = values
  const callback = values.find((value) => typeof value === 'function')
  if (callback !== undefined) {
    process.nextTick(callback, error)
    return undefined
  }
  if (isSubmittable(first)) {
    process.nextTick(() => {
      first.handleError(error, undefined)
    })
    return first
  }
  return Promise.reject(error)
}

/** Not by instanceof: a client can be given another implementation. */
function isPromise(value: unknown): value is Promise<unknown> {
  return typeof (value as { readonly then?: unknown } | undefined)?.then === 'function'
}

interface Submittable {
  handleError(error: Error, connection: undefined): void
}

/** Such as those of `pg-cursor` and `pg-query-stream`. */
function isSubmittable(value: unknown): value is Submittable {
  const { submit, handleError } = (value ?? {}) as {
    readonly submit?: unknown
    readonly handleError?: unknown
  }
  return typeof submit === 'function' && typeof handleError === 'function'
}
