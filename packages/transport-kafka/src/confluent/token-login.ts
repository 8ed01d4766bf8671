import { silentLogger } from '@litebus/core'
import type { TokenRequests } from '../token-requests.ts'
import type { ClientSettings } from './client-settings.ts'
import type { ConfluentKafka } from './client-shape.ts'

type Answer = (error: unknown, token?: unknown) => void

/** The client's callback for OAUTHBEARER. It either calls `answer`, or returns a promise. */
type RefreshCallback = (config: string, answer: Answer) => unknown

const callbackSetting = 'oauthbearer_token_refresh_cb'

/** Passes the application's tokens to one client. */
export interface TokenLogin {
  /** Overrides the client's settings. Empty without a token provider. */
  readonly settings: ClientSettings
  /** Runs a call that takes the client's exclusive lock. A token waits for its end, or would block the event loop. */
  readonly exclusively: <T>(call: () => Promise<T>) => Promise<T>
}

/**
 * Creates the logins for clients with the same `own` settings, such as `producerOptions`. They share a pending request,
 * so a token that takes longer than a connect serves the next attempt.
 */
export function createTokenLogins(
  kafka: ConfluentKafka,
  tokens: TokenRequests,
  own: Readonly<ClientSettings> = {},
): () => Promise<TokenLogin> {
  let finding: Promise<RefreshCallback | undefined> | undefined
  let pending: Promise<unknown> | undefined
  return async () => {
    const refresh = await (finding ??= findRefreshCallback(kafka, own))
    if (refresh === undefined) return { settings: {}, exclusively: (call) => call() }
    return loginWith(
      (config) =>
        (pending ??= tokens.request(() => tokenOf(refresh, config)).finally(() => (pending = undefined))),
      tokens,
    )
  }
}

function loginWith(request: (config: string) => Promise<unknown>, tokens: TokenRequests): TokenLogin {
  let lockedCalls = 0
  const waiting: (() => void)[] = []
  const refresh: RefreshCallback = (config, answer) => {
    const deliver: Answer = (...result) => {
      if (tokens.isClosed) return
      if (lockedCalls > 0) {
        waiting.push(deliver.bind(undefined, ...result))
        return
      }
      try {
        answer(...result)
      } catch {
        // A client that has closed in the meantime throws, for a token and for a failure alike.
      }
    }
    request(config).then(
      (token) => {
        deliver(undefined, token)
      },
      (error: unknown) => {
        // A new error, since the client changes its message.
        deliver(new Error(error instanceof Error ? error.message : String(error)))
      },
    )
  }
  return {
    settings: { [callbackSetting]: refresh },
    async exclusively(call) {
      lockedCalls += 1
      try {
        return await call()
      } finally {
        lockedCalls -= 1
        for (const deliver of waiting.splice(0)) deliver()
      }
    },
  }
}

function tokenOf(refresh: RefreshCallback, config: string): Promise<unknown> {
  const { promise, resolve, reject } = Promise.withResolvers<unknown>()
  const returned = refresh(config, (error, token) => {
    if (error) reject(error)
    else resolve(token)
  }) as Partial<PromiseLike<unknown>> | null | undefined
  returned?.then?.(resolve, reject)
  return promise
}

/**
 * The client keeps its settings private, except on the native producer that a connect creates. librdkafka refuses the
 * contradictory settings of this producer before it starts a thread, opens a connection or asks for a token.
 */
async function findRefreshCallback(
  kafka: ConfluentKafka,
  own: Readonly<ClientSettings>,
): Promise<RefreshCallback | undefined> {
  const { sasl } = (own['kafkaJS'] ?? {}) as ClientSettings
  const logger = { ...silentLogger, setLogLevel: () => undefined, namespace: (): object => logger }
  try {
    const producer = kafka.producer({
      ...(callbackSetting in own && { [callbackSetting]: own[callbackSetting] }),
      'enable.idempotence': false,
      'enable.gapless.guarantee': true,
      kafkaJS: { logger, retry: { retries: 0 }, ...(sasl !== undefined && { sasl }) },
    })
    const internals = producer as { _getInternalClient?(): { globalConfig?: ClientSettings } | null }
    // `nativeConsumerOf` warns of a client without these internals.
    if (internals._getInternalClient === undefined) return undefined
    await producer.connect().then(
      () => producer.disconnect(),
      () => undefined,
    )
    const found = internals._getInternalClient()?.globalConfig?.[callbackSetting]
    return typeof found === 'function' ? (found as RefreshCallback) : undefined
  } catch {
    // Invalid settings fail the real clients too, which report them.
    return undefined
  }
}
