/* The handlers of the application. They follow the script of each message, and write their runs to the journal. */
import type { GroupOptions } from '@litebus/bus'
import {
  defineBatchHandler,
  defineHandler,
  defineTransactionalHandler,
  postpone,
  reject,
  retry,
  type BusContext,
  type HandlerContext,
  type HandlerResult,
} from '@litebus/core'
import type { Environment, Host } from './environment.ts'
import { contractOf } from './contracts.ts'
import type { Operation } from './history.ts'
import { hasJobs, job } from './jobs.ts'
import { maxAttempts, type Run, type Scope, type Subscriber } from './journal.ts'
import { partitionOf } from './partitions.ts'
import type { Release } from './releases.ts'
import { hasSqlState } from './errors.ts'

function cancelsOf(operations: readonly Operation[]): string[] {
  return operations.flatMap((one) =>
    'transaction' in one ? cancelsOf(one.transaction) : 'cancel' in one ? one.cancel : [],
  )
}

export function handlerOf(instance: Host, environment: Environment, subscriber: Subscriber, group: string) {
  const { journal, world, scripts } = environment
  const begun = new WeakMap<object, { timeMs: number; scope: Scope }>()
  const starts = new WeakMap<object, number>()
  const handleAll = async (
    items: readonly {
      readonly message: string
      readonly context: HandlerContext & BusContext & { readonly partition?: string }
    }[],
  ): Promise<HandlerResult> => {
    const transaction = items[0]?.context.transaction
    const shared = begun.get(transaction as object)
    const timeMs = shared?.timeMs ?? world.clock.monotonic()
    const scope = transaction === undefined ? undefined : (shared?.scope ?? journal.beginScope())
    if (scope && !shared) {
      begun.set(transaction as object, { timeMs, scope })
      await world.writeRow(subscriber.service, transaction, scope.start)
    }
    for (const { message, context } of items) {
      instance.process.assertAlive()
      const { messageId, headers } = context
      const label = headers['label'] ?? message
      const run: Run = {
        ...journal.begin(),
        label: headers['label'] && headers['scheduled-at'] ? `${label}@${headers['scheduled-at']}` : label,
        subscriber,
        group,
        messageId,
        body: message,
        tenantId: context.tenantId,
        timeMs,
        storedMs: Number(context.createdAt),
        scope,
        succeeded: false,
        attempt: context.attempt,
      }
      journal.runs.push(run)
      if (world.isPartitioned && context.partition !== partitionOf(context.tenantId))
        journal.errors.push(`${label} ran in partition ${String(context.partition)}`)
      context.signal.addEventListener('abort', () => {
        if (instance.isStopping && run.end === Infinity) journal.isCalm = false
      })
      starts.set(context, run.start)
      const { followUps = [], parts, busyMs, fails = [], failsForGood, failed } = scripts.get(label) ?? {}
      const part = failed?.get(subscriber) ?? 0
      const round = fails.slice(0, part).filter((one) => one === 'postpone').length
      const timers = { id: run.start, set: new Set<string>(), cancels: cancelsOf(followUps) }
      try {
        if (scope && (shared || items.length > 1))
          await world.writeRow(subscriber.service, transaction, run.start)
        if (busyMs) await instance.process.sleep(busyMs)
        const place = {
          label: `${label}>${subscriber.name}`,
          scope,
          transaction,
          context,
          round,
          tenantId: world.isPartitioned ? context.tenantId : undefined,
          run: timers,
        }
        await instance.perform(followUps, place)
        await instance.perform(parts?.[part] ?? [], { ...place, label: `${place.label}.part${String(part)}` })
      } catch (error) {
        // A shared commit gives way to other transactions, and its messages then run alone.
        const givesWay = subscriber.kind === 'sharedCommit' && hasSqlState(error, '55P03')
        if (journal.isCalm && !givesWay) instance.report(error)
        throw error
      } finally {
        run.end = journal.step()
        run.endedMs = world.clock.now()
        if (scope) scope.workEnd = run.end
        run.isAborted = context.signal.aborted
      }
      instance.process.assertAlive()
      const count = failed?.get(subscriber) ?? 0
      const failure = fails[count]
      run.succeeded = failure === undefined && failsForGood === undefined
      if (run.succeeded) continue
      if (failure === 'rollback' || (items.length === 1 && !shared)) failed?.set(subscriber, count + 1)
      if (scope) scope.result = 'rejected'
      if (failure === undefined)
        return failsForGood === 'retry' && run.attempt <= maxAttempts
          ? retry({ code: 'RETRIED_FOR_GOOD', afterMs: 100 })
          : reject({ code: 'REJECTED_FOR_GOOD' })
      if (failure === 'rollback' && scope && world.sql) {
        journal.hasRawRollback = true
        await world.sql.rollBack(transaction)
        return undefined
      }
      if (failure === 'throw' || failure === 'rollback') throw new Error('scripted')
      if (failure === 'reject') return reject({ code: 'SCRIPTED' })
      const afterMs = failure === 'retry' ? 8000 : 3000
      run.againMs = world.clock.monotonic() + afterMs
      return failure === 'retry' ? retry({ code: 'AGAIN', afterMs }) : postpone({ afterMs })
    }
    return undefined
  }
  const common = { contract: contractOf(subscriber.contract, subscriber.service), group }
  if (subscriber.kind === 'batch')
    return defineBatchHandler<string, unknown>({ ...common, skipMiddleware: true, handle: handleAll })
  const define =
    subscriber.kind === 'plain' ? defineHandler : (defineTransactionalHandler as typeof defineHandler)
  if (subscriber.contract === 'job' && hasJobs(instance.release))
    return define({
      contract: job,
      group,
      ...(subscriber.kind === 'sharedCommit' && { maxPerCommit: 5 }),
      handle: async (message, context) => (await handleAll([{ message, context }])) ?? starts.get(context),
    })
  return define({
    ...common,
    ...(subscriber.kind === 'sharedCommit' && { maxPerCommit: 5 }),
    handle: (message, context) => handleAll([{ message, context }]),
  })
}

export function groupsOf({ service, handlers, removed, movedFrom, limit, slots = 1 }: Release) {
  const groups: Record<string, GroupOptions<unknown>> = {}
  for (const { group } of [...handlers, ...removed]) {
    const origin = movedFrom[group]
    const ignore = removed
      .filter((one) => one.group === group)
      .map(({ subscriber }) => contractOf(subscriber.contract, service))
    groups[group] =
      group !== 'default' && !handlers.some((one) => one.group === group)
        ? { removed: true }
        : {
            ignore,
            ...(origin && { movedFrom: origin }),
            ...(group === 'mail' && limit === 'concurrency' && { globalConcurrency: slots }),
            ...(group === 'mail' && limit === 'rate' && { rateLimit: { max: 2, perMs: 1000, burst: 2 } }),
            ...(limit === 'tenantConcurrency' && { tenantLimits: { concurrency: slots } }),
            ...(limit === 'tenantRate' && { tenantLimits: { rateLimit: { max: 2, perMs: 1000, burst: 2 } } }),
          }
  }
  return groups
}
