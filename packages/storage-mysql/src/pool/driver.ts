/* What the storage uses of `mysql2`. `addCommand`, `createQuery` and `stream` are missing from its types. */
import type { EventEmitter } from 'node:events'
import type { Socket } from 'node:net'
import { withoutStatement } from '../errors/server-errors.ts'
import type { Answer, Row } from '../sql/rows.ts'

/** A query, an execution of a prepared statement, a ping or another request of `mysql2`. */
export interface Command extends EventEmitter {
  readonly sql?: string
  readonly statement?: { readonly query?: string }
  onResult?: ((error: unknown, result?: unknown, ...rest: unknown[]) => void) | undefined
}

/** A connection of `mysql2` with callbacks. */
export interface DriverConnection extends EventEmitter {
  readonly stream: Socket
  readonly config: { readonly multipleStatements?: boolean }
  /** Every command passes this method on its way to the server. */
  addCommand: (command: Command) => Command
  end(callback: () => void): void
  /** Closes the connection, and removes it from its pool at once. */
  destroy(): void
  promise(): object
}

interface DriverClass {
  createQuery(options: object, done: Command['onResult'], unused: undefined, config: object): Command
}

/** These override every option of a connection that changes the form of a result. */
export const plainResults: object = { rowsAsArray: false, nestTables: false, namedPlaceholders: false }

/** Returns each value as bytes. Only a function overrides the `typeCast` function of an application's connection. */
export const asBytes: object = { ...plainResults, typeCast: (field: { buffer(): unknown }) => field.buffer() }

/** The error of a connection that has closed, in the form that `mysql2` gives it. */
export function connectionLost(): Error {
  return Object.assign(new Error('the connection is closed'), {
    code: 'PROTOCOL_CONNECTION_LOST',
    fatal: true,
  })
}

export function isClosed({ stream }: DriverConnection): boolean {
  return stream.destroyed || stream.writableEnded
}

let WithPromises: (new (connection: DriverConnection) => object) | undefined

/** Like `connection.promise()`, which resolves a module on each call. */
export function withPromises(connection: DriverConnection): object {
  WithPromises ??= connection.promise().constructor as NonNullable<typeof WithPromises>
  return new WithPromises(connection)
}

/** Converts the result of a driver for one statement. */
export function answerOf(result: unknown): Answer {
  if (Array.isArray(result)) return { rows: result as Row[], affected: 0, insertId: 0, status: undefined }
  const { affectedRows, insertId, serverStatus } = result as {
    readonly insertId: unknown
    readonly affectedRows: unknown
    readonly serverStatus?: number
  }
  return { rows: [], affected: Number(affectedRows), insertId: Number(insertId), status: serverStatus }
}

/**
 * Sends SQL of the storage with `add`, and returns the driver's result. It avoids `connection.query`, because
 * instrumentations patch that method, and would copy the bodies of messages into traces.
 */
export function query(
  connection: DriverConnection,
  options: { readonly sql: string },
  add: DriverConnection['addCommand'] = (command) => connection.addCommand(command),
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    // The driver does not answer the running command if its own `destroy` has closed the socket.
    const onClose = (): void => {
      reject(connectionLost())
    }
    if (isClosed(connection)) throw connectionLost()
    const done: Command['onResult'] = (error, result) => {
      connection.stream.off('close', onClose)
      if (error === null || error === undefined) resolve(result)
      else reject(withoutStatement(error))
    }
    connection.stream.once('close', onClose)
    add(
      (connection.constructor as unknown as DriverClass).createQuery(
        options,
        done,
        undefined,
        connection.config,
      ),
    )
  })
}
