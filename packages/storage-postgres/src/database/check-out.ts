import type pg from 'pg'
import { StoreUnavailableError, type Clock, type Logger } from '@litebus/core'
import { absenceOf } from '@litebus/core/adapter'
import { fullServerRemedy, isServerFull, sqlStateOf } from '../errors/translate-error.ts'
import type { PostgresPool, PostgresPoolClient } from '../sql/postgres-client.ts'
import { PoolGate } from './pool-gate.ts'

/** How a client is taken from a pool. */
export interface CheckOutOptions {
  /** Description of the operation, for error messages. */
  readonly doing: string
  /** The clock. */
  readonly clock: Clock
  /** Receives a warning when the first connection is slow. */
  readonly logger: Logger
  /** Milliseconds to wait for a free client and for its connection. */
  readonly limitMs: number
  /** Whether the caller itself tries again if the server is full. */
  readonly handlesRefusal?: boolean | undefined
  /** Called if the connection is lost; attached as soon as the client is checked out. */
  readonly onError: (error: Error) => void
}

/**
 * Checks a client out of the pool, with a timeout. The error listener is attached in the pool's callback, not after a
 * promise: a connection lost in between would emit an unhandled error and crash the process.
 *
 * @throws StoreUnavailableError on timeout, or if the pool ends; a client that arrives later is released at once.
 */
export function checkOut(
  pool: PostgresPool,
  { doing, clock, logger, limitMs, onError, handlesRefusal = false }: CheckOutOptions,
): Promise<PostgresPoolClient> {
  return new Promise((resolve, reject) => {
    let late = false
    const gate = PoolGate.of(pool)
    const waits = waitsFor(pool)
    const endWait = (): void => {
      timer.cancel()
      silence?.cancel()
      waits.delete(giveUp)
      gate.cancel(onAnswer)
    }
    const giveUp = (found: string, options?: ErrorOptions): void => {
      late = true
      endWait()
      reject(new StoreUnavailableError(`expected to ${doing}, found ${found}`, options))
    }
    const timer = clock.schedule(limitMs, () => {
      const { remedy, ...options } = shortageOf(pool)
      giveUp(`no connection of the pool within ${String(limitMs)} ms${remedy}`, options)
    })
    const silence = connected.has(pool)
      ? undefined
      : absenceOf(pool, { logger, clock }).warnOfSilence(silent, { doing })
    waits.add(giveUp)
    const onAnswer = (error: Error | undefined, client: PostgresPoolClient | undefined): void => {
      if (isServerFull(error) && !late && !handlesRefusal) {
        gate.connect(onAnswer)
        return
      }
      endWait()
      if (client !== undefined) connected.add(pool)
      if (client === undefined) reject(error ?? new Error('the pool returned no client'))
      else if (late) gate.giveBack(client)
      else {
        client.on('error', onError)
        resolve(client)
      }
    }
    if ((pool as Partial<pg.Pool>).ending === true) giveUp('that the pool was closed')
    else gate.connect(onAnswer)
  })
}

/** Explains a wait for a connection that has timed out. */
export function shortageOf(pool: PostgresPool): ErrorOptions & { readonly remedy: string } {
  const { limit, refusal } = PoolGate.of(pool)
  if (limit === Infinity)
    return {
      remedy: connected.has(pool)
        ? '; if all its connections are in use, raise max of the pool; behind a pooler, raise its pool size first'
        : '',
    }
  return {
    remedy: `; the server allows no more connections (SQLSTATE ${String(sqlStateOf(refusal?.error))}): ${fullServerRemedy}`,
    cause: refusal?.error,
  }
}

type Waits = Set<(found: string) => void>
const waitsByPool = new WeakMap<PostgresPool, Waits>()

/** The pending check-outs. A pool of `pg` that ends never answers its queue, so they are ended with its last connection. */
function waitsFor(pool: PostgresPool): Waits {
  const known = waitsByPool.get(pool)
  if (known !== undefined) return known
  const waits: Waits = new Set()
  waitsByPool.set(pool, waits)
  const ofPg = pool as Partial<pg.Pool>
  if (ofPg.ending === false)
    ofPg.on?.('remove', () => {
      if (ofPg.ending === true && ofPg.totalCount === 0)
        for (const giveUp of waits) giveUp('that the pool was closed')
    })
  return waits
}

const silent = 'PostgreSQL does not answer yet: check its address, the network, and the size of the pool'
/** Pools that have connected at least once. */
const connected = new WeakSet<PostgresPool>()

/** Whether the pool has ever supplied a connection. */
export function hasConnected(pool: PostgresPool): boolean {
  return connected.has(pool)
}
