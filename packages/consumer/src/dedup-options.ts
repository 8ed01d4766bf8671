import type { AnyMessageHandler, RetentionRequest, Transport } from '@litebus/core'
import {
  optional,
  resolveGroup,
  type DedupStore,
  type OptionChecks,
  type OptionShape,
} from '@litebus/core/adapter'

/** Deduplication of a consumer. */
export interface ConsumerDedupOptions<TTransaction = unknown> {
  /** Keeps what was done, by scope and message id. */
  readonly store: DedupStore<TTransaction>
  /**
   * Tells apart what different readers have done, where they share a store: a message that comes to two of them is
   * handled by both. All instances of one reader have the same, also after a restart.
   * @defaultValue the name that the transport gives the reader: virtual host and queue, or consumer group and topic
   */
  readonly scope?: string
  /**
   * How long one run of a handler keeps others from the same message, in milliseconds; at least a second longer than executionBudgetMs.
   * @defaultValue twice executionBudgetMs
   */
  readonly leaseMs?: number
  /**
   * Forgets what was done more than 30 days ago, or as the object says, in small batches beside the work. `false` where
   * another service does it, or nothing is to be forgotten. @defaultValue false, with a warning
   */
  readonly retention?: boolean | Pick<RetentionRequest, 'dedupRetentionMs'>
}

/** The lease runs from the claim: the store has to have time to answer it. */
const claimMarginMs = 1000

/** The consumer options that the defaults depend on. */
interface DedupContext {
  readonly transport: Pick<Transport, 'system' | 'readerOf'>
  readonly source: string
  readonly executionBudgetMs: number
  readonly handlers: readonly AnyMessageHandler[]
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
    leaseMs: optional.duration(2 * executionBudgetMs, { min: 1 }),
    retention: {
      ...optional.any(undefined),
      check: (checks, name, retention: NonNullable<ConsumerDedupOptions['retention']> | null) => {
        checks.that(
          typeof retention === 'boolean' || typeof retention?.dedupRetentionMs === 'number',
          `expected ${name} to be true, false or { dedupRetentionMs }, found another value`,
        )
      },
    },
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
  const { options: dedup, faults } = resolveGroup('dedup.', given, dedupShape(context))
  checks.faults.push(...faults)
  const leastMs = context.executionBudgetMs + claimMarginMs
  checks.that(
    !(dedup.leaseMs < leastMs),
    `expected dedup.leaseMs above executionBudgetMs by at least ${String(claimMarginMs)} ms (${String(leastMs)}), found ${String(dedup.leaseMs)}: another consumer would take the message while its handler runs`,
  )
  return dedup
}
