/*
 * Asks the server what its sessions are doing, even if the pool has no free connection.
 *
 * These questions come up when statements are slow, as during a table lock or without a synchronous standby. Such
 * statements soon occupy the whole pool, so a question that waited for the pool would get no answer when it matters.
 */
import type pg from 'pg'
import { systemClock } from '@litebus/core'
import { withTimeout } from '@litebus/core/adapter'
import { connectionOf } from '../pool/connection-config.ts'
import { createClient } from '../pool/driver.ts'
import { isWaitingForPassword } from '../pool/failed-logins.ts'
import { withConnection, type ConnectionSource } from '../pool/own-connection.ts'
import { PoolGate } from '../pool/pool-gate.ts'
import type { PostgresPool } from '../sql/postgres-client.ts'
import { statement, type Row, type Run } from '../sql/statement.ts'
import { hedge } from './hedge.ts'

/** The time limit of one question. It is in real time, like the cancellation that may be waiting for the answer. */
const limitMs = 5000
/** How long an open connection may take to answer, before a further connection is opened. */
const patienceMs = 500

/**
 * Returns a function that runs a query which writes nothing and needs no lock. It uses the first of these that is
 * available: a free connection of the pool, the listening connection, and a connection that is opened for this query.
 * That last one takes the place of the listening connection, so a table lock leads to at most `max` + 1 sessions.
 *
 * `runOnListener` returns undefined if there is no listening connection.
 */
export function createObserver(
  source: ConnectionSource,
  runOnListener: (...query: Parameters<Run>) => ReturnType<Run> | undefined,
): Run {
  const { pool } = source
  const onPool: Run = (text, values) =>
    withConnection(
      source,
      'read the activity of the server',
      async ({ run }) => (await run(text, values)).rows,
    )
  let lastVisit: Promise<unknown> = Promise.resolve()
  const onOwnConnection: Run = (text, values) => {
    // One at a time, so that different questions do not add a session each.
    const rows = lastVisit.then(() => visit(pool, text, values))
    lastVisit = rows.catch(() => undefined)
    return rows
  }
  return (text, values) => {
    const pooled = hasRoom(pool) ? onPool(text, values) : undefined
    const first = pooled ?? runOnListener(text, values)
    // Only the settings of a pool of `pg` are known to describe its connections.
    const lastResort = 'totalCount' in pool && connectionOf(pool) !== undefined ? onOwnConnection : onPool
    const second = (): ReturnType<Run> => (pooled && runOnListener(text, values)) ?? lastResort(text, values)
    const rows = first === undefined ? second() : hedge(first, patienceMs, second)
    return withTimeout(rows, { clock: systemClock, limitMs })
  }
}

/** Whether the pool can supply a connection without a wait. A pool that does not report its use is taken to have room. */
function hasRoom(pool: PostgresPool): boolean {
  const { idleCount, totalCount = Infinity, options } = pool as Partial<pg.Pool>
  if (idleCount === undefined) return true
  return PoolGate.of(pool).isUncontended && (idleCount > 0 || totalCount < Number(options?.max))
}

/** False while the pool itself has to refrain from logins, because it has ended, its logins fail, or the server is full. */
function mayLogIn(pool: PostgresPool): boolean {
  const { limit, loginFailure } = PoolGate.of(pool)
  const hasEnded = (pool as Partial<pg.Pool>).ending === true
  return !hasEnded && limit === Infinity && loginFailure === undefined && !isWaitingForPassword(pool)
}

/** Runs a query on a new connection with the settings of the pool, and closes that connection. */
async function visit(pool: PostgresPool, ...query: Parameters<Run>): Promise<readonly Row[]> {
  if (!mayLogIn(pool)) throw new Error('no further connection may be opened')
  const client = createClient(connectionOf(pool) ?? {})
  client.on('error', () => undefined)
  const timeout = { clock: systemClock, limitMs }
  try {
    const answer = client.connect().then(() => statement(client, ...query))
    return (await withTimeout(answer, timeout)).rows
  } finally {
    await withTimeout(client.end(), timeout).catch(() => undefined)
  }
}
