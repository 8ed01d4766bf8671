import {
  absenceOf,
  backoffDelayMs,
  brokerUnavailable,
  createLogThrottle,
  sleep,
  whenAborted,
  withTimeout,
} from '@litebus/core/adapter'
import { boundDriver, type BoundConnection } from './bounded-driver.ts'
import { ConnectionLossError } from './connection-loss.ts'
import type { AmqpDriverConnection } from './driver.ts'
import { closedTransport, safeText } from './errors.ts'
import type { AmqpConnectionRole, ResolvedAmqpOptions } from './options.ts'
import { onScratchChannel } from './scratch-channel.ts'
import { destroySocket, dial, secretsOf } from './socket.ts'

/** A connection that is open. */
export interface OpenConnection {
  /** The client's connection; every pending call settles, at the latest when the connection ends. */
  readonly driver: BoundConnection
  /** Aborts when the connection is lost. */
  readonly lost: AbortSignal
}

/** An open connection, with the controls that only its owner uses. */
interface Watched extends OpenConnection {
  /** Destroys the socket: an unresponsive peer would not answer a close either. */
  readonly abandon: (reason?: unknown) => void
}

/** One of a transport's two connections: opened on first use, and reopened after every loss. */
export interface AmqpConnection {
  /** The open connection, if there is one. */
  readonly current: OpenConnection | undefined
  /** True while the broker blocks publishes on this connection. */
  readonly blocked: boolean
  /** True after first use. */
  readonly started: boolean
  /** True once closed by its owner. */
  readonly closed: boolean
  /**
   * The open connection, or the result of the current connection attempt. Rejects at once between attempts.
   *
   * @throws TransportUnavailableError if the attempt failed, TransportClosedError after `close`.
   */
  ready(): Promise<OpenConnection>
  /** The open connection, or the next one, however many attempts that takes; undefined when the signal aborts. */
  next(signal: AbortSignal): Promise<OpenConnection | undefined>
  /** Listens for opened, lost, blocked and unblocked. Returns a function that removes the listener. */
  onChange(listener: () => void): () => void
  /** Closes the connection permanently. */
  close(): Promise<void>
}

/** How long a connection must last for the next attempt to start without a pause. */
const stableAfterMs = 5000

/** Minimum interval between log lines with the same reason. */
const repeatMs = 30_000

/** A connection that is not open yet. `prepare` runs on every new one before it is used. */
export function createAmqpConnection(
  options: ResolvedAmqpOptions,
  role: AmqpConnectionRole,
  prepare: (driver: AmqpDriverConnection) => Promise<void>,
): AmqpConnection {
  const { clock, logger } = options
  const absence = absenceOf(options, options)
  const secrets = secretsOf(options)
  const listeners = new Set<() => void>()
  const over = new AbortController()
  let current: Watched | undefined
  let blocked = false
  let running: Promise<void> | undefined
  /** Why the last attempt failed; undefined while one is under way or open. */
  let failure: Error | undefined

  const changed = (): void => {
    for (const listener of [...listeners]) listener()
  }

  const watch = (driver: AmqpDriverConnection): Watched => {
    const lost = new AbortController()
    const abandon = (reason?: unknown): void => {
      destroySocket(driver)
      lost.abort(new ConnectionLossError(reason))
    }
    // An unhandled error event would crash the process. The close event that follows reports the loss.
    driver.on('error', (error: Error) => {
      logger.warn('the AMQP connection failed', { role, reason: safeText(error, secrets) })
    })
    driver.on('close', abandon)
    driver.on('blocked', (reason: string) => {
      blocked = true
      logger.warn('the broker blocks publishes on this connection', { role, reason })
      changed()
    })
    driver.on('unblocked', () => {
      blocked = false
      logger.info('the broker unblocked this connection', { role })
      changed()
    })
    const limits = { clock, limitMs: options.connectTimeoutMs, signal: lost.signal }
    return { driver: boundDriver(driver, limits, options.closeTimeoutMs), lost: lost.signal, abandon }
  }

  const open = async (): Promise<Watched> => {
    const limits = { clock, limitMs: options.connectTimeoutMs, signal: over.signal }
    const attempt = new AbortController()
    const dialling = dial(options, role, attempt.signal)
    const driver = await withTimeout(dialling, limits, destroySocket).catch((error: unknown) => {
      attempt.abort()
      throw error
    })
    const opened = watch(driver)
    try {
      // A connection that closed before listeners were attached emits no event; opening a channel detects that.
      await withTimeout(
        onScratchChannel(opened.driver, () => Promise.resolve()),
        limits,
      )
      await withTimeout(prepare(opened.driver), limits)
    } catch (error) {
      void driver.close().catch(() => undefined)
      opened.abandon()
      throw error
    }
    return opened
  }

  const pause = (attempt: number): Promise<void> =>
    sleep(clock, backoffDelayMs(attempt, options.reconnect, options.random), over.signal)

  let throttle = createLogThrottle(clock, repeatMs)

  const run = async (): Promise<void> => {
    for (let attempt = 1; !over.signal.aborted; attempt += 1) {
      failure = undefined
      try {
        const opened = await open()
        if (isOver()) {
          await shut(opened)
          return
        }
        const openedAt = clock.monotonic()
        current = opened
        logger.info('the AMQP connection is open', { role })
        absence.end()
        throttle = createLogThrottle(clock, repeatMs)
        changed()
        await whenAborted(opened.lost)
        current = undefined
        blocked = false
        if (!isOver()) logger.warn('the AMQP connection is lost and will be opened again', { role })
        changed()
        // A short-lived connection counts as a failed attempt, to back off from a broker that keeps dropping clients.
        if (clock.monotonic() - openedAt >= stableAfterMs) attempt = 0
        else await pause(attempt)
      } catch (error) {
        if (isOver()) return
        const reason = safeText(error, secrets)
        failure = brokerUnavailable('the broker cannot be reached', reason, error)
        const count = throttle(reason)
        if (count > 0 && absence.isNews(failure))
          logger.warn('the AMQP connection cannot be opened; trying again', { role, attempt, reason, count })
        changed()
        await pause(attempt)
      }
    }
  }

  const isOver = (): boolean => over.signal.aborted

  const shut = async ({ driver, abandon }: Watched): Promise<void> => {
    await driver.close().catch(() => undefined)
    abandon()
  }

  const start = (): void => {
    running ??= run()
  }

  const nextChange = (signal?: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      const finish = (): void => {
        listeners.delete(finish)
        signal?.removeEventListener('abort', finish)
        resolve()
      }
      listeners.add(finish)
      signal?.addEventListener('abort', finish, { once: true })
    })

  /** A lost connection is unusable even before the reconnect loop has cleared `current`. */
  const usable = (): OpenConnection | undefined => (current?.lost.aborted === false ? current : undefined)

  return {
    get current() {
      return usable()
    },
    get blocked() {
      return blocked
    },
    get started() {
      return running !== undefined
    },
    get closed() {
      return isOver()
    },
    async ready() {
      for (;;) {
        if (isOver()) throw closedTransport()
        start()
        const open = usable()
        if (open !== undefined) return open
        if (failure !== undefined) throw failure
        await nextChange()
      }
    },
    async next(signal) {
      while (!isOver() && !signal.aborted) {
        start()
        const open = usable()
        if (open !== undefined) return open
        await nextChange(signal)
      }
      return undefined
    },
    onChange(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
    async close() {
      over.abort()
      if (current !== undefined) await shut(current)
      changed()
      await running
    },
  }
}
