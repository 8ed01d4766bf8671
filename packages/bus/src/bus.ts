import {
  isLiteBusError,
  silentLogger,
  StoreUnavailableError,
  type ContractWithInput,
  type Logger,
  type MessageContract,
  type Payload,
  type PayloadOf,
  type SendOptions,
  type SendReceipt,
  type Timers,
} from '@litebus/core'
import { isolateLogger, type TopologyResource } from '@litebus/core/adapter'
import { busEncryption, canClearContext, cipherOf, withTimeoutOr } from '@litebus/core/internal'
import { createHost, type Host, type HostedPart, type ShutdownReport, type StopBudget } from '@litebus/host'
import { countBacklog, drainAll, type Backlog } from './lifecycle/backlog.ts'
import { pick, type BusOptions, type BusStorage } from './bus-options.ts'
import { describeInstance, withStartLine } from './lifecycle/describe-instance.ts'
import { enginePart, stopShares } from './lifecycle/engine-part.ts'
import { createIngresses, createRelays, createWorkers } from './engines.ts'
import { groupRetentionPart } from './features/retention/group-retention.ts'
import { createMonitor } from './lifecycle/monitor.ts'
import { untilSourcesIdle } from './lifecycle/idle-sources.ts'
import { createJobs } from './features/jobs/jobs.ts'
import { planBus, type BusPlan } from './plan.ts'
import { sagaRetentionPart } from './features/sagas/sagas.ts'
import { createScheduler } from './features/timers/scheduler.ts'
import { createTimers } from './features/timers/timers.ts'
import { createWrite, sendersOf, type Write } from './send/route.ts'
import { createServicePart, type ServicePart } from './lifecycle/service-part.ts'
import { createStartStep, deferredPart, type StartStep } from './lifecycle/start-step.ts'
import { createTopologyWatch, type TopologyWatch } from './features/streams/topology-watch.ts'
import { createSubscriptions, type Subscriptions } from './subscriptions/subscriptions.ts'
import type { TransactionOptions } from './transactions.ts'

/** A stop flushes the outbox for at most `flushMs` if the bus has written within `recentMs`. */
const recentMs = 5000
const flushMs = 1000

/** The result of stopping a bus. */
export interface BusStopReport extends ShutdownReport {
  /** The messages left for the next instance. Counted if this bus has sent any and the database responds in time. */
  readonly left?: Backlog
}

/** The part of a {@link LiteBus} that sends, starts and stops. */
export interface Bus<TTransaction> extends Host {
  /** Stores a command or job in your transaction, or in one of its own. Its receiver gets it after the commit. */
  send<T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options?: SendOptions<TTransaction>,
  ): Promise<SendReceipt>
}

/** Sends and handles messages, and starts and stops all the components needed for that. */
export interface LiteBus<TTransaction> extends Bus<TTransaction>, Timers<TTransaction> {
  /** The storage that the bus works on. With `service`, that is the service's own part of the given storage. */
  readonly storage: BusStorage<TTransaction>
  /** Like `send`, for an event: every subscriber gets it, and having none is no error. */
  publish<T, TInput = T, TContract extends MessageContract<unknown> = never>(
    contract: MessageContract<T> | ContractWithInput<unknown, TInput> | TContract,
    message: Payload<TInput> | PayloadOf<TContract>,
    options?: SendOptions<TTransaction>,
  ): Promise<SendReceipt>
  /**
   * Runs `work` in a transaction, and commits unless it throws. Messages and timers that it writes join it. Inside another
   * one, or in a transactional handler, it is a savepoint of that transaction.
   */
  transaction<T>(work: (transaction: TTransaction) => Promise<T>, options?: TransactionOptions): Promise<T>
  /**
   * Starts the bus if necessary, receives until its sources are idle, handles and publishes all messages that are due,
   * and returns what is left. It does not wait for retries, or longer than `timeoutMs` (30 000). For scripts and
   * serverless functions.
   */
  drain(timeoutMs?: number): Promise<Backlog>
  /** The objects that `service` needs on the broker, for infrastructure code. Does not connect. */
  topology(): readonly TopologyResource[]
  /** Runs only the first step of `start`, which prepares the storage, so that messages can be sent before handlers run. */
  prepare(): Promise<void>
  /**
   * Stops receiving and lets running handlers finish, while sending and publishing continue until `stop`. For frameworks
   * that close the dependencies of handlers before the HTTP server, as NestJS does.
   */
  stopHandlers(): Promise<void>
  /** Stops all parts within one deadline. Idempotent: every call gets the same report. */
  stop(): Promise<BusStopReport>
}

/**
 * Puts inbox, outbox, ingress and host together for a service that handles messages, sends them, or both. Without a
 * transport, messages go to its own handlers.
 *
 * @throws OptionsError naming every fault.
 */
export function createBus<TTransaction>(given: BusOptions<TTransaction>): LiteBus<TTransaction> {
  const plan = planBus(given)
  const { options, storage } = plan
  const { clock, transport, shutdownBudgetMs } = options
  const logger = isolateLogger(options.logger)
  const subscriptions = createSubscriptions(plan)
  const jobs = createJobs(plan, subscriptions)
  const state: {
    writes: number
    wroteAt: number
    isClosed: boolean
    isRun?: boolean
    left?: Backlog | undefined
  } = {
    writes: 0,
    wroteAt: Number.NEGATIVE_INFINITY,
    isClosed: false,
  }

  const store = createWrite(plan, subscriptions)
  const write: Write<TTransaction> = async (outgoing) => {
    try {
      const receipt = await store(plan.transactions.join(outgoing))
      state.writes += 1
      state.wroteAt = clock.monotonic()
      return receipt
    } catch (cause) {
      if (!state.isClosed || !isLiteBusError(cause, 'STORE_UNAVAILABLE')) throw cause
      throw new StoreUnavailableError(
        'expected a running bus, found it stopped and its storage closed; close the HTTP server first, as in run({ beforeStop })',
        { cause },
      )
    }
  }
  const timersOf = createTimers(plan)
  const watch = createTopologyWatch(plan, {
    findPeers: storage.instances && (async () => (await service?.findPeers()) ?? []),
    logger,
  })
  const relays = createRelays(plan, watch?.publisher)
  const ingresses = createIngresses(plan, subscriptions)
  const scheduler = createScheduler(plan, subscriptions, logger, ingresses)
  const workers = createWorkers(plan, {
    subscriptions,
    ingresses,
    findPeers: () => service?.findPeers(),
    extend: (context) => ({ ...sendersOf(write, context), ...timersOf(context) }),
  })
  const monitor = createMonitor(plan, () => host.health(), logger)
  if (workers.length > 0 && !canClearContext())
    logger.warn(
      'on this runtime, handlers inherit the AsyncLocalStorage values of the code that first imported LiteBus: import it at startup, not in a request',
    )
  const service: ServicePart | undefined =
    storage.instances &&
    createServicePart(storage.instances, plan, {
      subscriptions,
      current: describeInstance(plan, { workers, relays, ingresses, scheduler, monitor, watch }),
      logger,
    })
  const { schema, topology } = startSteps(plan, { subscriptions, service, watch, logger })

  const closeStorage = async ({ budgetMs }: StopBudget): Promise<void> => {
    await jobs.stop(Math.min(1000, budgetMs / 6))
    await watch?.flush(Math.min(1000, budgetMs / 3))
    if (state.writes > 0)
      state.left = await withTimeoutOr(
        countBacklog(storage),
        { clock, limitMs: Math.min(1000, budgetMs / 3) },
        undefined,
      )
    if ((state.left?.unpublished ?? 0) > 0 && service?.hasPeers() !== true)
      logger.warn(
        'messages stay in the outbox until a bus runs again: in a script, call drain() before stop()',
        { ...state.left },
      )
    state.isClosed = true
    await storage[Symbol.asyncDispose]?.()
  }
  /** Lets the relays publish what the last requests and handlers have sent, before they stop. */
  const withLastFlush = (part: HostedPart): HostedPart => ({
    ...part,
    async stop(budget) {
      if (clock.monotonic() - state.wroteAt > recentMs) return part.stop?.(budget)
      const limitMs = Math.min(flushMs, budget.graceMs / 2)
      await Promise.allSettled(relays.map(({ engine }) => engine.drain(limitMs)))
      return part.stop?.({ ...budget, graceMs: budget.graceMs - limitMs })
    },
  })
  const onStorage = { after: plan.sharesSubscriptions ? schema : undefined, shutdownBudgetMs, logger, clock }
  const onBroker = { ...onStorage, after: topology ?? onStorage.after }
  const handling = [
    ...enginePart('worker', workers, onStorage),
    ...enginePart(
      'ingress',
      [...ingresses.values()].map((engine) => ({ engine })),
      onBroker,
    ),
  ]
  // In start order: dependencies first.
  const parts: HostedPart[] = [
    { name: 'storage', stop: closeStorage, probe: () => probeStorage(storage) },
    options.encryption && { name: 'encryption', start: () => cipherOf(options.encryption).verify(logger) },
    schema?.part,
    service && monitor.attachTo(service.part),
    groupRetentionPart(plan, logger),
    sagaRetentionPart(plan, logger),
    transport && {
      name: 'transport',
      start: () => transport.loadClient?.(),
      stop: () => transport.close(),
      async probe() {
        await transport.probe()
        return watch?.findings().some(({ severity }) => severity === 'error') === true
          ? 'degraded'
          : undefined
      },
    },
    topology?.part,
    ...enginePart('relay', relays, onBroker).map(withLastFlush),
    scheduler &&
      deferredPart(onStorage, {
        name: 'scheduler',
        start: () => scheduler.start(),
        stop: (budget) => scheduler.stop(budget),
      }),
    ...handling,
  ].filter((part) => part !== undefined)
  const host: Host = createHost({
    ...pick(options, 'exitAfterMs', 'clock', 'logger'),
    parts: parts.map((part) =>
      part === parts.at(-1) ? withStartLine(part, plan, [...ingresses.keys()], state) : part,
    ),
    shutdownBudgetMs: parts.reduce((sum, { stopBudgetMs = 0 }) => sum + stopBudgetMs, shutdownBudgetMs),
  })
  let draining: Promise<unknown> = Promise.resolve()
  const preparation = createHost({
    parts: [
      ...parts.filter(({ name }) => ['storage', 'encryption', 'schema', 'transport'].includes(name)),
      { name: 'service', stop: (budget) => service?.part.stop?.(budget) },
    ],
    clock,
    shutdownBudgetMs,
    logger: silentLogger,
  })
  const stop = async (): Promise<BusStopReport> => {
    const report = await host.stop()
    // A host that was never started stops no parts.
    if (report.parts.length === 0) await preparation.stop()
    return state.left === undefined ? report : Object.assign(report, { left: state.left })
  }

  return {
    ...host,
    ...jobs.source,
    ...{ [busEncryption]: options.encryption },
    ...sendersOf(write),
    ...timersOf(),
    storage,
    topology: () => plan.topology?.resources ?? [],
    transaction: plan.transactions.run,
    async drain(timeoutMs = 30_000) {
      const deadline = clock.monotonic() + timeoutMs
      await host.start()
      // After an outage at start, the processors start only when these steps are done.
      const ready = (topology ?? schema)?.done
      if (ready !== undefined)
        await withTimeoutOr(ready, { clock, limitMs: Math.max(0, deadline - clock.monotonic()) }, undefined)
      await scheduler?.drain(deadline)
      const processors = [...workers, ...relays].map(({ engine }) => engine)
      // One at a time: the end of a drain would interrupt another.
      const drained = draining.then(() =>
        untilSourcesIdle(() => drainAll(processors, { clock, deadline, writes: () => state.writes }), {
          transport,
          ingresses,
          leftMs: deadline - clock.monotonic(),
        }),
      )
      draining = drained.catch(() => undefined)
      const unreceived = await drained
      return { ...(await countBacklog(storage)), ...(unreceived > 0 && { unreceived }) }
    },
    run(...given) {
      state.isRun = true
      return host.run(...given)
    },
    prepare: () => preparation.start(),
    async stopHandlers() {
      const budgetMs = shutdownBudgetMs * stopShares.worker
      const budget = { budgetMs, graceMs: budgetMs * 0.8, abortWaitMs: budgetMs * 0.15 }
      // The engines keep their results, which `stop` reports.
      await Promise.allSettled(handling.map((part) => Promise.resolve(part.stop?.(budget))))
    },
    stop,
    async [Symbol.asyncDispose]() {
      await stop()
    },
  }
}

/** Subscriptions are recorded before the broker has them, so that every instance keeps the events that then arrive. */
function startSteps<TTransaction>(
  plan: BusPlan<TTransaction>,
  {
    subscriptions,
    service,
    watch,
    logger,
  }: {
    readonly subscriptions: Subscriptions
    readonly service: ServicePart | undefined
    readonly watch: TopologyWatch | undefined
    readonly logger: Logger
  },
): Partial<Record<'schema' | 'topology', StartStep>> {
  const { storage, sharesSubscriptions } = plan
  const { clock, transport, migrate } = plan.options
  if (!sharesSubscriptions && !(migrate && storage.schema !== undefined)) return {}
  const schema = createStartStep({
    name: 'schema',
    resource: storage.schema ?? storage.inbox,
    async work(signal) {
      await storage.claim?.locate()
      if (migrate) await storage.schema?.migrate()
      await storage.claim?.record()
      if (!sharesSubscriptions) return
      await subscriptions.record(signal, service?.findPeers)
      void subscriptions.follow(signal)
    },
    logger,
    clock,
  })
  if (watch === undefined || transport === undefined) return { schema }
  const work = watch.start
  return {
    schema,
    topology: createStartStep({ name: 'topology', resource: transport, work, after: schema, logger, clock }),
  }
}

/** Without notifications work is still found, by polling. */
async function probeStorage<TTransaction>({
  inbox,
}: BusStorage<TTransaction>): Promise<'degraded' | undefined> {
  await inbox.probe()
  return inbox.isWorkSignalDegraded() ? 'degraded' : undefined
}
