/* Reads which contracts the copy of a rerun may send, and records what it has withheld. */
import { type HandlerContext, type HandlerResult, type HandlerReturn, type Logger } from '@litebus/core'
import { errorFields, type RerunCopies } from '@litebus/core/adapter'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import type { Feature } from '../../background/feature.ts'
import { asSender } from '../../send/rerun-sends.ts'

/** The reruns of one store. */
export interface Reruns<TTransaction> extends Feature<TTransaction> {
  /** Runs a handler for copies of one rerun, with the operator's choice of sends. */
  run(rerunId: string, contexts: readonly HandlerContext[], work: () => HandlerReturn): HandlerReturn
}

/** Creates the reruns of a store that has them. */
export function createReruns<TTransaction>(copies: RerunCopies, logger: Logger): Reruns<TTransaction> {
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
  const run: Reruns<TTransaction>['run'] = async (rerunId, contexts, work) => {
    const byId = new Map(
      contexts.map((context) => [executionOf(context).lease?.id ?? context.messageId, context]),
    )
    const stored = await copies.read([...byId.keys()])
    for (const [id, context] of byId) {
      const terms = stored.get(id)
      if (terms) executionOf(context).rerun = { ...terms, id, rerunId, withheld: new Map(), isRunning: true }
    }
    try {
      return await asSender(contexts[0], async () => (await work()) as HandlerResult)
    } finally {
      for (const scope of contexts.flatMap((context) => executionOf(context).rerun ?? [])) await close(scope)
    }
  }
  return { run, describe: () => ({ withholdsSends: true }) }
}
