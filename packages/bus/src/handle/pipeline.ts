import {
  withMiddleware,
  type AnyMessageHandler,
  type HandlerContext,
  type HandlerReturn,
} from '@litebus/core'
import { callingGroup, defaultGroup } from '@litebus/core/internal'
import type { Feature } from '../feature.ts'
import type { BusPlan } from '../plan.ts'

/** Wraps a handler. */
export type HandleStep<TTransaction> = NonNullable<Feature<TTransaction>['onHandle']>

/** The steps between the inbox processor, which has decoded a message, and its handler, the outermost first. */
export function createHandlePipeline<TTransaction>(
  plan: BusPlan<TTransaction>,
  features: readonly Feature<TTransaction>[],
  methodsOf: (context: HandlerContext<TTransaction>) => object,
): HandleStep<TTransaction> {
  const { options, transactions } = plan
  const steps: readonly HandleStep<TTransaction>[] = [
    (handler) => {
      const caller = { bus: transactions, group: handler.group ?? defaultGroup }
      return around<TTransaction>((_, next) => callingGroup.run(caller, next))(handler)
    },
    ...features.flatMap(({ onAdmit }) => onAdmit ?? []),
    around((contexts, next) => transactions.runHandler(plan, contexts[0]?.transaction, next)),
    around((contexts, next) => {
      for (const context of contexts) Object.assign(context, methodsOf(context))
      return next()
    }),
    (handler) => withMiddleware(handler, options.middleware),
    ...features.flatMap(({ onHandle }) => onHandle ?? []),
  ]
  return (handler) => steps.reduceRight((inner, step) => step(inner), handler)
}

/** Makes a step that runs around each call of a handler, whether that has one message or a batch. */
export function around<TTransaction>(
  run: (contexts: readonly HandlerContext<TTransaction>[], next: () => HandlerReturn) => HandlerReturn,
): HandleStep<TTransaction> {
  return (handler) => {
    const { batch } = handler
    const handle: AnyMessageHandler<TTransaction>['handle'] = (message, context) =>
      run([context], () => handler.handle(message, context))
    if (batch === undefined) return { ...handler, handle }
    const handleBatch: typeof batch.handle = (items) => {
      const contexts = items.map(({ context }) => context)
      return run(contexts, () => batch.handle(items))
    }
    return { ...handler, handle, batch: { ...batch, insteadOf: handle, handle: handleBatch } }
  }
}
