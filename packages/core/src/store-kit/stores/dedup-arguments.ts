import { ArgumentError } from '../../api/errors/errors.ts'
import type { RetentionRequest } from '../../ports/operations/message-query.ts'
import { readRetention } from './administration-arguments.ts'
import { isStorableText, storeLimits } from '../../api/messages/storable.ts'

type DedupRetention = Pick<RetentionRequest, 'dedupRetentionMs' | 'limit'>

/**
 * Validates the arguments of a claim, in the same way for every dedup store.
 *
 * @throws ArgumentError that names what was expected.
 */
export function assertDedupClaim(key: string, leaseMs: number): void {
  if (typeof key !== 'string' || key === '' || key.length > storeLimits.keyLength) {
    throw new ArgumentError(`expected a key of 1 to ${String(storeLimits.keyLength)} characters`)
  }
  if (!isStorableText(key)) {
    throw new ArgumentError('expected a key without NUL characters and unpaired surrogates')
  }
  if (!Number.isFinite(leaseMs) || leaseMs <= 0 || leaseMs > storeLimits.delayMs) {
    throw new ArgumentError(`expected leaseMs above 0, at most 100 years, found ${String(leaseMs)}`)
  }
}

/**
 * Fills in the defaults of a retention run of a dedup store.
 *
 * @throws ArgumentError that names what was expected.
 */
export function resolveDedupRetention(request: DedupRetention = {}): Required<DedupRetention> {
  const { dedupRetentionMs, limit } = readRetention({ ...request, retentionMs: 0 })
  return { dedupRetentionMs, limit }
}
