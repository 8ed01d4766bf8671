import type { Feature } from '../feature.ts'
import type { BusPlan } from '../plan.ts'
import { normalizeDelay } from './delay.ts'
import { middlewareStep, pipelineOf, type SendPipeline } from './steps.ts'

/** The steps of each `send`, `publish`, `schedule` and `cancel`, in order. `route.ts` and `append.ts` follow. */
export function createSendPipeline<TTransaction>(
  { options, transactions }: BusPlan<TTransaction>,
  features: readonly Feature<TTransaction>[],
): SendPipeline<TTransaction> {
  const guard = middlewareStep(transactions.guard)
  return pipelineOf<TTransaction>([
    normalizeDelay,
    (outgoing) => transactions.join(outgoing),
    ...options.sendMiddleware.map(middlewareStep),
    (outgoing, next) => (outgoing.options.transaction === undefined ? guard(outgoing, next) : outgoing),
    ...features.flatMap(({ onSend = [] }) => onSend),
  ])
}
