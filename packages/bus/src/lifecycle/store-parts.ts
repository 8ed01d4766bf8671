import { withTimeoutOr } from '@litebus/core/adapter'
import type { HealthReport, HostedPart, StopBudget } from '@litebus/host'
import type { Assembly, Runtime } from '../runtime/runtime.ts'
import type { BusStorage } from '../plan/bus-options.ts'
import type { ServiceStorage } from '../plan/storage.ts'
import { countBacklog, type Backlog } from './backlog.ts'
import { describeInstance } from './describe-instance.ts'
import { enginePart } from './engine-part.ts'
import { createMonitor } from './monitor.ts'
import { createServicePart, type ServicePart } from './service-part.ts'
import { afterAll, createStartStep, deferredPart, type Precondition, type StartStep } from './start-step.ts'
import { startTasks, type Task } from '../background/tasks.ts'

/** A stop flushes the outbox for at most `flushMs` if the bus has written within `recentMs`. */
const recentMs = 5000
const flushMs = 1000

/** The parts of one store, by the stage of the start to which they belong. */
export type Stages = Readonly<
  Record<'storage' | 'schema' | 'background' | 'sending' | 'handling', HostedPart[]>
>

/** What a real bus runs on one store. */
export interface StoreParts<TTransaction> {
  readonly runtime: Runtime<TTransaction>
  readonly service: ServicePart
  readonly schema: StartStep | undefined
  /** What its engines wait for. */
  readonly ready: Precondition | undefined
  /** Its periodic work. */
  readonly tasks: readonly Task[]
  /** The backlog, if the stop has counted it. */
  readonly left: () => Backlog | undefined
  /** Creates the parts. The relays wait for `topology`. */
  readonly stages: (topology: Precondition | undefined) => Stages
}

type TransactionTerms = Parameters<NonNullable<BusStorage<unknown>['checkTransactions']>>[0]

interface Surroundings {
  readonly instanceId: string
  /** Whether a stop leaves the storage open. */
  readonly isBorrower: boolean
  readonly health: () => Promise<HealthReport>
  /** Whether the application has called `run` or `health`, which a script that ends by itself does not. */
  readonly isService: () => boolean
}

/** Creates the registration, the monitor and the first start step of one runtime. */
export function createStoreParts<TTransaction>(
  runtime: Runtime<TTransaction>,
  { runtimes, options: { clock, shutdownBudgetMs } }: Assembly<TTransaction>,
  { instanceId, isBorrower, health, isService }: Surroundings,
): StoreParts<TTransaction> {
  const { plan, logger, subscriptions, features, relays, workers, scheduler } = runtime
  const { storage } = plan
  const { instances } = storage.given
  let hasOpened = false
  const monitor = createMonitor(plan, health, () => hasOpened, runtimes[0].plan.storage.given.control)
  const current = describeInstance(runtime, monitor, instanceId)
  const service = createServicePart(instances, plan, { subscriptions, current, logger })
  const schema = schemaStep(runtime, service)
  const ready = waitsForSchema(plan) ? schema : undefined
  /** The senders of any runtime can write to this store. */
  const lastWriteAt = (): number => Math.max(...runtimes.map(({ senders }) => senders.writes.lastAt))
  let left: Backlog | undefined
  const tasks: readonly Task[] = [
    ...(schema && plan.sharesSubscriptions ? [{ ...subscriptions.task, after: schema.done }] : []),
    service.task,
    ...monitor.tasks,
    ...features.flatMap((feature) => feature.tasks ?? []),
  ]
  const stopping = new AbortController()
  const background: HostedPart = {
    ...service.part,
    name: 'service',
    start() {
      hasOpened = true
      startTasks(tasks, plan, stopping.signal)
      return service.part.start?.()
    },
    stop(budget) {
      stopping.abort()
      return service.part.stop?.(budget)
    },
  }

  const closeStorage = async (budget: StopBudget): Promise<void> => {
    const { budgetMs } = budget
    // The schema step has registered the instance, even if another partition then refused the start.
    if (plan.partition !== undefined) await service.part.stop?.({ ...budget, graceMs: budgetMs / 6 })
    for (const { flush } of features) await flush?.(budgetMs)
    if (isBorrower) return
    if (Number.isFinite(lastWriteAt()))
      left = await withTimeoutOr(
        countBacklog([plan]),
        { clock, limitMs: Math.min(1000, budgetMs / 3) },
        undefined,
      )
    if ((left?.unpublished ?? 0) > 0 && !service.hasPeers())
      logger.warn(
        'messages stay in the outbox until a bus runs again: in a script, call drain() before stop(), and check that it leaves nothing unpublished',
        { ...left },
      )
    runtime.senders.markClosed()
    await storage.close()
  }
  /** Lets the relays publish what the last requests and handlers have sent, before they stop. */
  const withLastFlush = (part: HostedPart): HostedPart => ({
    ...part,
    async stop(budget) {
      if (clock.monotonic() - lastWriteAt() > recentMs) return part.stop?.(budget)
      const limitMs = Math.min(flushMs, budget.graceMs / 2)
      await Promise.allSettled(relays.map(({ engine }) => engine.drain(limitMs)))
      return part.stop?.({ ...budget, graceMs: budget.graceMs - limitMs })
    },
  })
  let needsTransactions = false
  const checkTransactions = async (more: Pick<TransactionTerms, 'workers'> = {}): Promise<void> =>
    storage.given.checkTransactions?.({ isNeeded: needsTransactions && isService(), ...more })
  const workersStop = new AbortController()
  /** The start goes on if the check fails, since other handlers may work. The health check reports the fault. */
  const transactions: HostedPart = {
    name: 'transactions',
    async start() {
      needsTransactions = plan.groups.some(({ handlers }) => handlers.some((one) => one.transactional))
      const own = { ...countWorkers(runtime), signal: workersStop.signal }
      await checkTransactions({ workers: own }).catch(() => undefined)
    },
    stop() {
      workersStop.abort()
    },
  }
  const probe: HostedPart['probe'] = async () => {
    // The database of a partition answers even if it is the wrong one.
    if (plan.partition !== undefined) schema?.probe()
    const [result] = await Promise.all([probeStorage(storage), checkTransactions()])
    const degradedBy = storage.given.degradedBy?.()
    return degradedBy === undefined ? result : { degradedBy }
  }
  const onStorage = { after: ready, shutdownBudgetMs, logger, clock }
  // Retention must not delete from a database that may be the wrong one.
  const whenOpen = (part: HostedPart): HostedPart =>
    plan.partition === undefined ? part : deferredPart(onStorage, part)
  const stages = (topology: Precondition | undefined): Stages => ({
    storage: [{ name: 'storage', stop: closeStorage, probe }],
    schema: schema ? [schema.part] : [],
    background: [
      monitor.attachTo(whenOpen(background)),
      ...features.flatMap((feature) => feature.health ?? []).map(whenOpen),
    ],
    sending: [
      ...enginePart('relay', relays, { ...onStorage, after: afterAll([topology, ready]) }).map(withLastFlush),
      scheduler &&
        deferredPart(onStorage, {
          name: 'scheduler',
          start: () => scheduler.start(),
          stop: (budget) => scheduler.stop(budget),
        }),
    ].filter((part) => part !== undefined),
    handling: [
      ...(workers.length > 0 && storage.given.checkTransactions
        ? [deferredPart(onStorage, transactions)]
        : []),
      ...enginePart('worker', workers, onStorage),
    ],
  })
  return { runtime, service, schema, ready, tasks, left: () => left, stages }
}

/** Counts the groups with transactional handlers and the other groups with steps, and the messages that they can run at once. */
function countWorkers<TTransaction>({
  plan,
  workers,
}: Runtime<TTransaction>): Omit<NonNullable<TransactionTerms['workers']>, 'signal'> {
  const total = { handlers: 0, steps: 0, groups: { handlers: 0, steps: 0 } }
  for (const { engine, group } of workers) {
    const handlers = plan.groups.find(({ name }) => name === group)?.handlers ?? []
    if (!handlers.some(({ transactional, acceptsSteps }) => transactional || acceptsSteps === true)) continue
    const kind = handlers.some(({ transactional }) => transactional) ? 'handlers' : 'steps'
    const { concurrency = 0, globalConcurrency = Infinity } = engine.report?.().limits ?? {}
    total[kind] += Math.min(concurrency, globalConcurrency)
    total.groups[kind] += 1
  }
  return total
}

/** Whether the engines may start only after the schema step. */
function waitsForSchema<TTransaction>({
  sharesSubscriptions,
  partition,
  storage,
}: Runtime<TTransaction>['plan']): boolean {
  return sharesSubscriptions || partition !== undefined || storage.given.checkStart !== undefined
}

function schemaStep<TTransaction>(
  { plan, subscriptions, logger, features }: Runtime<TTransaction>,
  service: ServicePart,
): StartStep | undefined {
  const { storage, sharesSubscriptions } = plan
  const { clock, migrate } = plan.options
  if (!waitsForSchema(plan) && !(migrate && storage.given.schema)) return undefined
  return createStartStep({
    name: 'schema',
    resource: storage.resource,
    async work(signal) {
      await storage.open(migrate)
      for (const { onOpen } of features) await onOpen?.()
      if (sharesSubscriptions) await subscriptions.record(signal, service.findPeers)
    },
    logger,
    clock,
  })
}

/** Without notifications work is still found, by polling. */
async function probeStorage<TTransaction>({
  inbox,
}: ServiceStorage<TTransaction>): Promise<'degraded' | undefined> {
  await inbox.probe()
  return inbox.isWorkSignalDegraded() ? 'degraded' : undefined
}
