import { isIP } from 'node:net'
import mysql, { type ConnectionOptions } from 'mysql2'
import { StoreUnavailableError, systemClock, type Telemetry } from '@litebus/core'
import { inFreshContext, sleep, untilAborted, withTimeout } from '@litebus/core/adapter'
import { unrecordedWhile } from '@litebus/core/internal'
import { translateError } from '../errors/translate-error.ts'
import type { ConnectionConfig } from './connection-config.ts'
import type { DriverConnection } from './driver.ts'

const doing = 'connect to MySQL'
const firstPauseMs = 100
/** The longest pause after a refusal. Repeated logins can lock an account, and broken handshakes can block this host. */
const refusedPauseMs = 5000
/** The longest pause while the server cannot be reached. It is short, so that work resumes soon after a restart. */
const unreachedPauseMs = 200

/** The password function has thrown. Its text could contain a secret, so only `cause` has it. */
class PasswordFailed extends StoreUnavailableError {}

/** Whether a login has failed for the network or by its timeout, so that nobody has refused it. */
function isUnreached(error: unknown): boolean {
  const { code } = Object(error) as { readonly code?: unknown }
  // The codes of the system, such as ECONNREFUSED and EAI_AGAIN. Those of the server begin with ER_.
  return /^(?:E[A-Z]{2,}|EAI_\w+|PROTOCOL_CONNECTION_LOST)$/u.test(String(code))
}

/**
 * Opens the connections of one storage. After a login has failed, it tries one login at a time, with growing pauses,
 * until one succeeds. Callers that arrive meanwhile wait for the next attempt, and share its error.
 */
export class Logins {
  readonly #config: ConnectionConfig
  readonly #timeoutMs: number
  readonly #closed: AbortSignal
  readonly #telemetry: Telemetry
  /** Present while logins fail. */
  #backoff: { readonly pauseMs: number; readonly until: number } | undefined
  #retry: Promise<DriverConnection> | undefined

  constructor(config: ConnectionConfig, timeoutMs: number, closed: AbortSignal, telemetry: Telemetry) {
    this.#telemetry = telemetry
    this.#config = config
    this.#timeoutMs = timeoutMs
    this.#closed = closed
  }

  /** Logs in with the application's options, and `overrides` on top of them. */
  async open(overrides: object): Promise<DriverConnection> {
    while (this.#retry !== undefined) await this.#retry
    if (this.#backoff === undefined) return this.#attempt(overrides)
    this.#retry = sleep(systemClock, Math.max(0, this.#backoff.until - performance.now()), this.#closed)
      .then(() => this.#attempt(overrides))
      .finally(() => (this.#retry = undefined))
    return this.#retry
  }

  async #attempt(overrides: object): Promise<DriverConnection> {
    // Logins that began together count as one failure.
    const doubled = this.#backoff === undefined ? firstPauseMs : 2 * this.#backoff.pauseMs
    try {
      const connection = await this.#logIn(overrides)
      this.#backoff = undefined
      return connection
    } catch (error) {
      const pauseMs = Math.min(doubled, isUnreached(error) ? unreachedPauseMs : refusedPauseMs)
      this.#backoff = { pauseMs, until: performance.now() + pauseMs }
      throw translateError(doing, error)
    }
  }

  async #logIn(overrides: object): Promise<DriverConnection> {
    this.#closed.throwIfAborted()
    const { options, password, isTlsOptional } = this.#config
    // The clouds expect an access token in clear text, which only a verified TLS connection protects.
    const isVerified =
      typeof options.ssl === 'string' || (options.ssl && options.ssl.rejectUnauthorized !== false)
    const all = {
      ...(typeof password === 'function' && isVerified === true && { enableCleartextPlugin: true }),
      keepAliveInitialDelay: 10_000,
      ...options,
      ...overrides,
      connectTimeout: this.#timeoutMs,
      password: typeof password === 'function' ? await this.#ask(password) : password,
    } as ConnectionOptions
    return this.#connect(all).catch((error: unknown) => {
      if (!isTlsOptional || (error as { code?: unknown }).code !== 'HANDSHAKE_NO_SSL_SUPPORT') throw error
      return this.#connect({ ...all, ssl: undefined as never })
    })
  }

  async #ask(password: () => string | Promise<string>): Promise<string> {
    const failed = `Could not ${doing}: the password function`
    const asking = new Promise<unknown>((resolve) => {
      resolve(password())
    }).catch((cause: unknown) => {
      throw new PasswordFailed(`${failed} has thrown: see the cause of this error`, { cause })
    })
    const answer = await withTimeout(asking, {
      clock: systemClock,
      limitMs: this.#timeoutMs,
      signal: this.#closed,
      onLate: () => new PasswordFailed(`${failed} has not answered within ${String(this.#timeoutMs)} ms`),
    })
    if (typeof answer !== 'string') throw new PasswordFailed(`${failed} has returned no string`)
    return answer
  }

  /**
   * A socket keeps the async context in which it was created, which may be that of a handler. Without a context, each
   * connection would become a trace of its own.
   */
  #connect(options: ConnectionOptions): Promise<DriverConnection> {
    return inFreshContext(() => unrecordedWhile(this.#telemetry, () => this.#dial(options)))
  }

  async #dial(options: ConnectionOptions): Promise<DriverConnection> {
    const connection = mysql.createConnection(options) as unknown as DriverConnection
    // For an IP address, `mysql2` gives TLS no name to verify. Node then takes this field, or else expects `localhost`.
    if (isIP(options.host ?? '') !== 0) Object.assign(connection.stream, { _host: options.host })
    const connected = new Promise<void>((resolve, reject) => {
      // The listener for errors stays, since an error of an idle connection would otherwise end the process.
      connection.once('connect', resolve).on('error', reject)
    })
    try {
      await withTimeout(untilAborted(connected, this.#closed), {
        clock: systemClock,
        limitMs: this.#timeoutMs,
        onLate: () => Object.assign(new Error('connect ETIMEDOUT'), { code: 'ETIMEDOUT' }),
      })
      return connection
    } catch (error) {
      connection.stream.destroy()
      throw error
    }
  }
}
