/*
 * Reruns: running a message again that has already succeeded, for example after a faulty release.
 *
 * Problem. The corrected handler has to run again, but its sends have already had their effects. Some should
 * be sent anew, such as a corrected invoice, and others must not, such as an email. Deduplication cannot make
 * that choice: the id of a send is derived from its payload, so any changed payload would count as a new
 * message.
 *
 * Terms.
 * - A rerun is one request of an operator, identified by a `rerunId`. For each original inbox row, it inserts a copy:
 *   a new row with the same payload and the `rerunId`. The original row only gets a link to its copy.
 * - `sends` is the operator's list of the contracts that the copies may send (`--send`). A message of any other
 *   contract is withheld: it is not stored, and its sender gets the receipt `alreadySent`. A rerun without a list
 *   withholds nothing, and its sends are deduplicated as in a retry.
 * - A scope (`RerunScope`) is an object that applies while the handler of one copy runs. It holds the `sends` list,
 *   and counts the withheld messages.
 *
 * This file creates the scope, and stores its counts. `send/rerun-sends.ts` applies the scope to each send. A
 * workflow can also be rerun from a step; `workflows/log/reruns.ts` then gives a scope to each step that
 * repeats.
 *
 * Invariant. While a scope applies, only the listed contracts are sent, whether the handler calls `context.send` or
 * `bus.send`. The ids that are derived for `context.send` include the `rerunId`, so they differ from those of the
 * original run, but are the same in each attempt of the copy. (A send with its own `messageId` or idempotency key is
 * still a duplicate of the original.)
 *
 * Example. The handler of row 17 has sent `invoice` with a wrong tax, and `email`. After the fix, an operator
 * runs `litebus rerun --send invoice`, which inserts the copy as row 90. Its handler sends both contracts
 * again. `invoice` is stored as a new message. `email` is withheld, and row 90 records one withheld `email`
 * for the operator. If the handler then fails and is retried, the same `invoice` gets the same id as in the
 * first attempt, and is not stored twice.
 */
import { type HandlerContext, type HandlerResult, type HandlerReturn, type Logger } from '@litebus/core'
import { errorFields, type RerunCopies } from '@litebus/core/adapter'
import { executionOf, type RerunScope } from '@litebus/core/internal'
import { asSender } from '../../send/rerun-sends.ts'

/** The reruns of one store. */
export interface Reruns {
  /**
   * Calls `work`, which runs the handler for the messages in `contexts`. These messages are copies that the
   * rerun `rerunId` has stored. If the operator has listed the contracts that the copies may send, the
   * handler's sends of all other contracts are withheld.
   */
  run(rerunId: string, contexts: readonly HandlerContext[], work: () => HandlerReturn): HandlerReturn
}

/** Creates the {@link Reruns}  of a store. */
export function createReruns(copies: RerunCopies, logger: Logger): Reruns {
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
  const run: Reruns['run'] = async (rerunId, contexts, work) => {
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
  return { run }
}
