import { setMaxListeners } from 'node:events'
import { withTimeout } from '@litebus/core/adapter'
import { safeText } from './errors.ts'
import type { ResolvedKafkaOptions } from './options.ts'

/** The calls of the application's OAUTHBEARER provider by one transport. */
export interface TokenRequests {
  /** Calls the provider with a timeout. Both clients would wait forever for its answer, and never ask again. */
  request<Token>(provider: () => Token | Promise<Token>): Promise<Token>
  /** The error of the last call, if it failed. A client only shows an expired token, or a request that times out. */
  readonly failure: Error | undefined
  readonly isClosed: boolean
  /** Abandons the pending calls. */
  close(): void
}

/** Each call may take `joinTimeoutMs`. The first of a series of failures is logged. */
export function createTokenRequests(
  options: Pick<ResolvedKafkaOptions, 'clock' | 'joinTimeoutMs' | 'logger' | 'clientOptions'>,
): TokenRequests {
  const { clock, joinTimeoutMs: limitMs, logger } = options
  const closing = new AbortController()
  const { signal } = closing
  setMaxListeners(0, signal)
  let failure: Error | undefined
  const onLate = (): Error =>
    new Error(
      `No token has arrived within ${String(limitMs)} ms; check the identity provider, or raise joinTimeoutMs`,
    )
  return {
    async request(provider) {
      try {
        const token = await withTimeout(Promise.resolve().then(provider), { clock, limitMs, onLate, signal })
        failure = undefined
        return token
      } catch (error) {
        if (signal.aborted) throw error
        const reason = safeText(error, options)
        if (failure === undefined) logger.warn('the token provider failed; it is called again', { reason })
        failure = new Error(`the last call of the token provider failed: ${reason}`, { cause: error })
        throw error
      }
    },
    get failure() {
      return failure
    },
    get isClosed() {
      return signal.aborted
    },
    close() {
      closing.abort()
    },
  }
}
