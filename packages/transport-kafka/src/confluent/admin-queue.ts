import { transportClosed, withTimeout, type Timeout } from '@litebus/core/adapter'
import type { ConfluentAdmin } from './client-shape.ts'
import { isAnswer } from './confluent-errors.ts'
import { createSemaphore, type Semaphore } from './thread-share.ts'
import type { TokenLogin } from './token-login.ts'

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
  readonly make: (onError: (line: string) => void, login: TokenLogin) => ConfluentAdmin
  readonly newLogin: () => Promise<TokenLogin>
  readonly inThread: Semaphore
  /** Timeout of a call, including its time in the queue. */
  readonly limits: Timeout
}

interface OpenAdmin {
  readonly admin: ConfluentAdmin
  readonly login: TokenLogin
  /** Whether a broker has answered its last call; undefined before the first answer. */
  isAnswered?: boolean
  hadOutage?: true
}

/**
 * Runs calls one at a time. Each holds a native lock of the admin client: a second call would wait for it in another
 * thread, and `disconnect` would wait for it on the event loop.
 *
 * A call that waits for the login would also keep out the token that the login needs. Only `listTopics` shares the lock,
 * so it goes first on a new client, and after a call without an answer.
 *
 * The client reconnects by itself, but librdkafka 2.16 keeps asking a coordinator that is gone, and can crash on a
 * request to it that has timed out. So the client is replaced after such a call, and after an outage. It is kept during
 * the outage, when `disconnect` could wait for a host name lookup.
 */
export function createAdminQueue({ make, newLogin, inThread, limits }: AdminQueueSetup): AdminQueue {
  const inTurn = createSemaphore(1)
  let current: OpenAdmin | undefined
  let pinging: Promise<unknown> | undefined
  let closed = false
  /** A call only times out after a refused login or certificate. The cause is in the client's log. */
  let lastError: string | undefined

  const connected = async (): Promise<OpenAdmin> => {
    if (closed) throw transportClosed('Kafka')
    if (current !== undefined) return current
    const login = await newLogin()
    const admin = make((line) => (lastError = line), login)
    await admin.connect()
    return (current = { admin, login })
  }
  const disconnect = async (): Promise<void> => {
    const last = current
    current = undefined
    await last?.admin.disconnect()
  }
  const observe = async <T>(open: OpenAdmin, request: Promise<T>): Promise<T> => {
    const onAnswer = (): void => {
      open.isAnswered = true
      lastError = undefined
    }
    try {
      const result = await request
      onAnswer()
      return result
    } catch (error) {
      if (isAnswer(error)) onAnswer()
      // A client that has never been answered knows no coordinator, and may be about to get its first token.
      else if (open.isAnswered !== undefined) [open.isAnswered, open.hadOutage] = [false, true]
      throw error
    }
  }
  const listTopics = (open: OpenAdmin): Promise<unknown> =>
    observe(open, open.admin.listTopics({ timeout: limits.limitMs }))
  const exclusively = async <T>(open: OpenAdmin, use: Use<T>, signal: AbortSignal): Promise<T> => {
    if (open.isAnswered !== true) await listTopics(open)
    signal.throwIfAborted()
    return observe(
      open,
      open.login.exclusively(() => use(open.admin)),
    )
  }
  const enqueue = async <T>(work: (open: OpenAdmin, signal: AbortSignal) => Promise<T>): Promise<T> => {
    const abandoned = new AbortController()
    const { signal } = abandoned
    const run = async (): Promise<T> => {
      const open = await connected()
      const result = await work(open, signal)
      if (open.hadOutage) await disconnect()
      return result
    }
    try {
      return await withTimeout(
        inTurn(() => inThread(run, signal), signal),
        limits,
      )
    } catch (error) {
      abandoned.abort()
      throw closed || lastError === undefined ? error : new Error(lastError, { cause: error })
    }
  }
  const ping = async (): Promise<undefined> => {
    await (pinging ??= enqueue(listTopics).finally(() => (pinging = undefined)))
  }
  return {
    call: (use) => enqueue((open, signal) => exclusively(open, use, signal)),
    async callCoordinator(use) {
      await ping()
      return enqueue((open, signal) =>
        exclusively(open, use, signal).catch(async (error: unknown) => {
          await disconnect()
          throw error
        }),
      )
    },
    ping,
    async close() {
      closed = true
      await inTurn(disconnect)
    },
  }
}
