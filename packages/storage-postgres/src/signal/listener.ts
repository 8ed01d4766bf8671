import { randomUUID } from 'node:crypto'
import type { Clock, Logger } from '@litebus/core'
import { inTime, untilAborted, type Timer } from '@litebus/core/adapter'
import { quote } from '../schema/names.ts'

/** The connection of a listener: a `Client` of `pg`. */
export interface ListenerClient {
  connect(): Promise<unknown>
  query(text: string): Promise<unknown>
  end(): Promise<unknown>
  on(event: 'notification', listener: (message: { payload?: string | undefined }) => void): unknown
  on(event: 'error' | 'end', listener: (error?: unknown) => void): unknown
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
   * Notifies the channel through another connection. Only that proves that notifications arrive: a pooler in
   * transaction mode accepts LISTEN, and delivers notifications sent in the same transaction.
   */
  readonly notify: (payload: string) => Promise<unknown>
  /** Callbacks for connections that are known to be direct, with no pooler in between. */
  readonly session?: {
    /** Starts a session on a new connection; rejects if that fails. */
    readonly begin: (client: ListenerClient) => Promise<void>
    /** Called when the connection has ended. */
    readonly end: () => void
  }
  /** Called with the payload, and without one when notifications may have been missed. */
  readonly onWork: (payload: string | undefined) => void
}

interface Connection {
  readonly client: ListenerClient
  /** Aborts when the connection is abandoned, which ends all waits on it. */
  readonly ended: AbortController
  /** Whether a notification has arrived on it, which shows that no pooler shares it with other clients. */
  isDirect: boolean
  /** Called with each test notification. */
  hear: (payload: string) => void
}

/** Payload prefix of the test notifications that a listener sends to itself. */
const echoPrefix = 'echo:'

const heartbeatMs = 15_000
const answerMs = 5_000
const firstRetryMs = 250
const longestRetryMs = 30_000

/**
 * Keeps one connection listening. Connections can die silently behind firewalls and poolers, so the listener notifies
 * itself regularly and reconnects if that does not arrive. After each connect, work may have been missed.
 */
export class Listener {
  readonly #options: ListenerOptions
  #state: 'idle' | 'connecting' | 'listening' | 'degraded' | 'closed' = 'idle'
  #connection: Connection | undefined
  #timer: Timer | undefined
  #failures = 0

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

  /** Stops for good. */
  async close(): Promise<void> {
    const wasListening = this.#state === 'listening'
    this.#state = 'closed'
    this.#timer?.cancel()
    const ended = this.#end()
    // A client that never connected may never report that it has ended.
    if (wasListening) await this.#inTime(ended).catch(() => undefined)
  }

  async #connect(): Promise<void> {
    const { channel, onWork, logger } = this.#options
    const connection = this.#open()
    if (connection === undefined) return
    const { client } = connection
    const onLost = (): void => {
      if (this.#connection === connection) this.#lost()
    }
    client.on('error', onLost)
    client.on('end', onLost)
    client.on('notification', ({ payload }) => {
      if (payload?.startsWith(echoPrefix) === true) connection.hear(payload)
      else onWork(payload)
    })
    try {
      await this.#answered(connection, client.connect())
      await this.#answered(connection, client.query(`listen ${quote(channel)}`))
      await this.#check(connection)
    } catch {
      onLost()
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
        isDirect: false,
        hear: () => undefined,
      }
      this.#connection = connection
      return connection
    } catch {
      this.#lost()
      return undefined
    }
  }

  /**
   * Rejects when the connection does not answer, or a notification does not arrive. A failure to send the test
   * notification is ignored, since it does not involve the listener.
   */
  async #check(connection: Connection): Promise<void> {
    const payload = echoPrefix + randomUUID()
    const heard = new Promise<void>((resolve) => {
      connection.hear = (found) => {
        if (found === payload) resolve()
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
      if (this.#connection === connection && this.#state !== 'degraded') {
        this.#options.logger.warn(
          'work signal: notifications do not arrive, as through a pooler in transaction mode; set listen to a direct connection',
        )
      }
      throw error
    }
    if (!connection.isDirect) await this.#answered(connection, this.#beginSession(connection))
  }

  async #beginSession(connection: Connection): Promise<void> {
    await this.#options.session?.begin(connection.client)
    connection.isDirect = true
    // The connection may have been abandoned meanwhile.
    if (this.#connection !== connection) this.#options.session?.end()
  }

  #beat(connection: Connection): void {
    this.#timer = this.#options.clock.schedule(heartbeatMs, () => {
      this.#check(connection).then(
        () => {
          if (this.#connection === connection) this.#beat(connection)
        },
        () => {
          if (this.#connection === connection) this.#lost()
        },
      )
    })
  }

  /** Closes the connection and aborts pending waits: a client that is ended while connecting never responds. */
  async #end(): Promise<void> {
    const connection = this.#connection
    this.#connection = undefined
    connection?.ended.abort()
    if (connection?.isDirect === true) this.#options.session?.end()
    await connection?.client.end().catch(() => undefined)
  }

  #lost(): void {
    this.#timer?.cancel()
    void this.#end()
    if (this.#state === 'closed') return
    if (this.#state !== 'degraded')
      this.#options.logger.warn('work signal: connection lost, polling continues')
    this.#state = 'degraded'
    const delayMs = Math.min(firstRetryMs * 2 ** this.#failures, longestRetryMs)
    this.#failures += 1
    this.#timer = this.#options.clock.schedule(delayMs, () => {
      void this.#connect()
    })
  }

  /** Rejects on timeout, or when the connection is abandoned. */
  #answered({ ended }: Connection, work: Promise<unknown>): Promise<unknown> {
    return this.#inTime(untilAborted(work, ended.signal))
  }

  /** Applies a timeout, since a stalled connection never responds. */
  #inTime(work: Promise<unknown>): Promise<unknown> {
    const onLate = (): Error => new Error('no answer')
    return inTime(work, { clock: this.#options.clock, limitMs: answerMs, onLate })
  }
}
