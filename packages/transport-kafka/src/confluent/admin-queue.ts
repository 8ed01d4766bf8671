import { transportClosed } from '@litebus/core/adapter'
import { withTimeout, type Timeout } from '@litebus/core/internal'
import type { ConfluentAdmin } from './client-shape.ts'
import { isAnswer } from './confluent-errors.ts'
import { createSemaphore, type Semaphore } from './thread-share.ts'

type Use<T> = (admin: ConfluentAdmin) => Promise<T>

interface AdminQueue {
  /** Runs a call that is not about a group. */
  call<T>(use: Use<T>): Promise<T>
  /** Runs a call to the coordinator of a group, once a broker has answered. */
  callCoordinator<T>(use: Use<T>): Promise<T>
  /** Resolves when a broker answers. Concurrent callers share one call. */
  readonly ping: () => Promise<undefined>
  /** Disconnects after the running call. */
  close(): Promise<void>
}

interface AdminQueueSetup {
  /** Creates an admin client that reports the error lines of its log. */
  readonly make: (onError: (line: string) => void) => ConfluentAdmin
  readonly inThread: Semaphore
  /** Timeout of a call, including its time in the queue. */
  readonly limits: Timeout
}

/**
 * Runs calls one at a time. Each holds a native lock of the admin client: a second call would wait for it in another
 * thread, and `disconnect` would wait for it on the event loop.
 *
 * The client reconnects by itself, but librdkafka 2.16 keeps asking a coordinator that is gone, and can crash on a
 * request to it that has timed out. So the client is replaced after such a call, and after an outage. It is kept during
 * the outage, when `disconnect` could wait for a host name lookup.
 */
export function createAdminQueue({ make, inThread, limits }: AdminQueueSetup): AdminQueue {
  const inTurn = createSemaphore(1)
  let admin: ConfluentAdmin | undefined
  let pinging: Promise<unknown> | undefined
  let hadOutage = false
  let closed = false
  /** A call only times out after a refused login or certificate. The cause is in the client's log. */
  let lastError: string | undefined

  const connected = async (): Promise<ConfluentAdmin> => {
    if (closed) throw transportClosed('Kafka')
    if (admin !== undefined) return admin
    const made = make((line) => (lastError = line))
    await made.connect()
    return (admin = made)
  }
  const disconnect = async (): Promise<void> => {
    const last = admin
    admin = undefined
    hadOutage = false
    await last?.disconnect()
  }
  const run = async <T>(use: Use<T>, toCoordinator: boolean): Promise<T> => {
    try {
      const result = await use(await connected())
      lastError = undefined
      if (hadOutage) await disconnect()
      return result
    } catch (error) {
      if (isAnswer(error)) lastError = undefined
      else hadOutage = true
      if (toCoordinator) await disconnect()
      throw error
    }
  }
  const call = async <T>(use: Use<T>, toCoordinator = false): Promise<T> => {
    const abandoned = new AbortController()
    const { signal } = abandoned
    try {
      return await withTimeout(
        inTurn(() => inThread(() => run(use, toCoordinator), signal), signal),
        limits,
      )
    } catch (error) {
      abandoned.abort()
      throw closed || lastError === undefined ? error : new Error(lastError, { cause: error })
    }
  }
  const ping = async (): Promise<undefined> => {
    pinging ??= call((to) => to.listTopics({ timeout: limits.limitMs })).finally(() => (pinging = undefined))
    await pinging
  }
  return {
    call,
    callCoordinator: (use) => ping().then(() => call(use, true)),
    ping,
    async close() {
      closed = true
      await inTurn(disconnect)
    },
  }
}
