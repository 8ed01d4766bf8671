import { isLiteBusError } from '@litebus/core'
import { brokerUnavailable, type AttachFailure } from '@litebus/core/adapter'
import { forbiddenSource, missingSource, safeText } from './errors.ts'
import { readServerClose } from './server-close.ts'
import { explainRefusal } from './topology/apply-topology.ts'

/** Classifies an attach failure: missing queue, mismatched declaration, or transient. */
export function attachFailure(source: string, error: unknown): AttachFailure {
  const close = readServerClose(error)
  const reason = safeText(error)
  if (close.queueMissing) return { error: missingSource(source), reason, missing: true, final: false }
  if (close.inequivalent)
    return { error: explainRefusal(source, close, error), reason, missing: false, final: true }
  // Not final: an established subscription resumes as soon as the permission is restored.
  if (close.isForbidden)
    return { error: forbiddenSource(source, reason, error), reason, missing: false, final: false }
  if (isLiteBusError(error)) return { error, reason, missing: false, final: false }
  return {
    error: brokerUnavailable(`cannot consume from ${source}`, reason, error),
    reason,
    missing: false,
    final: false,
  }
}
