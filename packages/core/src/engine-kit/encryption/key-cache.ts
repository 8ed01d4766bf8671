import { errorType } from '../../api/errors/error-type.ts'
import { OptionsError } from '../../api/errors/errors.ts'
import { inFreshContext } from '../../api/handlers/fresh-context.ts'
import type { Clock } from '../../ports/clock.ts'
import { withTimeout } from '../../util/time/with-timeout.ts'
import { DataKey, keyUnavailable } from './data-key.ts'
import { keyFault, type EncryptionOptions } from './encryption-options.ts'

const refreshMs = 5 * 60_000
const retryMs = 1000
const timeoutMs = 10_000
const maxKeys = 10_000
/** While the provider is slow, processors start no more fetches than this. */
const maxFetches = 100

/** `brief` is for processors, which can release a message and run others meanwhile. */
export type Patience = 'brief' | 'full'

/** Returns a known key synchronously. Otherwise the promise rejects with `keyUnavailable`, unless the key arrives. */
export type KeyCache = (id: string, patience: Patience) => DataKey | Promise<DataKey>

/** Asks the provider once for all callers, and refreshes keys in the background. A fetch is slow after `briefMs`. */
export function createKeyCache(keys: EncryptionOptions['keys'], clock: Clock, briefMs: number): KeyCache {
  if (typeof keys !== 'function') {
    const fixed = new Map(Object.entries(keys).map(([id, key = '']) => [id, new DataKey(id, key)]))
    return (id) => fixed.get(id) ?? Promise.reject(keyUnavailable(id, 'none'))
  }
  const known = new Map<string, { readonly key: DataKey; readonly until: number }>()
  /** Apart from the keys, so that unknown ids from a broker evict none. */
  const failed = new Map<string, { readonly error: Error; readonly until: number }>()
  const fetches = new Map<string, Record<Patience, Promise<DataKey>>>()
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
        throw keyUnavailable(id, `that its provider failed with ${errorType(cause)}`, cause)
      },
    )
    known.delete(id)
    const fault = keyFault(id, answer)
    if (fault !== undefined)
      throw keyUnavailable(
        id,
        answer == null ? 'none' : 'a value that is not 32 bytes',
        new OptionsError('encryption', [fault]),
      )
    const key = new DataKey(id, answer ?? '')
    keep(known, id, { key, until: clock.monotonic() + refreshMs })
    return key
  }
  const fetch = (id: string): Record<Patience, Promise<DataKey>> => {
    const full = ask(id)
      .catch((error: unknown) => {
        keep(failed, id, { error: error as Error, until: clock.monotonic() + retryMs })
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
  return (id, patience) => {
    const now = clock.monotonic()
    const cached = known.get(id)
    if (cached !== undefined && now < cached.until) return cached.key
    const failure = failed.get(id)
    if (failure !== undefined && now < failure.until) return cached?.key ?? Promise.reject(failure.error)
    if (patience === 'brief' && slow.size > 0) {
      if (!fetches.has(id) && fetches.size < maxFetches) fetch(id)
      return cached?.key ?? Promise.reject(tooSlow(id))
    }
    const fetching = fetches.get(id) ?? fetch(id)
    return cached?.key ?? fetching[patience]
  }
}

function tooSlow(id: string): Error {
  return keyUnavailable(id, 'that its provider has not answered yet', new DOMException('', 'TimeoutError'))
}

function keep<T>(entries: Map<string, T>, id: string, entry: T): void {
  entries.delete(id)
  const [oldest = id] = entries.set(id, entry).keys()
  if (entries.size > maxKeys) entries.delete(oldest)
}
