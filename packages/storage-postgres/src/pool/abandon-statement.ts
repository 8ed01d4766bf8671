/*
 * Ends a statement on the server after its client has given up on it.
 *
 * Closing the socket is not enough. A session that waits for a lock does not read its socket, so it would keep its
 * connection slot, and would commit its statement when the lock ends. We therefore proceed in this order:
 *
 * 1. Hold back everything that the client still writes, so that no queued statement follows the cancelled one.
 * 2. If the statement can commit, ask the server whether it is committing, and wait for as long as it is. Cancelling a
 *    commit that waits for a synchronous standby would not undo it, but make its rows visible before the standby has them.
 * 3. Send a cancel request. The connection stays open meanwhile, because a pooler forwards the request only for a client
 *    that is still connected. The request is repeated, since the server ignores one that overtakes its statement.
 * 4. When the statement has ended, close the connection, and wait until the server has closed its side too.
 *
 * The connection is never used again, so a request that arrives late cannot cancel another statement. A connection that
 * the network has lost gives no answer at all, which is why the whole procedure has a time limit.
 */
import { clearTimeout, setTimeout } from 'node:timers'
import { processWide } from '@litebus/core/adapter'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { isCancellable, requestCancel, type CancellableClient } from './cancel-request.ts'
import { isBusy } from './client-state.ts'

/** How a statement is abandoned. */
export interface Abandonment {
  /** The option `stream` with which the client was created. */
  readonly createStream?: unknown
  /**
   * Set if the statement can commit, because it is a `COMMIT` or runs outside a transaction. Asks the server whether the
   * session is working on a `COMMIT`, or is waiting for a synchronous standby. Resolves with undefined if it gets no answer.
   */
  readonly isCommitUnderWay?: ((processId: number) => Promise<boolean | undefined>) | undefined
  /** Whether the statement is a `COMMIT`, and so is taken to be committing unless the server says otherwise. */
  readonly isCommit?: boolean
  /** Called when the statement is left to finish its commit, which can take any length of time. */
  readonly onCommitting?: () => void
}

/** The limit of two seconds is counted in rounds, so that a blocked event loop does not use it up. It is in real time. */
const roundMs = 250
const rounds = 8
/** The rounds that remain for the cancel request if the server does not say what the statement is doing. */
const roundsToCancel = 2
/** How often the server is asked whether a commit is still under way. */
const commitCheckMs = 1000

/** Shared, because another copy of this package may have created the client, whose `end` then comes here again. */
const abandoned = processWide('abandonedConnections', () => new WeakSet<object>())

/**
 * Cancels the statement that a client is running, and closes the client. Never rejects. Returns undefined, and leaves the
 * client as it is, if there is nothing to cancel or the driver offers no way to do so.
 */
export function abandonStatement(
  client: PostgresTransaction,
  options: Abandonment,
): Promise<void> | undefined {
  if (isBusy(client) !== true || !isCancellable(client) || abandoned.has(client.connection)) return undefined
  abandoned.add(client.connection)
  return cancelAndClose(client, options).catch(() => undefined)
}

async function cancelAndClose(
  client: CancellableClient & PostgresTransaction,
  { createStream, isCommitUnderWay, isCommit = false, onCommitting }: Abandonment,
): Promise<void> {
  const { connection } = client
  const { stream } = connection
  const answered = new Promise((resolve) => {
    connection.once('readyForQuery', resolve).once('end', resolve)
    if (stream.destroyed) resolve(undefined)
  })
  let roundsLeft = rounds
  const awaitRounds = async (event: Promise<unknown>, roundsToKeep = 0): Promise<boolean> => {
    while (roundsLeft > roundsToKeep) {
      if (await happensWithin(event, roundMs)) return true
      roundsLeft -= 1
    }
    return false
  }
  /**
   * If the server cannot be asked, the statement is taken to be doing what it was last known to do. So a statement without
   * a `COMMIT` is then cancelled, since it most likely waits for a lock. `await-standby.ts` covers the case that it did not.
   */
  const mayCancel = async (): Promise<boolean> => {
    if (isCommitUnderWay === undefined) return true
    const ask = (): Promise<boolean | undefined> => isCommitUnderWay(client.processID)
    if (!isCommit) {
      const answer = ask()
      if (!(await awaitRounds(answer, roundsToCancel)) || (await answer) !== true) return true
    }
    onCommitting?.()
    return awaitCommit(answered, ask)
  }
  try {
    stream.cork()
    if (await mayCancel()) {
      do await awaitRounds(requestCancel(client, createStream))
      while (roundsLeft > 0 && !(await happensWithin(answered, roundMs)) && --roundsLeft > 0)
    }
    if (isBusy(client) === false) {
      stream.uncork()
      await awaitRounds(client.end())
    }
  } finally {
    void client.end()
    stream.destroy()
  }
}

/** Waits while a commit is under way. Resolves with true if the statement is known to be stuck instead, as on a lock. */
async function awaitCommit(
  answered: Promise<unknown>,
  isCommitUnderWay: () => Promise<boolean | undefined>,
): Promise<boolean> {
  while (!(await happensWithin(answered, commitCheckMs))) {
    const isUnderWay = await Promise.race([isCommitUnderWay(), answered.then(() => undefined)])
    if (isUnderWay !== true) return isUnderWay === false
  }
  return false
}

function happensWithin(event: Promise<unknown>, limitMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, limitMs, false)
    const onEvent = (): void => {
      clearTimeout(timer)
      resolve(true)
    }
    event.then(onEvent, onEvent)
  })
}
