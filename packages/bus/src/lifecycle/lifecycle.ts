import { silentLogger } from '@litebus/core'
import { canClearContext, withTimeoutOr } from '@litebus/core/internal'
import { createHost, type Host, type HostedPart, type StopBudget } from '@litebus/host'
import { pick } from '../bus-options.ts'
import type { BusLifecycle, BusStopReport } from '../bus-types.ts'
import type { Runtime } from '../runtime.ts'
import type { CompleteStorage } from '../storage.ts'
import { countBacklog, type Backlog } from './backlog.ts'
import { describeInstance, withStartLine } from './describe-instance.ts'
import { drainRuntime } from './drain.ts'
import { enginePart, stopShares } from './engine-part.ts'
import { createMonitor } from './monitor.ts'
import { createServicePart, type ServicePart } from './service-part.ts'
import { createStartStep, deferredPart, type StartStep } from './start-step.ts'

/** A stop flushes the outbox for at most `flushMs` if the bus has written within `recentMs`. */
const recentMs = 5000
const flushMs = 1000

/** The lifecycle of one runtime. */
export interface Lifecycle extends Pick<ServicePart, 'findPeers'> {
  readonly methods: Omit<BusLifecycle, 'runOnce'>
  readonly isStarted: () => boolean
  /** Like `drain`, until a monotonic time. Returns the number of messages left on the broker. */
  readonly drainUntil: (deadline: number) => Promise<number>
  /** Records that another runtime uses the storage and the transport, so that a stop closes them even without a start. */
  readonly lend: () => Promise<void>
}

/**
 * Registers a real bus, and starts, drains and stops its components in order. With `isBorrower`, a stop leaves the storage and
 * the transport open.
 */
export function createLifecycle<TTransaction>(
  runtime: Runtime<TTransaction>,
  { isBorrower = false }: { readonly isBorrower?: boolean } = {},
): Lifecycle {
  const { plan, logger, subscriptions, features, senders } = runtime
  const { relays, ingresses, workers, scheduler, watch } = runtime
  const { options, storage } = plan
  const { clock, transport, shutdownBudgetMs } = options
  const { instances } = storage.given
  const state: { isRun?: boolean; isStarted?: boolean; left?: Backlog | undefined } = {}

  const monitor = createMonitor(plan, () => host.health(), logger)
  if (workers.length > 0 && !canClearContext())
    logger.warn(
      'on this runtime, handlers inherit the AsyncLocalStorage values of the code that first imported LiteBus: import it at startup, not in a request',
    )
  const service =
    instances &&
    createServicePart(instances, plan, { subscriptions, current: describeInstance(runtime, monitor), logger })
  const { schema, topology } = startSteps(runtime, service)

  const closeStorage = async ({ budgetMs }: StopBudget): Promise<void> => {
    for (const { flush } of features) await flush?.(budgetMs)
    if (isBorrower) return
    if (senders.writes.count > 0)
      state.left = await withTimeoutOr(
        countBacklog(storage.given),
        { clock, limitMs: Math.min(1000, budgetMs / 3) },
        undefined,
      )
    if ((state.left?.unpublished ?? 0) > 0 && service?.hasPeers() !== true)
      logger.warn(
        'messages stay in the outbox until a bus runs again: in a script, call drain() before stop()',
        { ...state.left },
      )
    senders.markClosed()
    await storage.close()
  }
  /** Lets the relays publish what the last requests and handlers have sent, before they stop. */
  const withLastFlush = (part: HostedPart): HostedPart => ({
    ...part,
    async stop(budget) {
      if (clock.monotonic() - senders.writes.lastAt > recentMs) return part.stop?.(budget)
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
  const storageParts = [
    { name: 'storage', stop: closeStorage, probe: () => probeStorage(storage) },
    ...features.map(({ startCheck }) => startCheck),
    schema?.part,
  ]
  // In start order: dependencies first.
  const parts: HostedPart[] = [
    ...storageParts,
    service && monitor.attachTo(service.part),
    ...features.map(({ background }) => background?.()),
    transport && {
      name: 'transport',
      start: () => transport.loadClient?.(),
      stop: () => (isBorrower ? undefined : transport.close()),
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
  const stopping = new AbortController()
  let draining: Promise<unknown> = Promise.resolve()
  const resources: HostedPart[] = [
    ...parts.filter((part) => storageParts.includes(part) || part.name === 'transport'),
    { name: 'service', stop: (budget) => service?.part.stop?.(budget) },
  ]
  const silentHost = (own: HostedPart[]): Host =>
    createHost({ parts: own, clock, shutdownBudgetMs, logger: silentLogger })
  const preparation = silentHost(resources)
  const loan = silentHost(resources.map((part) => ({ ...part, start: () => undefined })))
  const stop = async (): Promise<BusStopReport> => {
    stopping.abort()
    const report = await host.stop()
    // A host that was never started stops no parts.
    if (report.parts.length === 0 && (await preparation.stop()).parts.length === 0) await loan.stop()
    return state.left === undefined ? report : Object.assign(report, { left: state.left })
  }
  const start = (): Promise<void> => {
    state.isStarted = true
    return host.start()
  }
  const drainUntil = async (deadline: number): Promise<number> => {
    await start()
    const untilDone = (work: Promise<unknown>): Promise<unknown> =>
      withTimeoutOr(
        work,
        { clock, limitMs: Math.max(0, deadline - clock.monotonic()), signal: stopping.signal },
        undefined,
      )
    // After an outage at start, the workers start only when the schema is ready.
    await untilDone(Promise.all([schema?.done, service?.checked()]))
    const isOver = (): boolean => stopping.signal.aborted || clock.monotonic() >= deadline
    const drain = (): Promise<number> =>
      drainRuntime(runtime, monitor.chores, { deadline, isOver, isRepeated: isBorrower })
    // One at a time: the end of a drain would interrupt another.
    const drained = draining.then(async () => {
      if (topology?.isDone !== false) return drain()
      // Local work does not wait for the broker.
      const [unreceived] = await Promise.all([drain(), untilDone(topology.done)])
      return isOver() ? unreceived : drain()
    })
    draining = drained.catch(() => undefined)
    return drained
  }

  const methods: Lifecycle['methods'] = {
    ...host,
    start,
    async drain(timeoutMs = 30_000) {
      if (typeof timeoutMs !== 'number' || !(timeoutMs >= 0))
        logger.warn('drain expects milliseconds, as in drain(30_000), and may end early or late', {
          found: typeof timeoutMs === 'number' ? String(timeoutMs) : typeof timeoutMs,
        })
      const unreceived = await drainUntil(clock.monotonic() + timeoutMs)
      return { ...(await countBacklog(storage.given)), ...(unreceived > 0 && { unreceived }) }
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
  return {
    methods,
    drainUntil,
    findPeers: async () => (await service?.findPeers()) ?? [],
    isStarted: () => state.isStarted === true || state.isRun === true,
    lend: () => loan.start(),
  }
}

/** Subscriptions are recorded before the broker has them, so that every instance keeps the events that then arrive. */
function startSteps<TTransaction>(
  { plan, subscriptions, watch, logger }: Runtime<TTransaction>,
  service: ServicePart | undefined,
): Partial<Record<'schema' | 'topology', StartStep>> {
  const { storage, sharesSubscriptions } = plan
  const { clock, transport, migrate } = plan.options
  if (!sharesSubscriptions && !(migrate && storage.supports.migration)) return {}
  const schema = createStartStep({
    name: 'schema',
    resource: storage.resource,
    async work(signal) {
      await storage.open(migrate)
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
}: CompleteStorage<TTransaction>): Promise<'degraded' | undefined> {
  await inbox.probe()
  return inbox.isWorkSignalDegraded() ? 'degraded' : undefined
}
