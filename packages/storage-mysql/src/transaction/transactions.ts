/* The transactions of the application: those that it passes to a call, and those that LiteBus opens and lends to it. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { InvalidOperationError, isLiteBusError, StoreUnavailableError, systemClock } from '@litebus/core'
import { errorType, isTransactionEnded, NestedTransactions, untilAborted } from '@litebus/core/adapter'
import { isBusy } from '../errors/server-errors.ts'
import { translateError } from '../errors/translate-error.ts'
import type { Connections } from '../pool/connections.ts'
import { connectionLost } from '../pool/driver.ts'
import { leaveIfReadOnly, type Session } from '../pool/sessions.ts'
import type { Run } from '../sql/rows.ts'
import { startCall, type Write } from './calls.ts'
import type { JoinedTransaction } from './joined-transaction.ts'
import { entryFor, handOver } from './entry-points.ts'
import type { Library, Purpose } from './library.ts'
import { inScope } from './scopes.ts'

/** The terms of a lent transaction. */
interface Lending {
  /** Completes the words "expected to". */
  readonly doing: string
  /** Runs directly before the commit. If it returns false, the transaction is rolled back. */
  readonly complete: (run: Run) => Promise<boolean>
  /** The owner of the lease, unless the transaction is that of a request. */
  readonly owner?: string | undefined
  /** Gives the work up: the transaction is rolled back at once, unless it is committing. */
  readonly signal?: AbortSignal | undefined
}

/** The transactions of one library. */
export interface Transactions<TTransaction> {
  /**
   * Performs a write in the application's transaction. The call is bound to that transaction before this method returns.
   * If the write throws, its statements are undone, except after a duplicate: it then has to undo them itself.
   *
   * @throws InvalidOperationError if the handle is no open transaction of the library.
   */
  join<T>(doing: string, handle: TTransaction, write: Write<T> | Promise<Write<T>>): Promise<T>
  /** Runs the work of a handler, and commits it together with its completion. Rethrows what the work throws. */
  completeWith(
    work: (handle: TTransaction) => Promise<void>,
    lending: Lending,
  ): Promise<'applied' | 'leaseLost'>
  /** Implements `BusStorage.transaction`. */
  readonly transaction: <T>(work: (handle: TTransaction) => Promise<T>) => Promise<T>
  /** Implements `BusStorage.savepoint`. */
  readonly savepoint: <T>(handle: TTransaction, work: () => Promise<T>) => Promise<T> | undefined
  /** Implements `StepStore.isLost`. */
  isLost(handle: TTransaction): Promise<boolean>
  /** Implements `MessageStore.ownsTransaction`. */
  readonly owns: (handle: object) => boolean
}

/** A transaction that is lent to the application. */
interface Lent {
  readonly joined: JoinedTransaction
  readonly session: Session
  /** Present from its first savepoint on. */
  nested?: NestedTransactions
}

/** Rolls back a transaction whose completion has refused it. It never leaves this file. */
class LeaseLost extends Error {}

/** The lent transaction in whose work the calling code was started. */
const surrounding = new AsyncLocalStorage<JoinedTransaction>()

export function createTransactions<TTransaction extends object>(
  library: Library<TTransaction>,
  connections: Connections,
): Transactions<TTransaction> {
  const lent = new WeakMap<object, Lent>()
  /** Runs the store's own statements on a connection of the application. Their errors are those of the store. */
  const asStore =
    (doing: string, run: Run): Run =>
    (sql) =>
      run(connections.forApplication(sql)).catch((error: unknown) =>
        Promise.reject(translateError(doing, error)),
      )
  const untracked = (): Error =>
    new InvalidOperationError(
      `expected a transaction of the database that the storage was given, found one of another pool or database object: ${handOver(library.entry ?? 'mysql2')}. Nothing was written`,
    )

  const join: Transactions<TTransaction>['join'] = (doing, handle, write) => {
    const ready = Promise.resolve(write).then((given): Awaited<typeof write> => ({
      isSingle: given.isSingle,
      perform: (run, joined) => given.perform(asStore(doing, run), joined),
    }))
    const key = Object(handle) === handle ? library.keyOf(handle) : undefined
    if (typeof key !== 'object' || key === null) {
      ready.catch(() => undefined)
      const entry = entryFor(handle)
      const advice = entry === undefined ? '' : `. If it is a transaction, ${handOver(entry)}`
      const text = `expected an open transaction: ${library.expected}; found another value${advice}. Nothing was written`
      return Promise.reject(new InvalidOperationError(text))
    }
    const send = (sql: string): PromiseLike<unknown> => inScope(key, () => library.send(handle, sql))
    return startCall({ send, sources: library.sources, untracked }, ready)
  }

  const reserve = (doing: string, handle: TTransaction): Promise<Lent> =>
    join(doing, handle, {
      isSingle: true,
      async perform(run, joined) {
        joined.isLent = true
        const session = await joined.gate.watch.session(run)
        // After a failover, the application's pool keeps its connections to the former source, where all work would fail.
        if (!connections.isCurrent(session) && (await leaveIfReadOnly(run)))
          throw new StoreUnavailableError(
            `expected to ${doing}, found that the pool has lent a connection to another server, which is read-only: that connection was closed. If this goes on, connect the pool to the source`,
          )
        return { joined, session }
      },
    })

  async function lend(
    work: (handle: TTransaction) => Promise<void>,
    { doing, complete, owner, signal }: Lending,
    purpose: Purpose,
  ): Promise<'applied' | 'leaseLost'> {
    signal?.throwIfAborted()
    const state: { lent?: Lent; thrown?: { readonly error: unknown } } = {}
    const inTransaction = async (handle: TTransaction): Promise<void> => {
      const own = await reserve(doing, handle)
      const { joined } = (state.lent = own)
      lent.set(handle, own)
      try {
        signal?.throwIfAborted()
        await untilAborted(surrounding.run(joined, work, handle), signal)
        await own.nested?.finish()
      } catch (error) {
        state.thrown = { error }
        own.nested?.abort()
        throw error
      } finally {
        joined.isWorkOver = true
        joined.admit = undefined
      }
      joined.completion = async (run) => {
        if (!(await complete(asStore(doing, run)))) throw new LeaseLost()
      }
    }
    const failure = await untilAborted(
      Promise.resolve(library.transaction(inTransaction, purpose, owner)),
      signal,
    ).then(
      () => undefined,
      (error: unknown) => error,
    )
    if (signal?.aborted === true && state.lent?.joined.endedAs !== 'committed') {
      if (
        state.lent?.joined.gate.interrupt(state.lent.joined, new Error('the transaction was given up')) ===
        true
      )
        await connections.end(state.lent.session)
      signal.throwIfAborted()
    }
    if (state.lent === undefined) throw notBegun(doing, failure)
    const { joined } = state.lent
    joined.gate.close(joined)
    // The gate's word counts, not the library's: Knex resolves after a rollback, and a hook can throw after a commit.
    const isTimedOut = isLiteBusError(failure, 'STORE_UNAVAILABLE') && state.thrown === undefined
    const outcome = joined.endedAs ?? (isTimedOut ? 'unknown' : await joined.outcome)
    if (outcome === 'committed') return 'applied'
    if (joined.isCutOff) void connections.end(state.lent.session, outcome === 'unknown')
    if (joined.failure instanceof LeaseLost) return 'leaseLost'
    // Without a completion, the outcome is unknown only if a procedure has committed. A retry could repeat its writes.
    if (outcome === 'unknown' && joined.completion === undefined) throw joined.failure ?? failure
    // A send on a broken connection only knows that its transaction has ended. The caller needs to know that it can try again.
    const hasOwnError = state.thrown !== undefined && !isTransactionEnded(state.thrown.error)
    if (purpose !== 'handler' && joined.isCutOff && outcome === 'rolledBack' && !hasOwnError)
      throw translateError(doing, connectionLost())
    if (state.thrown !== undefined) throw state.thrown.error
    if (outcome === 'unknown' || isTimedOut) throw commitUnknown(doing, failure)
    // If the library has rolled back by itself, as after a failed flush, its error says why.
    throw isTransactionEnded(joined.failure) ? (failure ?? joined.failure) : (joined.failure ?? failure)
  }

  function nestedIn(own: Lent): NestedTransactions {
    const { joined } = own
    let count = 0
    const send = (sql: string): Promise<void> => joined.gate.queue(sql)
    const nested = new NestedTransactions(systemClock, async () => {
      const name = `litebus_${String((count += 1))}`
      await send(`SAVEPOINT ${name}`)
      return {
        release: () => send(`RELEASE SAVEPOINT ${name}`),
        // The library would write the changes of the failed work with the commit, so the whole transaction has to fail.
        rollback: () =>
          library.defersWrites === true
            ? Promise.reject(new Error('the library keeps unwritten changes'))
            : send(`ROLLBACK TO SAVEPOINT ${name}`),
      }
    })
    joined.admit = (submit) => nested.admit(submit)
    return nested
  }

  return {
    join,
    completeWith: (work, lending) => lend(work, lending, 'handler'),
    async transaction<T>(work: (handle: TTransaction) => Promise<T>) {
      const outer = surrounding.getStore()
      let result: T | undefined
      await lend(
        async (handle) => void (result = await work(handle)),
        { doing: 'run a transaction', complete: () => Promise.resolve(true) },
        outer !== undefined && outer.endedAs === undefined ? 'nested' : 'request',
      )
      return result as T
    },
    savepoint(handle, work) {
      const own = lent.get(handle)
      if (own === undefined || own.joined.endedAs === 'committed') return undefined
      return (own.nested ??= nestedIn(own)).run(work)
    },
    isLost: (handle) =>
      // A deadlock ends the transaction too, but that is the server's answer to a statement of the work.
      join('test a transaction', handle, { isSingle: true, perform: (run) => run('DO 0') }).then(
        () => false,
        (error: unknown) => !isBusy(error),
      ),
    owns(handle) {
      const own = lent.get(handle)
      return own !== undefined && own.joined.endedAs !== 'committed'
    },
  }
}

/** Whatever has kept a transaction from beginning, the work has not run, so it must not cost a message an attempt. */
function notBegun(doing: string, cause: unknown): Error {
  if (isLiteBusError(cause, 'STORE_UNAVAILABLE')) return cause
  const found = isLiteBusError(cause) ? cause.message : errorType(cause)
  return new StoreUnavailableError(
    `expected to ${doing}, found that no transaction could be opened (${found}): check the connection and the pool size of the application`,
    { cause },
  )
}

function commitUnknown(doing: string, cause: unknown): Error {
  if (isLiteBusError(cause, 'STORE_UNAVAILABLE')) return cause
  return new StoreUnavailableError(
    `expected to ${doing}, found that its commit has failed (${errorType(cause)}); it is unknown whether the transaction has committed`,
    { cause },
  )
}
