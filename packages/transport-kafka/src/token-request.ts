import { withTimeout } from '@litebus/core/internal'
import type { ResolvedKafkaOptions } from './options.ts'

/**
 * Calls the application's OAUTHBEARER provider with a timeout. Both clients would wait forever for its answer, and never
 * ask again.
 */
export function requestToken<Token>(
  provider: () => Token | Promise<Token>,
  { clock, joinTimeoutMs: limitMs }: Pick<ResolvedKafkaOptions, 'clock' | 'joinTimeoutMs'>,
  closed: AbortSignal,
): Promise<Token> {
  const onLate = (): Error =>
    new Error(
      `expected a token from the OAUTHBEARER provider within ${String(limitMs)} ms, found no answer; check the identity provider, or raise joinTimeoutMs`,
    )
  return withTimeout(Promise.resolve().then(provider), { clock, limitMs, onLate, signal: closed })
}
