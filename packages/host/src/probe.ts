import { withTimeoutOr, type Timeout } from '@litebus/core/adapter'
import { errorType, loggableText } from '@litebus/core/internal'
import type { HostedPart } from './host-options.ts'

/** Health of one part, or of all. */
export interface HealthReport {
  /** `up` between the end of the start and the beginning of the stop, while every part works, even if degraded. */
  readonly status: 'up' | 'down'
  /** Parts with a probe. */
  readonly parts: readonly {
    readonly name: string
    readonly status: 'up' | 'down'
    /** The part works, but needs an operator's attention. */
    readonly degraded?: true
    readonly error?: string
    /** The cause of a problem with the broker, as in the log. It has no secrets, but can name addresses and users. */
    readonly reason?: string
  }[]
}

type PartHealth = HealthReport['parts'][number]

/** Transports remove credentials from the text of these errors. */
const brokerErrors: ReadonlySet<string> = new Set(['TRANSPORT_UNAVAILABLE', 'TOPOLOGY_MISMATCH'])

/**
 * Creates the health check of a part. A client may retry for longer than a check waits, so a check that times out has
 * the reason of the last probe that has ended.
 */
export function createProbe(part: HostedPart, limits: Timeout): () => Promise<PartHealth> {
  let reason: string | undefined
  const probe = async (): Promise<Omit<PartHealth, 'name'>> => {
    try {
      const result = await part.probe?.()
      const { degradedBy } = Object(result) as { readonly degradedBy?: unknown }
      reason = typeof degradedBy === 'string' ? degradedBy : undefined
      return { status: 'up', ...((result === 'degraded' || reason !== undefined) && { degraded: true }) }
    } catch (thrown) {
      const error = errorType(thrown)
      reason = brokerErrors.has(error) ? loggableText(thrown) : undefined
      return { status: 'down', error }
    }
  }
  return async () => {
    const health = await withTimeoutOr(probe(), limits, { status: 'down', error: 'TIMEOUT' } as const)
    return { name: part.name, ...health, ...(reason !== undefined && { reason }) }
  }
}
