/* Prepares the transactions that LiteBus opens for the application, before their work begins. */
import { isLiteBusError, StoreUnavailableError, type Logger } from '@litebus/core'
import { untilAborted } from '@litebus/core/adapter'
import { isTransactionEnded, callingGroup } from '@litebus/core/internal'
import type { ResolvedOptions } from '../options.ts'
import type { Connections } from '../pool/connections.ts'
import type { Session } from '../pool/sessions.ts'
import type { Run } from '../sql/rows.ts'
import type { Join } from './join.ts'
import type { JoinedTransaction } from './joined-transaction.ts'
import type { Library } from './library.ts'
import { reserveOf } from './pool-reserve.ts'
import { refusesWrite, saysReadOnly } from './writable.ts'

/** What the transactions of a library need of their storage. */
export interface StorageParts {
  readonly connections: Connections
  readonly options: ResolvedOptions
  readonly logger: Logger
}

/** A transaction that was accepted for lending. */
export interface Opened {
  readonly joined: JoinedTransaction
  readonly session: Session
}

export interface Opener<TTransaction> {
  /** Waits until a handler may take a connection of the application's pool. Returns the function that ends its turn. */
  awaitTurn(worker: string | undefined, signal: AbortSignal | undefined): Promise<(() => void) | undefined>
  /**
   * Takes charge of a transaction that the library has just begun. `probe` is an `emptyUpdate` of a table that its
   * completion is going to write.
   *
   * @throws StoreUnavailableError if its server is read-only.
   */
  accept(doing: string, handle: TTransaction, probe: string | undefined): Promise<Opened>
  /** To be called when an accepted transaction has ended. */
  noteEnd(opened: Opened): void
  /** How the last transaction has fared. An outage does not change this. */
  readonly verdict: 'unknown' | 'usable' | Error
}

export function createOpener<TTransaction extends object>(
  library: Library<TTransaction>,
  join: Join<TTransaction>,
  { connections, options, logger }: StorageParts,
): Opener<TTransaction> {
  let verdict: Opener<TTransaction>['verdict'] = 'unknown'
  /** The sessions that have accepted a write since any session last refused one. */
  let writable = new WeakSet<Session>()
  const warned = new Set<string>()
  function warnOnce(text: string, fields?: Parameters<Logger['warn']>[1]): void {
    if (warned.size < warned.add(text).size) logger.warn(text, fields)
  }

  async function isUnwritable(run: Run, session: Session, probe: string | undefined): Promise<boolean> {
    const isCurrent = connections.isCurrent(session)
    if (!isCurrent && (await saysReadOnly(run))) return true
    if (probe === undefined || (isCurrent && writable.has(session))) return false
    if (await refusesWrite(run, probe)) return true
    writable.add(session)
    return false
  }

  async function sizeOfPool(signal: AbortSignal | undefined): Promise<unknown> {
    // If the library cannot connect, the transaction reports that.
    const reading = Promise.resolve(library.pool?.size()).catch(() => undefined)
    return untilAborted(reading, signal)
  }

  return {
    get verdict() {
      return verdict
    },
    async awaitTurn(worker, signal) {
      if (library.pool === undefined) return undefined
      const reserve = reserveOf(library.pool)
      // The transaction of a step is opened by a running handler, and that of a handler before it runs.
      if (callingGroup.getStore() !== undefined) reserve.noteStep()
      const size = options.poolSize ?? (await sizeOfPool(signal))
      if (typeof size !== 'number' || !(size >= 1)) {
        if (verdict === 'usable' && reserve.demand > 1)
          warnOnce(
            'the size of the pool that was handed over is unknown, so handlers can take all of its connections: pass it to mysqlStorage as poolSize',
          )
        return undefined
      }
      const onLast = (): void => {
        warnOnce(
          'a handler takes the last connection of the pool, because the others have held theirs for longer than connectTimeoutMs and may be waiting for it: enlarge the pool',
          { poolSize: size },
        )
      }
      return reserve.take({ size, patienceMs: options.connectTimeoutMs, worker, onLast }, signal)
    },
    accept: (doing, handle, probe) =>
      join(doing, handle, {
        isSingle: true,
        async perform(run, joined) {
          verdict = 'usable'
          joined.isLent = true
          const { watch } = joined.gate
          const session = await watch.session(run)
          watch.isReadOnly ||= await isUnwritable(run, session, probe)
          if (watch.isReadOnly) {
            writable = new WeakSet()
            throw new StoreUnavailableError(
              `Could not ${doing}: the pool has lent a connection to a server that is read-only. That connection was closed. If this goes on, connect the pool to the source`,
            )
          }
          return { joined, session }
        },
      }).catch((error: unknown) => {
        if (isLiteBusError(error, 'INVALID_OPERATION') && !isTransactionEnded(error)) verdict = error
        throw error
      }),
    noteEnd({ joined }) {
      const { isReadOnly, expiredSetting } = joined.gate.watch
      if (isReadOnly) writable = new WeakSet()
      // The log of a failed handler has only the code of its error.
      if (expiredSetting !== undefined)
        warnOnce(
          `the server has ended a transaction that was idle for longer than ${expiredSetting}: move slow calls out of the transaction, or raise that setting`,
        )
    },
  }
}
