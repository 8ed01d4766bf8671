/*
 * What a bus does around the handler of a message. The inbox processor calls it, in `dispatch.ts` of `@litebus/inbox`: for a
 * transactional handler, inside the transaction that also completes the message.
 */
import {
  withMiddleware,
  type AnyMessageHandler,
  type HandlerContext,
  type HandlerResult,
  type HandlerReturn,
  type MessageSender,
} from '@litebus/core'
import { callingGroup, defaultGroup, executionOf, isRetryOrReject } from '@litebus/core/internal'
import { earlierStepEntries } from '../compat/index.ts'
import type { Jobs } from '../features/jobs/jobs.ts'
import { refuseProgress } from '../features/jobs/progress.ts'
import type { Reruns } from '../features/reruns/reruns.ts'
import type { OmittedVersions } from '../features/sql/omitted-versions.ts'
import type { Steps } from '../features/steps/run-parts.ts'
import type { BusPlan } from '../plan/plan.ts'

type Contexts<TTransaction> = readonly HandlerContext<TTransaction>[]
type Batch<TTransaction> = NonNullable<AnyMessageHandler<TTransaction>['batch']>

/** The partition whose messages the handlers run. */
export interface HandlerPartition<TTransaction> {
  /** Tells each context its partition. Returns the result for a message whose tenant belongs to another one. */
  admit(contexts: Contexts<TTransaction>): HandlerResult
  /** Runs work whose new transactions open in this partition. */
  run(work: () => HandlerReturn): HandlerReturn
}

interface HandlerParts<TTransaction> {
  readonly methodsOf: (context: HandlerContext<TTransaction>) => MessageSender<TTransaction>
  readonly jobs: Jobs<TTransaction>
  readonly steps: Steps<TTransaction>
  readonly reruns: Reruns<TTransaction> | undefined
  readonly omittedVersions: OmittedVersions<TTransaction> | undefined
  readonly partition: HandlerPartition<TTransaction> | undefined
}

/** Returns the function that makes a handler of the application one for the inbox processor. */
export function createHandlerWrapper<TTransaction>(
  plan: BusPlan<TTransaction>,
  { methodsOf, jobs, steps, reruns, omittedVersions, partition }: HandlerParts<TTransaction>,
): (handler: AnyMessageHandler<TTransaction>) => AnyMessageHandler<TTransaction> {
  const { options, transactions } = plan
  const shared = { reportProgress: refuseProgress, ...earlierStepEntries(steps) }

  /** Completes the context of a message, or those of a batch, and makes the `call` within the scopes that apply to it. */
  function runHandler(
    group: string,
    contexts: Contexts<TTransaction>,
    call: () => HandlerReturn,
  ): HandlerReturn {
    for (const context of contexts) {
      Object.assign(context, methodsOf(context), shared)
      executionOf(context).runWorkflow = steps.runWorkflow
    }
    const { transaction, rerunId } = contexts[0] ?? {}
    // A `bus.transaction` in the handler becomes a savepoint of this one.
    const inTransaction =
      transaction === undefined ? call : () => transactions.runHandler(plan, transaction, call)
    const inRerun =
      rerunId === undefined || reruns === undefined
        ? inTransaction
        : () => reruns.run(rerunId, contexts, inTransaction)
    const inPartition = partition === undefined ? inRerun : () => partition.run(inRerun)
    return callingGroup.run({ bus: transactions, group }, inPartition)
  }

  /** A call on the bus does not say for which message of a batch it is, so each call of the handler gets those of one rerun, or of none. */
  function runBatch(
    group: string,
    batch: Batch<TTransaction>,
    items: Parameters<Batch<TTransaction>['handle']>[0],
  ): HandlerReturn {
    const end = reruns ? items.findIndex(({ context }) => context.rerunId !== items[0]?.context.rerunId) : -1
    const first = end < 0 ? items : items.slice(0, end)
    const result = runHandler(
      group,
      first.map(({ context }) => context),
      () => batch.handle(first),
    )
    if (end < 0) return result
    return Promise.resolve(result).then((answer) =>
      isRetryOrReject(answer) ? answer : runBatch(group, batch, items.slice(end)),
    ) as Promise<HandlerResult>
  }

  return (given) => {
    // The handler of a job stores its result inside the application's middleware, which sees an ordinary success.
    const handler = withMiddleware(
      jobs.withResult(omittedVersions?.watch(given) ?? given),
      options.middleware,
    )
    const { batch, group = defaultGroup } = handler
    const handle: typeof handler.handle = (message, context) =>
      partition?.admit([context]) ?? runHandler(group, [context], () => handler.handle(message, context))
    if (batch === undefined) return { ...handler, handle }
    const handleBatch: typeof batch.handle = (items) =>
      partition?.admit(items.map(({ context }) => context)) ?? runBatch(group, batch, items)
    return { ...handler, handle, batch: { ...batch, insteadOf: handle, handle: handleBatch } }
  }
}
