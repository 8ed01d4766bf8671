/* The transactions of a storage without an ORM: they run on connections that the storage has opened itself. */
import type { Connection } from 'mysql2/promise'
import { isReadOnly } from '../errors/server-errors.ts'
import { runOn, type Connections, type OwnConnection } from '../pool/connections.ts'
import { isClosed, withPromises } from '../pool/driver.ts'
import { entryFor } from './entry-points.ts'
import { call, invoke, memberOf } from './hooks.ts'
import type { Library, Purpose } from './library.ts'
import { checkOut, gateOf, seal } from './mysql2-gate.ts'

/** A connection of `mysql2/promise` that is in a transaction. */
export type MysqlTransaction = Connection

/**
 * How many connections the first transaction of a worker, and the first request, leave free. Further ones leave one more.
 * Busy handlers thus cannot keep a request or another group from its transaction, and an independent transaction inside
 * another one does not wait for its own parent.
 */
const reserves: Readonly<Record<Purpose, number>> = { handler: 1, request: 0, nested: 0 }

/** Avoids the method `query` with promises, which captures a stack trace. A sealed handle has its own `query`, which refuses. */
function sendTicket(handle: MysqlTransaction, sql: string): PromiseLike<unknown> {
  if (Object.hasOwn(handle, 'query')) return invoke(handle, 'query', sql)
  return new Promise((resolve, reject) => {
    call(memberOf(handle, 'connection'), 'query', sql, (error: Error | null) => {
      if (error === null) resolve(undefined)
      else reject(error)
    })
  })
}

export function ownLibrary(connections: Connections, limitMs: number): Library<MysqlTransaction> {
  const pool = connections.lent
  const byGate = new WeakMap<object, OwnConnection>()
  return {
    expected: 'the transaction of bus.transaction or of a handler',
    sources: new WeakSet([pool]),
    keyOf: (handle) =>
      entryFor(handle) === 'mysql2' && gateOf(memberOf(handle, 'connection')) !== undefined
        ? handle
        : undefined,
    send: sendTicket,
    // The isolation level is a setting of these connections.
    async transaction(work, { purpose, owner = '', outer }) {
      const holder = purpose === 'nested' ? undefined : owner
      const connection = await pool.acquire(reserves[purpose], holder, outer && byGate.get(outer))
      const handle = withPromises(checkOut(connection.driver, pool)) as MysqlTransaction
      const gate = gateOf(connection.driver)
      if (gate !== undefined) byGate.set(gate, connection)
      const send = (sql: string, doing: string): Promise<unknown> =>
        connections.within(runOn(connection, sql), [pool, connection], {
          doing: `${doing} a transaction`,
          limitMs,
          mayCommit: doing === 'commit',
        })
      let isClean = true
      try {
        await send('BEGIN', 'begin')
        gate?.noteBegin()
        await work(handle)
        await send('COMMIT AND NO CHAIN', 'commit')
      } catch (error) {
        isClean =
          !connections.isGivenUp(connection) &&
          !isReadOnly(error) &&
          (await send('ROLLBACK AND NO CHAIN', 'roll back').then(Boolean, () => false))
        throw error
      } finally {
        seal(handle)
        if (isClean && !isClosed(connection.driver)) pool.release(connection)
        else if (!connections.isGivenUp(connection)) pool.discard(connection)
      }
    },
  }
}
