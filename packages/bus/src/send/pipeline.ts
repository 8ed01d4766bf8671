import type { Feature } from '../feature.ts'
import type { BusPlan } from '../plan.ts'
import type { BusTransactions } from '../transactions.ts'
import { normalizeDelay } from './delay.ts'
import { middlewareStep, pipelineOf, type SendPipeline, type SendStep } from './steps.ts'
import { checkUniqueKey } from './unique-key.ts'

/** The steps of each `send`, `publish`, `schedule` and `cancel`, in order. `route.ts` and `append.ts` follow. */
export function createSendPipeline<TTransaction>(
  { options, transactions }: BusPlan<TTransaction>,
  features: readonly Feature<TTransaction>[],
): SendPipeline<TTransaction> {
  const guard = middlewareStep(transactions.guard)
  return pipelineOf<TTransaction>([
    ...features.flatMap(({ onSendStart }) => onSendStart ?? []),
    normalizeDelay,
    checkUniqueKey,
    inSurroundingTransaction(transactions, options.sendMiddleware.map(middlewareStep)),
    (outgoing, next) => (outgoing.options.transaction === undefined ? guard(outgoing, next) : outgoing),
    ...features.flatMap(({ onSend = [] }) => onSend),
  ])
}

/**
 * Adds the transaction of the surrounding `bus.transaction`, so that the given steps see it. If it ends during them, it is
 * removed again, and the guard treats the message as a late write.
 */
function inSurroundingTransaction<TTransaction>(
  transactions: BusTransactions<TTransaction>,
  steps: readonly SendStep<TTransaction>[],
): SendStep<TTransaction> {
  const runSteps = pipelineOf(steps)
  return (outgoing, next) => {
    const joined = transactions.join(outgoing)
    if (steps.length === 0) return joined
    return runSteps(joined, () => (changed) => {
      const { transaction, ...options } = changed.options
      const isAdded = joined !== outgoing && transaction === joined.options.transaction
      const hasEnded = transactions.origin() === transaction && transactions.current() !== transaction
      return next(isAdded && hasEnded ? { ...changed, options } : changed)
    })
  }
}
