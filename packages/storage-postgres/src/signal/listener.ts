import { randomUUID } from 'node:crypto'
import type { Clock, Logger } from '@litebus/core'
import { errorFields, untilAborted, type Timer, withTimeout, withTimeoutOr } from '@litebus/core/adapter'
import { isFailedLogin } from '../errors/login-errors.ts'
import { fullServerRemedy, isServerFull, loginFault } from '../errors/translate-error.ts'
import { longestLoginPauseMs } from '../pool/login-backoff.ts'
import { quote } from '../sql/names.ts'
import type { PostgresTransaction } from '../sql/postgres-client.ts'
import { statement, type Row } from '../sql/statement.ts'

/** The connection of a listener: a `Client` of `pg`. */
export interface ListenerClient {
  /** Opens the connection. */
  connect(): Promise<unknown>
  /** Runs a statement. */
  query(text: string, values?: unknown[]): Promise<unknown>
  /** Whether the connection leads to a pooler, in any pooling mode. */
  isPooled?(): Promise<boolean>
  /**
   * Whether a statement is still unanswered, from any of the storages and transports that share the
   * connection.
   */
  isBusy?(): boolean
  /** Closes the connection. */
  end(): Promise<unknown>
  /** Called instead of `end` when the listener closes, if others may share the connection. */
  leave?(): Promise<unknown>
  /** Listens for notifications. */
  on(event: 'notification', listener: (message: { payload?: string | undefined }) => void): unknown
  /** Listens for the loss of the connection. */
  on(event: 'error' | 'end', listener: (error?: unknown) => void): unknown
}

/** A listening connection that does not pass through a pooler in transaction mode. */
export interface DirectConnection {
  readonly query: (text: string, values?: unknown[]) => Promise<unknown>
  /** Aborts when the connection has ended. */
  readonly ended: AbortSignal
  /** Ends the connection; the listener opens another one. */
  readonly drop: (error: unknown) => void
}

/** Options of a listener. */
export interface ListenerOptions {
  readonly open: () => ListenerClient
  /** Runs the listener's work outside any recorded trace. */
  readonly apart: <T>(work: () => T) => T
  readonly channel: string
  readonly clock: Clock
  readonly logger: Logger
  /**
   * Notifies the channel through another connection, to test whether notifications arrive. A test on the
   * listening connection itself would pass even behind a pooler in transaction mode, which accepts LISTEN,
   * and delivers the notifications that are sent in the same transaction.
   */
  readonly notify: (payload: string) => Promise<unknown>
  /**
   * Called once for each connection that is known to be direct, that is, not to pass through a pooler in
   * transaction mode. If this callback rejects, the connection is replaced.
   */
  readonly onDirect?: (connection: DirectConnection) => Promise<void>
  /**
   * Called with the payload of each notification, and with undefined when notifications may have been missed.
   */
  readonly onWork: (payload: string | undefined) => void
}

interface Connection {
  readonly client: ListenerClient
  /** Aborts when the connection is abandoned, which ends all waits on it. */
  readonly ended: AbortController
  isPooled?: boolean
  /** Called with each test notification. */
  hear: (payload: string) => void
}

/** Payload prefix of the test notifications that a listener sends to itself. */
const echoPrefix = 'echo:'

/**
 * Payload prefix of announcements. A process announces one of two things: that it will lease a group's new rows, so
 * that other processes need not poll; or that it no longer leases them on their behalf (`wake-state.ts`).
 * Instances of the previous release use the same prefix.
 */
export const announcementPrefix: string = `${echoPrefix}lead:`

const heartbeatMs = 15_000
const answerMs = 5_000
/**
 * The most test notifications that one check sends. The check tests whether notifications arrive while the connection
 * is idle, because a pooler in transaction mode delivers them only during a statement. So if a pooler was detected,
 * and the notification arrives during a statement, the test is repeated.
 */
const maxEchoes = 5
const firstRetryMs = 250
const longestRetryMs = 30_000
/**
 * The longest delay before a lost connection is replaced, if it was direct (without a pooler in transaction
 * mode). The delay is short, because such a connection holds the advisory lock that shows other processes
 * that this process is alive.
 */
const longestDirectRetryMs = 1000

/**
 * Keeps one connection listening for notifications. Connections can die silently behind firewalls and
 * poolers, so the listener regularly sends itself a test notification, and reconnects if that notification
 * does not arrive. After each connect, it calls `onWork`, since notifications may have been missed.
 */
export class Listener {
  readonly #options: ListenerOptions
  #state: 'idle' | 'connecting' | 'listening' | 'degraded' | 'closed' = 'idle'
  #connection: Connection | undefined
  #timer: Timer | undefined
  #failures = 0
  /**
   * Whether the last test notification has shown the connection to be direct, that is, not to pass through a
   * pooler in transaction mode.
   *
   * The value is kept when the connection is lost, so that the next connection can count as direct without waiting
   * for a test notification. But it is reset if `client.isPooled` detects a pooler on the new connection, because that
   * pooler may be in transaction mode. If the pooler is in session mode, a test notification sets the flag again.
   */
  #isDirect = false

  /** Does nothing before {@link Listener.start}. */
  constructor(options: ListenerOptions) {
    this.#options = options
  }

  /** True while notifications arrive. */
  get isListening(): boolean {
    return this.#state === 'listening'
  }

  /** True after a connection failed, until the next one listens. */
  get isDegraded(): boolean {
    return this.#state === 'degraded'
  }

  /** Starts to listen; further calls do nothing. */
  start(): void {
    if (this.#state !== 'idle') return
    this.#state = 'connecting'
    void this.#options.apart(() => this.#connect())
  }

  /**
   * Runs a short statement on the listening connection, or returns undefined if there is none.
   *
   * The statement has a lock timeout of 10 ms, so that it cannot block the connection. `OwnerSession` sends
   * regular queries on the same connection to confirm that this process still counts as alive, and those must
   * not be delayed.
   */
  run(text: string, values: readonly unknown[]): Promise<readonly Row[]> | undefined {
    const connection = this.#connection
    if (connection === undefined || this.isDegraded) return undefined
    const { client } = connection
    // The three statements are queued together, so that no other statement comes between them.
    const answers = this.#options.apart(() =>
      Promise.all([
        client.query('begin isolation level read committed; set local lock_timeout = 10'),
        statement(client as unknown as PostgresTransaction, text, values),
        client.query('commit'),
      ]),
    )
    return this.#answered(connection, answers).then(([, { rows }]) => rows)
  }

  /** Stops for good. */
  async close(): Promise<void> {
    const wasListening = this.#state === 'listening'
    this.#state = 'closed'
    this.#timer?.cancel()
    const ended = this.#end()
    // A client that never connected may never report that it has ended.
    if (wasListening) await withTimeoutOr(ended, { clock: this.#options.clock, limitMs: answerMs }, undefined)
  }

  async #connect(): Promise<void> {
    const { channel, onWork, logger } = this.#options
    const connection = this.#open()
    if (connection === undefined) return
    const { client } = connection
    const onLost = (error?: unknown): void => {
      this.#drop(connection, error)
    }
    client.on('error', onLost)
    client.on('end', onLost)
    client.on('notification', ({ payload }) => {
      if (payload?.startsWith(echoPrefix) === true && !payload.startsWith(announcementPrefix))
        connection.hear(payload)
      else onWork(payload)
    })
    try {
      await this.#answered(connection, client.connect())
      await this.#answered(connection, client.query(`listen ${quote(channel)}`))
      connection.isPooled =
        client.isPooled !== undefined && (await this.#answered(connection, client.isPooled()))
      // The pooler may have changed its pooling mode, so the connection has to be tested again.
      if (connection.isPooled) this.#isDirect = false
      if (this.#isDirect) await this.#announce(connection)
      await this.#check(connection)
    } catch (error) {
      onLost(error)
      return
    }
    if (this.#connection !== connection) return
    if (this.#state === 'degraded') logger.info('work signal: listening again')
    this.#state = 'listening'
    this.#failures = 0
    onWork(undefined)
    this.#beat(connection)
  }

  /** Creates the client; a failure is treated like a lost connection. */
  #open(): Connection | undefined {
    try {
      const connection = {
        client: this.#options.open(),
        ended: new AbortController(),
        hear: () => undefined,
      }
      this.#connection = connection
      return connection
    } catch (error) {
      this.#lost(error)
      return undefined
    }
  }

  /**
   * Tests the listening connection by sending it a notification through another connection. Rejects if the listening
   * connection does not answer a query, or if the notification does not arrive. A failure to send the notification is
   * ignored, since the listener is not at fault.
   */
  async #check(connection: Connection, echoes = 1): Promise<void> {
    const payload = echoPrefix + randomUUID()
    // A pooler in transaction mode drops notifications while the connection is idle, but forwards them while a
    // statement runs. So behind a pooler, a test notification that arrives during a statement proves nothing.
    const heard = new Promise<{ readonly isProof: boolean }>((resolve) => {
      connection.hear = (found) => {
        if (found === payload)
          resolve({ isProof: connection.isPooled !== true || connection.client.isBusy?.() !== true })
      }
    })
    await this.#answered(connection, connection.client.query('select 1'))
    const isSent = await untilAborted(
      this.#options.notify(payload).then(
        () => true,
        () => false,
      ),
      connection.ended.signal,
    )
    if (!isSent) return
    try {
      await this.#answered(connection, heard)
    } catch (error) {
      if (this.#connection !== connection) throw error
      this.#isDirect = false
      if (this.#state !== 'degraded') {
        this.#options.logger.warn(
          'work signal: notifications do not arrive, as through a pooler in transaction mode; set listen to a direct connection',
        )
      }
      throw error
    }
    if (this.#isDirect) return
    this.#isDirect = (await heard).isProof
    if (this.#isDirect) await this.#announce(connection)
    else if (echoes < maxEchoes) await this.#check(connection, echoes + 1)
  }

  async #announce(connection: Connection): Promise<void> {
    const { onDirect, apart } = this.#options
    if (onDirect === undefined) return
    const direct: DirectConnection = {
      query: (text, values) => apart(() => connection.client.query(text, values)),
      ended: connection.ended.signal,
      drop: (error) => {
        apart(() => {
          this.#drop(connection, error)
        })
      },
    }
    await this.#answered(connection, onDirect(direct))
  }

  #beat(connection: Connection): void {
    this.#timer = this.#options.clock.schedule(heartbeatMs, () => {
      this.#check(connection).then(
        () => {
          if (this.#connection === connection) this.#beat(connection)
        },
        (error: unknown) => {
          this.#drop(connection, error)
        },
      )
    })
  }

  /**
   * Closes the connection. It first aborts `connection.ended`, which rejects everything that is waiting for a
   * response on that connection. Without the abort, `client.connect()` would never settle if the client is
   * ended while it is connecting.
   */
  async #end(): Promise<void> {
    const connection = this.#connection
    this.#connection = undefined
    connection?.ended.abort()
    if (connection?.isPooled === true && !this.#isDirect) {
      // A pooler in transaction mode keeps the server session that ran `listen`, and without `unlisten` that
      // session would go on listening. The pooler usually assigns the same session again, so `unlisten` is
      // likely to reach the session that is listening.
      const { channel, clock } = this.#options
      const unlistened = connection.client.query(`unlisten ${quote(channel)}`)
      await withTimeoutOr(unlistened, { clock, limitMs: firstRetryMs / 2 }, undefined)
    }
    const left = this.#state === 'closed' ? connection?.client.leave?.() : undefined
    await (left ?? connection?.client.end())?.catch(() => undefined)
  }

  #drop(connection: Connection, error: unknown): void {
    if (this.#connection === connection) this.#lost(error)
  }

  #lost(error: unknown): void {
    this.#timer?.cancel()
    void this.#end()
    if (this.#state === 'closed') return
    const isLogin = isFailedLogin(error)
    if (this.#state !== 'degraded')
      this.#options.logger.warn(
        isServerFull(error)
          ? `work signal: the server allows no more connections, polling continues; ${fullServerRemedy}`
          : 'work signal: connection lost, polling continues',
        error === undefined ? {} : { ...errorFields(error), ...(isLogin && { reason: loginFault(error) }) },
      )
    this.#state = 'degraded'
    const longestDirectMs = isLogin ? longestLoginPauseMs : longestDirectRetryMs
    const delayMs = Math.min(
      firstRetryMs * 2 ** this.#failures,
      this.#isDirect ? longestDirectMs : longestRetryMs,
    )
    this.#failures += 1
    this.#timer = this.#options.clock.schedule(delayMs, () => {
      void this.#connect()
    })
  }

  /** Rejects on timeout, or when the connection is abandoned. */
  #answered<T>({ ended }: Connection, work: Promise<T>): Promise<T> {
    const onLate = (): Error => new DOMException('', 'TimeoutError')
    return withTimeout(work, { clock: this.#options.clock, limitMs: answerMs, signal: ended.signal, onLate })
  }
}
