import type { AnyMessageHandler, RetentionRequest, Transport } from '@litebus/core'
import {
  optional,
  resolveGroup,
  type DedupStore,
  type OptionChecks,
  type OptionShape,
} from '@litebus/core/adapter'
import { definedOptions, retentionShape } from '@litebus/core/internal'

/** Deduplication of a consumer. */
export interface ConsumerDedupOptions<TTransaction = unknown> {
  /** Records handled messages by scope and message id. */
  readonly store: DedupStore<TTransaction>
  /**
   * Separates consumers that share a store: a message delivered to two scopes is handled in both. All instances of one
   * consumer must use the same scope, also across restarts.
   * @defaultValue the transport's name for the reader: virtual host and queue, or consumer group and topic
   */
  readonly scope?: string
  /**
   * How long a running handler has an exclusive claim on its message, in milliseconds. Must exceed `executionBudgetMs`
   * by at least a second.
   * @defaultValue twice `executionBudgetMs`, and at least a second more than it
   */
  readonly leaseMs?: number
  /**
   * Deletes deduplication records in small background batches: after 30 days, or as configured. Use `false` if another
   * service does this. To keep the records, set a long time.
   * @defaultValue false, with a warning
   */
  readonly retention?: boolean | Pick<RetentionRequest, 'dedupRetentionMs'>
}

/** The lease starts when the store records the claim, so it must also cover the store's response time. */
const claimMarginMs = 1000

/** The consumer options that the defaults depend on. */
interface DedupContext {
  readonly transport: Pick<Transport, 'system' | 'readerOf'>
  readonly source: string
  readonly executionBudgetMs: number
  readonly handlers: readonly AnyMessageHandler[]
}

function checkRetention(
  checks: OptionChecks,
  name: string,
  retention: ConsumerDedupOptions['retention'] | null,
): void {
  if (typeof retention === 'boolean') return
  if (typeof retention?.dedupRetentionMs !== 'number') {
    checks.faults.push(`expected ${name} to be true, false or { dedupRetentionMs }, found another value`)
    return
  }
  const { dedupRetentionMs } = retentionShape
  checks.faults.push(...resolveGroup(`${name}.`, retention, { dedupRetentionMs }).faults)
}

function dedupShape({
  transport,
  source,
  executionBudgetMs,
}: DedupContext): OptionShape<ConsumerDedupOptions> {
  return {
    store: { members: ['claim', 'complete', 'completeInTransaction', 'release', 'probe'] },
    scope: {
      ...optional.text(transport.readerOf?.(source) ?? JSON.stringify([transport.system, source])),
      kind: 'text?',
    },
    leaseMs: optional.duration(executionBudgetMs + Math.max(executionBudgetMs, claimMarginMs), { min: 1 }),
    retention: optional.checked(optional.any(undefined), checkRetention),
  }
}

/** Options with their defaults. */
export type ResolvedDedup = Required<Omit<ConsumerDedupOptions, 'retention'>> &
  Pick<ConsumerDedupOptions, 'retention'>

/**
 * Applies the defaults and adds every fault to `checks`. Returns undefined without `dedup`; transactional handlers are
 * then faults.
 */
export function resolveDedup(
  checks: OptionChecks,
  given: ConsumerDedupOptions | undefined,
  context: DedupContext,
): ResolvedDedup | undefined {
  if (given === undefined) {
    for (const { contract, transactional } of context.handlers) {
      checks.that(
        transactional !== true,
        `expected handlers that are not transactional, found one of ${contract.name}: give the consumer dedup, whose store has the transaction that completes a message, or put an inbox behind an ingress`,
      )
    }
    return undefined
  }
  // Own properties only: stored records are keyed by scope, and an inherited `scope` has never been part of that key.
  const { options: dedup, faults } = resolveGroup('dedup.', definedOptions(given), dedupShape(context))
  checks.faults.push(...faults)
  const leastMs = context.executionBudgetMs + claimMarginMs
  checks.that(
    !(dedup.leaseMs < leastMs),
    `expected dedup.leaseMs above executionBudgetMs by at least ${String(claimMarginMs)} ms (${String(leastMs)}), found ${String(dedup.leaseMs)}: another consumer would take the message while its handler runs`,
  )
  return dedup
}
