/*
 * Sends several statements in one round trip, which we call a packet.
 *
 * A packet uses the extended protocol with a single Sync. So its statements can have parameters and be prepared, and after
 * an error the server skips the rest. The option `pipeline` of `pg` cannot promise the latter, because it ends each query
 * with a Sync of its own. For `pg`, a packet is a query object that submits itself, as a cursor does.
 */
import { hash, randomUUID } from 'node:crypto'
import { types } from 'node:util'
import type pg from 'pg'
import type { PostgresTransaction } from './postgres-client.ts'
import type { Row, Statement, StatementResult } from './statement.ts'

/** The protocol connection that `pg` passes to a query object. */
interface Wire {
  readonly stream: { cork?(): void; uncork?(): void }
  close(message: { readonly type: 'S'; readonly name: string }): void
  parse(message: { readonly text: string; readonly name: string }): void
  bind(message: { readonly statement: string; readonly values: Statement['values'] }): void
  execute(): void
  sync(): void
}

/** What `pg` expects of a query object. */
interface QueryObject {
  text: string
  values?: unknown
  binary?: boolean | undefined
  /** The client gives its type parsers to this object. */
  readonly _result?: unknown
  callback: (error: Error | null, result?: unknown) => void
  submit(wire: Wire): unknown
  handleRowDescription(message: unknown): void
  handleDataRow(message: { readonly fields: Row }): void
  handleCommandComplete(message: { readonly text: string }, wire: Wire): void
  handleEmptyQuery(wire: Wire): void
  handleCopyInResponse(wire: Wire): void
  handleCopyData(message: unknown, wire: Wire): void
  handleError(error: Error, wire: Wire): void
  handleReadyForQuery(wire: Wire): void
}

/** A client for which {@link takesPackets} is true. */
interface PacketClient {
  readonly constructor: { readonly Query: new (config: pg.QueryConfig) => QueryObject }
  query(packet: QueryObject): unknown
}

/**
 * Whether this is the JavaScript client of `pg`, with its own `query`. A replacement of that method may need a promise, or
 * may change queries and results, so it has to get every statement in the ordinary way. The exception is a wrapper that
 * declares itself as instrumentation, as those of OpenTelemetry do.
 */
export function takesPackets(client: PostgresTransaction): boolean {
  const { constructor, connection, pipeline, _Promise } = client as unknown as Record<string, unknown>
  const isOfPg = Object.hasOwn(Object(constructor) as object, 'Query') && connection !== undefined
  if (!isOfPg || pipeline === true || _Promise !== Promise || Object.hasOwn(client, 'query')) return false
  let { query } = client as { readonly query: object }
  while ('__wrapped' in query && '__original' in query) query = query.__original as object
  // `pg` defines a method of a class. A replacement is an ordinary function, an asynchronous one, or a proxy.
  return !('prototype' in query) && !types.isAsyncFunction(query) && !types.isProxy(query)
}

/** The statements that a session has prepared, as a map from text to name. */
export type PreparedStatements = Map<string, string>

/** How a packet is sent. */
export interface PacketOptions {
  readonly prepared: PreparedStatements
  /** Called as soon as a statement has failed, before `pg` sends anything else. `at` is the index of that statement. */
  readonly onFailure?: ((error: Error, at: number) => void) | undefined
  /** An ordinary query that follows the statements. The packet then resolves with what `pg` returns for this query. */
  readonly last?: pg.QueryConfig
  /** The statements that instrumentation shows if there is no `last`. @defaultValue all */
  readonly shown?: readonly Statement[]
}

/** Another copy of this package may use the same session, and must not re-create a statement of this copy. */
const namePrefix = `litebus_${randomUUID().slice(0, 8)}_`
const nameOf = (text: string): string => namePrefix + hash('sha256', text).slice(0, 16)

/** Runs statements on a client that {@link takesPackets}. The result has the last command tag, and the last row of any statement. */
export function sendPacket<TResult = StatementResult>(
  handle: PostgresTransaction,
  statements: readonly Statement[],
  { prepared, onFailure, last, shown = statements }: PacketOptions,
): Promise<TResult> {
  const client = handle as unknown as PacketClient
  const query = last && new client.constructor.Query(last)
  const result: { rows: readonly Row[]; command: string } = { rows: [], command: '' }
  let answered = 0
  return new Promise((resolve, reject) => {
    // Instrumentation may copy this object, and may replace `text` and `callback`. So all members are own properties, and
    // those two are read from `this`.
    client.query({
      text: query?.text ?? shown.map(({ text }) => text).join('; '),
      values: query?.values,
      _result: query?._result,
      callback(error, answer) {
        if (error) reject(error)
        else resolve(answer as TResult)
      },
      submit(wire) {
        wire.stream.cork?.()
        for (const statement of statements) write(wire, statement, prepared)
        if (query === undefined) wire.sync()
        else {
          query.text = this.text
          query.binary ||= this.binary
          query.callback = (...outcome) => {
            this.callback(...outcome)
          }
          query.submit(wire)
        }
        wire.stream.uncork?.()
      },
      handleRowDescription: (message) => query?.handleRowDescription(message),
      handleDataRow(message) {
        if (answered < statements.length) result.rows = [message.fields]
        else query?.handleDataRow(message)
      },
      handleCommandComplete(message, wire) {
        const statement = statements[answered]
        if (statement === undefined) return query?.handleCommandComplete(message, wire)
        if (statement.isPrepared === true && !prepared.has(statement.text))
          prepared.set(statement.text, nameOf(statement.text))
        result.command = message.text
        answered += 1
      },
      handleEmptyQuery: (wire) => query?.handleEmptyQuery(wire),
      handleCopyInResponse: (wire) => query?.handleCopyInResponse(wire),
      handleCopyData: (message, wire) => query?.handleCopyData(message, wire),
      handleError(error, wire) {
        if (answered < statements.length) onFailure?.(error, answered)
        if (query?.callback === undefined) this.callback(error)
        else query.handleError(error, wire)
      },
      handleReadyForQuery(wire) {
        if (query === undefined) this.callback(null, result)
        else query.handleReadyForQuery(wire)
      },
    })
  })
}

function write(wire: Wire, { text, values, isPrepared }: Statement, prepared: PreparedStatements): void {
  let name = isPrepared === true ? prepared.get(text) : undefined
  if (name === undefined) {
    name = isPrepared === true ? nameOf(text) : ''
    // An earlier packet may have prepared the statement, and then failed to run it.
    if (name !== '') wire.close({ type: 'S', name })
    wire.parse({ text, name })
  }
  wire.bind({ statement: name, values })
  wire.execute()
}

/*
 * The application can drop all prepared statements of a session, even from inside a function, where no client sees it. A
 * missing statement would abort the transaction, and so undo the work of a handler. So a packet first tests whether its
 * statements still exist: it sets a savepoint, and releases it with a statement that is itself prepared. If that statement
 * is missing, a rollback to the savepoint repairs the transaction. The savepoint has no writes, so it uses no transaction id.
 */
const setSavepoint: Statement = { text: 'savepoint litebus_prepared' }
const test: Statement = { text: 'release litebus_prepared', isPrepared: true }
const repair: Statement = { text: 'rollback to litebus_prepared' }

/** Like {@link sendPacket}, for statements in a transaction, some of which may be prepared. */
export function sendPrepared(
  client: PostgresTransaction,
  statements: readonly Statement[],
  prepared: PreparedStatements,
): Promise<StatementResult> {
  const first = statements.findIndex(({ isPrepared }) => isPrepared)
  if (first === -1) return sendPacket(client, statements, { prepared })
  const all = statements.toSpliced(first, 0, setSavepoint, test)
  let hasFailedTest = false
  const onFailure = (error: Error, at: number): void => {
    if ((error as { readonly code?: unknown }).code !== '26000') return
    prepared.clear()
    hasFailedTest = all[at] === test
  }
  return sendPacket(client, all, { prepared, onFailure, shown: statements }).catch((error: unknown) => {
    if (!hasFailedTest) throw error
    return sendPacket(client, [repair, test, ...statements.slice(first)], { prepared })
  })
}
