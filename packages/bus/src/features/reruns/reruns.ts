/* A rerun with `sends` sends those contracts as new messages, and withholds all others. */
import { type HandlerContext, type HandlerResult, type HandlerReturn, type Logger } from '@litebus/core'
import { errorFields, type RerunCopies } from '@litebus/core/adapter'
import { executionOf, isRetryOrReject, type RerunScope } from '@litebus/core/internal'
import type { Feature } from '../../feature.ts'
import { around } from '../../handle/pipeline.ts'
import { asSender } from '../../send/rerun-sends.ts'

type Handler<TTransaction> = Parameters<NonNullable<Feature<TTransaction>['onAdmit']>>[0]

/** Creates the feature, and in `forSignals` its part of the pipeline of signals. */
export function createReruns<TTransaction>(
  copies: RerunCopies | undefined,
  logger: Logger,
): Feature<TTransaction> {
  if (copies === undefined) return {}
  const close = async (scope: RerunScope): Promise<void> => {
    scope.isRunning = false
    if (scope.withheld.size === 0) return
    const entries = [...scope.withheld].map(
      ([sender, { counts }]) => [sender, [...counts].map(([name, count]) => ({ name, count }))] as const,
    )
    await copies.setWithheld(scope.id, Object.fromEntries(entries)).catch((error: unknown) => {
      logger.warn('the withheld sends of a rerun could not be counted', {
        messageId: scope.id,
        ...errorFields(error),
      })
    })
  }
  const runCopies = async (
    rerunId: string,
    contexts: readonly HandlerContext[],
    next: () => HandlerReturn,
  ) => {
    const byId = new Map(
      contexts.map((context) => [executionOf(context).lease?.id ?? context.messageId, context]),
    )
    const stored = await copies.read([...byId.keys()])
    for (const [id, context] of byId) {
      const terms = stored.get(id)
      if (terms) executionOf(context).rerun = { ...terms, id, rerunId, withheld: new Map(), isRunning: true }
    }
    try {
      return await asSender(contexts[0], async () => (await next()) as HandlerResult)
    } finally {
      for (const scope of contexts.flatMap((context) => executionOf(context).rerun ?? [])) await close(scope)
    }
  }
  const inScope = around<TTransaction>((contexts, next) => {
    const rerunId = contexts[0]?.rerunId
    return rerunId === undefined ? asSender(undefined, next) : runCopies(rerunId, contexts, next)
  })
  return {
    onAdmit: (handler) => withUnmixedBatches(inScope(handler)),
    describe: () => ({ withholdsSends: true }),
  }
}

/** A call on the bus does not say for which message of a batch it is, so each call of the handler gets those of one rerun, or of none. */
function withUnmixedBatches<TTransaction>(handler: Handler<TTransaction>): Handler<TTransaction> {
  const { batch } = handler
  if (batch === undefined) return handler
  const handle: typeof batch.handle = (items) => {
    const end = items.findIndex(({ context }) => context.rerunId !== items[0]?.context.rerunId)
    if (end < 0) return batch.handle(items)
    return Promise.resolve(batch.handle(items.slice(0, end))).then((result) =>
      isRetryOrReject(result) ? result : handle(items.slice(end)),
    ) as Promise<HandlerResult>
  }
  return { ...handler, batch: { ...batch, handle } }
}
