import { silentLogger } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import { uuidV7, isolateLogger, canClearContext } from '@litebus/core/internal'
import { createHost, type HealthReport, type Host, type HostedPart, type RunOptions } from '@litebus/host'
import { noteServing } from '../features/workflows/check/dry-writes.ts'
import { pick } from '../plan/bus-options.ts'
import type { BusLifecycle, BusStopReport } from '../bus-types.ts'
import type { Assembly, Environment } from '../runtime/runtime.ts'
import { countBacklog, sumOfBacklogs } from './backlog.ts'
import { withStartLine } from './describe-instance.ts'
import { checkDrainTimeout, drainStores } from './drain.ts'
import { enginePart, stopShares } from './engine-part.ts'
import { partitionedHealth, together, withoutStragglers } from './partition-parts.ts'
import { afterAll, afterAny, createStartStep, type Precondition, type StartStep } from './start-step.ts'
import { createStoreParts, type Stages } from './store-parts.ts'

/** The lifecycle of one assembly. */
export interface Lifecycle extends Pick<Environment<never>, 'findPeers'> {
  readonly methods: Omit<BusLifecycle, 'runOnce'>
  readonly isStarted: () => boolean
  /** A refusal by the broker, which can come after the start has stopped waiting for it. */
  readonly topologyFailure: StartStep['failure']
  /** Like `drain`, until a monotonic time. Returns the number of messages left on the broker. */
  readonly drainUntil: (deadline: number) => Promise<number>
  /** Records that another runtime uses the storage and the transport, so that a stop closes them even without a start. */
  readonly lend: () => Promise<void>
}

/**
 * Registers a real bus, and starts, drains and stops its components in order. With `isBorrower`, a stop leaves the storage and
 * the transport open. `maxPatienceMs` limits how long a start waits for the broker, and for late partitions.
 */
export function createLifecycle<TTransaction>(
  assembly: Assembly<TTransaction>,
  {
    isBorrower = false,
    maxPatienceMs,
  }: { readonly isBorrower?: boolean; readonly maxPatienceMs?: number } = {},
): Lifecycle {
  const { options, runtimes } = assembly
  const [{ plan, features, ingresses, workers, watch }] = runtimes
  const { clock, transport, shutdownBudgetMs } = options
  const logger = isolateLogger(options.logger)
  const isPartitioned = plan.partition !== undefined
  const state: { isRun?: boolean; isStarted?: boolean; isProbed?: boolean } = {}

  // Not a warning, since such a runtime cannot tell whether the import had a context at all.
  if (workers.length > 0 && !canClearContext())
    logger.debug(
      'on this runtime, handlers inherit the AsyncLocalStorage values of the code that first imported LiteBus: import it at startup, not in a request',
    )
  const instanceId = uuidV7()
  const stores = runtimes.map((runtime, index) =>
    createStoreParts(runtime, assembly, {
      instanceId,
      isBorrower,
      health: () => healthOfStore(index),
      isService: () => state.isRun === true || state.isProbed === true,
    }),
  )
  const schemas = stores.flatMap(({ schema }) => schema ?? [])
  // Subscriptions are recorded before the broker has them, so that every instance keeps the events that then arrive.
  const topology =
    watch &&
    transport &&
    createStartStep({
      name: 'topology',
      resource: transport,
      work: watch.start,
      after: afterAny(schemas),
      patienceMs: maxPatienceMs,
      logger,
      clock,
    })
  const stages = stores.map((store) => store.stages(topology))
  const joined = (own: HostedPart[]): HostedPart[] => (isPartitioned ? together(own) : own)
  const stage = (name: keyof Stages): HostedPart[] => joined(stages.flatMap((own) => own[name]))
  const claimOf = (source: string): Precondition | undefined => {
    const claims = watch?.claims
    return (
      claims && {
        get isDone() {
          return !claims.withholds(source)
        },
        done: claims.done,
        probe: claims.probe,
      }
    )
  }
  const ingress = enginePart(
    'ingress',
    [...ingresses].map(([source, engine]) => ({ engine, after: claimOf(source) })),
    { after: afterAll([topology, stores[0]?.ready]), shutdownBudgetMs, logger, clock },
  )
  const handling = [...stage('handling'), ...joined(ingress)]
  const storageParts: HostedPart[] = [
    ...(isPartitioned && !isBorrower
      ? [{ name: 'partitions', stop: () => options.storage[Symbol.asyncDispose]?.() }]
      : []),
    ...stage('storage'),
    ...features.flatMap(({ startCheck }) => startCheck ?? []),
  ]
  const transportPart: HostedPart | undefined = transport && {
    name: 'transport',
    start: () => transport.loadClient?.(),
    stop: () => (isBorrower ? undefined : transport.close()),
    async probe() {
      await transport.probe()
      return { degradedBy: watch?.findings().find(({ severity }) => severity === 'error')?.problem }
    },
  }
  // In start order: dependencies first.
  const parts: HostedPart[] = [
    ...storageParts,
    ...stage('schema').map((part) =>
      isPartitioned
        ? { ...part, start: () => withoutStragglers(part.start?.(), stores, clock, maxPatienceMs) }
        : part,
    ),
    ...stage('background'),
    transportPart,
    topology?.part,
    ...stage('sending'),
    ...handling,
  ].filter((part) => part !== undefined)
  const endWatches = (): void => {
    for (const { jobs } of runtimes) jobs.endWatches()
  }
  const stoppingFirst = (part: HostedPart): HostedPart => ({
    ...part,
    stop(budget) {
      endWatches()
      return part.stop?.(budget)
    },
  })
  const host: Host = createHost({
    ...pick(options, 'exitAfterMs', 'clock', 'logger'),
    parts: parts.map((part) =>
      part === parts.at(-1)
        ? withStartLine(stoppingFirst(part), { ...plan, options }, [...ingresses.keys()], state)
        : part,
    ),
    shutdownBudgetMs: parts.reduce((sum, { stopBudgetMs = 0 }) => sum + stopBudgetMs, shutdownBudgetMs),
  })
  const stopping = new AbortController()
  let draining: Promise<unknown> = Promise.resolve()
  const resources: HostedPart[] = [
    ...storageParts,
    ...stage('schema'),
    ...(transportPart ? [transportPart] : []),
    ...joined(
      stores.map(({ service }) => ({ name: 'service', stop: (budget) => service.part.stop?.(budget) })),
    ),
  ]
  const silentHost = (own: HostedPart[]): Host =>
    createHost({ parts: own, clock, shutdownBudgetMs, logger: silentLogger })
  const healthOf = async (own: HostedPart[]): Promise<HealthReport> =>
    own.length === 0 ? { status: 'up', parts: [] } : silentHost(own).health()
  const partsOfStore = (index: number): HostedPart[] =>
    Object.values<HostedPart[]>(stages[index] ?? {}).flat()
  /** The common parts are probed for home, and the other stores record that result too. */
  let commonParts: HealthReport['parts'] = []
  const healthOfStore = async (index: number): Promise<HealthReport> => {
    if (index === 0) return health()
    const own = await healthOf(partsOfStore(index))
    return { ...own, parts: [...own.parts, ...commonParts] }
  }
  const health = async (): Promise<HealthReport> => {
    if (!isPartitioned) return host.health()
    const [common, ofIngress, ...partitions] = await Promise.all([
      host.health(),
      healthOf(ingress),
      ...runtimes.map(async (runtime, index) => ({
        ...(await healthOf(partsOfStore(index))),
        name: runtime.plan.partition,
      })),
    ])
    commonParts = common.parts
    return partitionedHealth({ common, ingress: ofIngress, partitions })
  }
  const preparation = silentHost(resources)
  const loan = silentHost(resources.map((part) => ({ ...part, start: () => undefined })))
  /**
   * A bus that was never started has not taken over its storage, which other buses or the application may go on using.
   * So its stop closes only the connections that its sends have left idle.
   */
  const closeIdleConnections = (): Promise<unknown> =>
    withTimeoutOr(
      Promise.allSettled(
        runtimes.map(async (runtime) => runtime.plan.storage.given.closeIdleConnections?.()),
      ),
      { clock, limitMs: shutdownBudgetMs },
      undefined,
    )
  const stop = async (): Promise<BusStopReport> => {
    stopping.abort()
    endWatches()
    const report = await host.stop()
    // A host that was never started stops no parts.
    const isUnprepared = report.parts.length === 0 && (await preparation.stop()).parts.length === 0
    if (isUnprepared && (await loan.stop()).parts.length === 0 && !isBorrower) await closeIdleConnections()
    const counts = stores.flatMap(({ left }) => left() ?? [])
    return counts.length < stores.length ? report : Object.assign(report, { left: sumOfBacklogs(counts) })
  }
  const start = (): Promise<void> => {
    state.isStarted = true
    noteServing()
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
    const isLeftOut = await Promise.all(runtimes.map(async (runtime) => runtime.plan.isVacantAndDown?.()))
    const needed = stores.filter((_, index) => isLeftOut[index] !== true)
    // After an outage at start, the workers start only when the schema is ready.
    await untilDone(
      Promise.all(needed.map(({ schema, service }) => Promise.all([schema?.done, service.checked()]))),
    )
    const isOver = (): boolean => stopping.signal.aborted || clock.monotonic() >= deadline
    const drain = (): Promise<number> =>
      drainStores(assembly, needed, { deadline, isOver, isRepeated: isBorrower })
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
    health() {
      state.isProbed = true
      return health()
    },
    start,
    async drain(timeoutMs = 30_000) {
      checkDrainTimeout(timeoutMs)
      const unreceived = await drainUntil(clock.monotonic() + timeoutMs)
      return {
        ...(await countBacklog(runtimes.map((runtime) => runtime.plan))),
        ...(unreceived > 0 && { unreceived }),
      }
    },
    run(given) {
      state.isRun = true
      noteServing()
      const { beforeStop } = Object(given) as RunOptions
      if (typeof beforeStop !== 'function') return host.run(given)
      return host.run({
        ...(given as RunOptions),
        beforeStop() {
          endWatches()
          return beforeStop()
        },
      })
    },
    prepare: () => preparation.start(),
    async stopHandlers() {
      endWatches()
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
    topologyFailure: () => (stopping.signal.aborted ? undefined : topology?.failure()),
    findPeers: async (partition) =>
      (await stores.find(({ runtime }) => runtime.plan.partition === partition)?.service.findPeers()) ?? [],
    isStarted: () => state.isStarted === true || state.isRun === true,
    lend: () => loan.start(),
  }
}
