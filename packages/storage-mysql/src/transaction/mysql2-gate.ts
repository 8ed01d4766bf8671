/* Puts a gate in front of the connections of `mysql2`. */
import { ArgumentError } from '@litebus/core'
import {
  answerOf,
  asBytes,
  connectionLost,
  isClosed,
  query,
  type Command,
  type DriverConnection,
} from '../pool/driver.ts'
import { transactionEnded } from './calls.ts'
import { Gate } from './gate.ts'
import { hook, memberOf } from './hooks.ts'
import type { Reply, Statement } from './link.ts'
import type { Kind } from './statement-kind.ts'

const gates = new WeakMap<object, Gate>()

/** What the application gets for a ticket. */
export const emptySuccess = (): object => ({ affectedRows: 0, insertId: 0, warningStatus: 0 })

/** The gate of a connection with callbacks, if it has one. */
export function gateOf(connection: unknown): Gate | undefined {
  return gates.get(connection as object)
}

/** To be called whenever `source` lends a connection with callbacks. Returns the connection. */
export function checkOut<T>(connection: T, source: object): T {
  const driver = connection as DriverConnection
  // A library on another driver gets no gate, so its transactions are refused.
  if (typeof memberOf(driver, 'addCommand') !== 'function') return connection
  const gate = gates.get(driver) ?? install(driver)
  gates.set(driver, gate)
  gate.checkOut(source)
  return connection
}

/** Gives a gate to each connection that a pool lends from now on. Returns the pool with callbacks. */
export function trackPool(given: unknown): object {
  const pool = memberOf(given, 'pool') ?? given
  if (typeof memberOf(pool, 'getConnection') !== 'function')
    throw new ArgumentError(
      'expected a pool of mysql2, found a single connection or another object: create one with createPool, since handlers need their own connections',
    )
  hook(pool, 'getConnection', (get, [callback]) =>
    get((error: unknown, connection: unknown) => {
      ;(callback as (...values: unknown[]) => void)(error, connection && checkOut(connection, pool as object))
    }),
  )
  return pool as object
}

/** The size of a pool with callbacks. The limit 0 means that there is none. */
export function sizeOfPool(pool: unknown): unknown {
  const limit = memberOf(pool, 'config', 'connectionLimit')
  return limit === 0 ? Infinity : limit
}

/**
 * Makes a connection with promises refuse further statements. After a lent transaction has failed, a branch of its work
 * may still be running, and its statements would otherwise commit by themselves, or in the next transaction.
 */
export function seal(connection: unknown): void {
  const refuse = (): Promise<never> => Promise.reject(transactionEnded())
  for (const name of ['query', 'execute', 'prepare', 'beginTransaction', 'commit', 'rollback'])
    Reflect.set(connection as object, name, refuse)
}

/** `addCommand` is internal, but it is the only place that all queries, prepared statements and streams pass. */
function install(connection: DriverConnection): Gate {
  const add = connection.addCommand.bind(connection)
  const closed = Promise.withResolvers<undefined>()
  const gate = new Gate({
    run: async (sql) => answerOf(await query(connection, { sql, ...asBytes }, add)),
    destroy() {
      connection.stream.destroy()
      return closed.promise
    },
    retire() {
      connection.destroy()
    },
  })
  /** Ends the wait for the application's statement that is running. */
  let onClose: (() => void) | undefined
  connection.stream.once('close', () => {
    gate.disconnect(connectionLost())
    onClose?.()
    closed.resolve(undefined)
  })
  function forward(command: Command, sql: string): Command {
    const onAnswer = gate.notice(sql)
    return add(onAnswer === undefined ? command : command.once('end', onAnswer))
  }

  function statementOf(command: Command, sql: string): Statement {
    const { onResult } = command
    const answer = (error: Error | null): void => {
      process.nextTick(() => {
        if (onResult !== undefined) onResult.call(command, error, error === null ? emptySuccess() : undefined)
        else if (error !== null && command.listenerCount('error') > 0) command.emit('error', error)
        command.emit('end')
      })
    }
    return {
      sql,
      kind: sql === '' ? kindOfCommand(command) : undefined,
      isScript: connection.config.multipleStatements === true,
      forward() {
        if (isClosed(connection)) answer(connectionLost())
        else forward(command, sql)
      },
      refuse: answer,
      acknowledge: () => {
        answer(null)
      },
      send(done) {
        let isDone = false
        const finish = (reply: Reply): void => {
          if (!isDone) done(reply)
          isDone = true
        }
        onClose = () => {
          finish({ error: connectionLost() })
        }
        if (isClosed(connection)) {
          onClose()
          answer(connectionLost())
          return
        }
        if (onResult === undefined)
          command.prependOnceListener('error', (error: unknown) => {
            finish({ error })
            // Without our listener, the driver would have reported the error on the connection.
            if (command.listenerCount('error') === 0) connection.emit('error', error)
          })
        else
          command.onResult = (error, result, ...rest) => {
            finish(error ? { error } : { status: memberOf(result, 'serverStatus') as number | undefined })
            onResult.call(command, error, result, ...rest)
          }
        command.once('end', () => {
          process.nextTick(finish, {})
        })
        add(command)
      },
    }
  }

  connection.addCommand = (command) => {
    const sql = command.sql ?? command.statement?.query ?? ''
    if (!gate.takes(sql)) return forward(command, sql)
    gate.submit(statementOf(command, sql))
    return command
  }
  return gate
}

/**
 * Sorts a command without SQL by its members, since a minifier changes the name of its class. Those that prepare or close
 * a statement have the `id` of that statement. Any other may be a reset, which rolls back, or a ping, which does not.
 */
function kindOfCommand(command: Command): Kind {
  return typeof memberOf(command, 'id') === 'number' ? 'inert' : 'command'
}
