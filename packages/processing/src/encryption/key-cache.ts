import { OptionsError, type Clock, type Logger, type EncryptionOptions } from '@litebus/core'
import { errorFields, inFreshContext, createLogThrottle, withTimeout } from '@litebus/core/adapter'
import { errorType, DataKey, keyUnavailable, keyFault } from '@litebus/core/internal'

const refreshMs = 5 * 60_000
const retryMs = 1000
/** Fetches back off only while the cached key is usable, so that no work waits longer. */
const longestRetryMs = 60_000
const timeoutMs = 10_000
const maxKeys = 10_000
/** While the provider is slow, processors start no more fetches than this. */
const maxFetches = 100

/** How long a caller waits for a key. `brief` is for processors, which can release a message and run others meanwhile. */
export type KeyWait = 'brief' | 'full'

/** The keys of a cipher. */
export interface KeyCache {
  /** Returns a known key synchronously. Otherwise the promise rejects with `keyUnavailable`, unless the key arrives. */
  readonly get: (id: string, wait: KeyWait) => DataKey | Promise<DataKey>
  /** Whether the provider does not have a key, or has failed to return it for ten seconds. */
  readonly isLost: (id: string) => boolean
  /** Whether the latest refresh of some key has failed, within the last five minutes. */
  readonly hasStaleKeys: () => boolean
  /** Receives the failures of refreshes, which no caller sees. */
  logger?: Logger
}

interface CachedKey {
  readonly key: DataKey
  readonly fetchedAt: number
  failedRefreshes: number
  lastFailureAt: number
}

interface FailedFetch {
  readonly error: Error
  /** When the first of the consecutive failed fetches started. */
  readonly since: number
  /** When the provider may be asked again. */
  readonly until: number
}

/** Asks the provider once for all callers, and refreshes keys in the background. A fetch is slow after `briefMs`. */
export function createKeyCache(
  { keys, maxKeyAgeMs = Infinity }: EncryptionOptions,
  clock: Clock,
  briefMs: number,
): KeyCache {
  if (typeof keys !== 'function') {
    const fixed = new Map(Object.entries(keys).map(([id, key = '']) => [id, new DataKey(id, key)]))
    return {
      get: (id) => fixed.get(id) ?? Promise.reject(keyUnavailable(id, 'no key has this id')),
      isLost: (id) => !fixed.has(id),
      hasStaleKeys: () => false,
    }
  }
  const freshMs = Math.min(refreshMs, maxKeyAgeMs / 2)
  const throttle = createLogThrottle(clock, longestRetryMs)
  const known = new Map<string, CachedKey>()
  /** Apart from the keys, so that unknown ids from a broker evict none. */
  const failed = new Map<string, FailedFetch>()
  const fetches = new Map<string, Record<KeyWait, Promise<DataKey>>>()
  const slow = new Set<string>()

  const ask = async (id: string): Promise<DataKey> => {
    const controller = new AbortController()
    const onLate = (): Error => {
      controller.abort()
      return new DOMException('', 'TimeoutError')
    }
    // The answer serves all callers, so it must not join the transaction of the first.
    const asking = inFreshContext(async () => keys(id, controller.signal))
    // After an error, a known key stays in use.
    const answer = await withTimeout(asking, { clock, limitMs: timeoutMs, onLate }).catch(
      (cause: unknown) => {
        throw keyUnavailable(id, `its provider failed with ${errorType(cause)}`, cause)
      },
    )
    known.delete(id)
    const fault = keyFault(id, answer)
    if (fault !== undefined)
      throw keyUnavailable(
        id,
        answer == null ? 'no key has this id' : 'its provider returned a value that is not 32 bytes',
        new OptionsError('encryption', [fault]),
      )
    const key = new DataKey(id, answer ?? '')
    failed.delete(id)
    keep(known, id, { key, fetchedAt: clock.monotonic(), failedRefreshes: 0, lastFailureAt: -Infinity })
    return key
  }
  /** Records and logs the failure if it is that of a refresh. Returns the delay before the next fetch. */
  const onFailure = (id: string, error: unknown): number => {
    const cached = known.get(id)
    if (cached === undefined) return retryMs
    cached.lastFailureAt = clock.monotonic()
    const ageMs = cached.lastFailureAt - cached.fetchedAt
    const count = throttle()
    if (count > 0)
      cache.logger?.warn(
        'an encryption key cannot be refreshed: its cached copy ends with encryption.maxKeyAgeMs or a restart; repair the provider, or let it return undefined for a revoked key',
        {
          keyId: id,
          ageMs: Math.round(ageMs),
          count,
          ...errorFields(error),
        },
      )
    return Math.min(
      retryMs * 2 ** cached.failedRefreshes++,
      longestRetryMs,
      Math.max(retryMs, maxKeyAgeMs - ageMs),
    )
  }
  const fetch = (id: string): Record<KeyWait, Promise<DataKey>> => {
    const since = failed.get(id)?.since ?? clock.monotonic()
    const full = ask(id)
      .catch((error: unknown) => {
        keep(failed, id, { error: error as Error, since, until: clock.monotonic() + onFailure(id, error) })
        throw error
      })
      .finally(() => {
        fetches.delete(id)
        slow.delete(id)
      })
    const onLate = (): Error => {
      slow.add(id)
      return tooSlow(id)
    }
    const started = { full, brief: withTimeout(full, { clock, limitMs: briefMs, onLate }) }
    started.brief.catch(() => undefined)
    fetches.set(id, started)
    return started
  }
  const get: KeyCache['get'] = (id, wait) => {
    const now = clock.monotonic()
    const cached = known.get(id)
    const ageMs = now - (cached?.fetchedAt ?? -Infinity)
    const usable = ageMs < maxKeyAgeMs ? cached?.key : undefined
    if (usable !== undefined && ageMs < freshMs) return usable
    const failure = failed.get(id)
    if (failure !== undefined && now < failure.until) return usable ?? Promise.reject(failure.error)
    if (wait === 'brief' && slow.size > 0) {
      if (!fetches.has(id) && fetches.size < maxFetches) fetch(id)
      return usable ?? Promise.reject(tooSlow(id))
    }
    const fetching = fetches.get(id) ?? fetch(id)
    return usable ?? fetching[wait]
  }
  const cache: KeyCache = {
    get,
    isLost(id) {
      const failure = failed.get(id)
      if (failure === undefined) return false
      return failure.error.cause instanceof OptionsError || failure.until - failure.since > timeoutMs
    },
    hasStaleKeys() {
      const since = clock.monotonic() - refreshMs
      return [...known.values()].some(({ lastFailureAt }) => lastFailureAt > since)
    },
  }
  return cache
}

function tooSlow(id: string): Error {
  return keyUnavailable(id, 'its provider has not answered yet', new DOMException('', 'TimeoutError'))
}

function keep<T>(entries: Map<string, T>, id: string, entry: T): void {
  entries.delete(id)
  const [oldest = id] = entries.set(id, entry).keys()
  if (entries.size > maxKeys) entries.delete(oldest)
}
