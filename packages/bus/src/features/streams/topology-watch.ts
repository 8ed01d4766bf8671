import { isLiteBusError, noTelemetry, type Logger } from '@litebus/core'
import {
  errorFields,
  isolateTelemetry,
  type Finding,
  type ServiceInstance,
  type TransportPublisher,
  isMissingPermission,
  withTimeoutOr,
} from '@litebus/core/adapter'
import { startTasks, tickMs, type Task } from '../../background/tasks.ts'
import { valuesOf, type BusPlan } from '../../plan/plan.ts'
import { findAbandonedStreams } from './abandoned-streams.ts'
import { createReaderCheck } from './foreign-readers.ts'
import { guardedPublisher } from './guarded-publisher.ts'
import { createLostQueues } from './lost-queues.ts'
import { checkMs, readFacts } from './notes.ts'
import { PublishedStream, recountMs } from './published-stream.ts'
import { createQueueClaims, type QueueClaims } from './queue-claims.ts'
import { createRecentCheck } from './recent-check.ts'
import { shareCheck } from './shared-check.ts'

/** Keeps the objects of a service on its broker, and reports what the broker has lost. */
export interface TopologyWatch {
  /** Creates or verifies the objects, and then repeats the checks in the background until the signal aborts. */
  readonly start: (signal: AbortSignal) => Promise<void>
  /** Stores the counts of unrouted events, within a time limit. */
  flush(limitMs: number): Promise<void>
  /** The publisher for events and commands. */
  readonly publisher: TransportPublisher
  /** The bus subscribes to a source that is withheld after the start only when `done` has resolved. */
  readonly claims: Pick<QueueClaims, 'withholds' | 'probe'> & { readonly done: Promise<unknown> }
  /** The current problems. */
  findings(): readonly Finding[]
}

/** How many marks are read at once. */
const marksAtOnce = 8

interface WatchParts {
  readonly findPeers: () => Promise<readonly ServiceInstance[]>
  readonly logger: Logger
}

/** Creates the watch of a named service with a transport. */
export function createTopologyWatch<TTransaction>(
  plan: BusPlan<TTransaction>,
  { findPeers, logger }: WatchParts,
): TopologyWatch | undefined {
  const { topology, options } = plan
  const { transport, clock, topology: mode } = options
  if (topology === undefined || transport === undefined) return undefined
  const telemetry = isolateTelemetry(options.telemetry ?? noTelemetry)
  const notes = plan.storage.streams
  const streamNames = valuesOf(options.publishes, 'stream')
  const streams = streamNames.map((name) => new PublishedStream(name, notes, clock))
  const mayLook = mode !== 'assume'
  const claims = createQueueClaims(plan, topology, { notes, findPeers })
  const claimed = Promise.withResolvers<undefined>()
  const checkReaders =
    mayLook && !options.sendOnly ? createReaderCheck(topology, findPeers, notes, claims.withholds) : undefined
  const found: Record<'objects' | 'queues' | 'abandoned' | 'readers', readonly Finding[]> = {
    objects: [],
    queues: [],
    abandoned: [],
    readers: [],
  }
  const lostQueues = createLostQueues(plan, topology, notes)
  let logged = new Set<string>()
  let inspectedOn: unknown
  let inspectedAt = Number.NEGATIVE_INFINITY
  let inspecting: Promise<void> | undefined
  let mismatches = 0

  const findings = (): Finding[] => [
    ...streams.flatMap((stream) => stream.findings()),
    ...(topology.findings?.() ?? []),
    ...claims.findings(),
    ...Object.values(found).flat(),
  ]
  const logFindings = (): void => {
    const current = findings()
    const keyOf = ({ severity, problem, key = problem }: Finding): string => severity + key
    for (const { severity, problem, remedy } of current.filter((finding) => !logged.has(keyOf(finding))))
      logger[severity === 'error' ? 'error' : 'warn'](problem, { remedy })
    logged = new Set(current.map(keyOf))
  }
  const skip = (error: unknown): void => {
    // The relay and the ingress report outages.
    logger.debug('the topology could not be checked', errorFields(error))
  }

  /** A loss is recorded before it is repaired, and the notes are read last: each instance sees the loss or its note. */
  const compareStreams = async (): Promise<void> => {
    if (streams.length === 0) return
    const connection = topology.connection?.()
    const startedAt = clock.monotonic()
    const known = await readFacts(notes)
    for (const stream of streams) {
      const state = mayLook ? await topology.inspect?.(stream.name, { marks: mode === 'create' }) : undefined
      await stream.flush()
      await stream.compare(state, known.get(stream.name))
      const needsMark = state?.exists === true && state.isMarked === false
      if (needsMark && (await topology.mark?.(stream.name)) === true) await stream.note('marked', 1)
    }
    const facts = await readFacts(notes)
    for (const stream of streams) stream.load(facts.get(stream.name))
    inspectedOn = connection
    inspectedAt = startedAt
    logFindings()
  }
  const inspect = (): Promise<void> =>
    (inspecting ??= compareStreams().finally(() => (inspecting = undefined)))
  /** Adopts the notes of other instances, and inspects if one has recorded a loss. */
  const readNotes = async (): Promise<void> => {
    if (streams.length === 0) return
    const since = inspectedAt
    const facts = await readFacts(notes)
    const sinceMs = clock.monotonic() - inspectedAt
    if (streams.some(({ name }) => (facts.get(name)?.lost?.ageMs ?? Infinity) <= sinceMs)) await inspect()
    // An inspection may have newer notes.
    else if (inspecting === undefined && inspectedAt === since)
      for (const stream of streams) stream.load(facts.get(stream.name))
  }
  /** Where subscribers cannot be counted, only the mark shows that one of them has recreated a stream. */
  const checkMarks = async (names: readonly string[]): Promise<void> => {
    for (let from = 0; from < names.length; from += marksAtOnce) {
      const states = await Promise.all(
        names.slice(from, from + marksAtOnce).map(async (name) => topology.inspect?.(name, { marks: true })),
      )
      if (states.some((state) => state?.exists === false || state?.isMarked === false)) {
        // An inspection that is under way may have passed that stream.
        await inspecting
        return inspect()
      }
    }
    await readNotes()
  }
  const hasMarks = mode === 'create' && topology.mark !== undefined
  const checkRecently = createRecentCheck(clock, hasMarks ? checkMarks : readNotes)
  const hasReconnected = (): boolean =>
    mayLook && streams.length > 0 && inspectedOn !== topology.connection?.()
  const lacksStream = (): boolean => streams.some(({ state }) => state?.exists === false)

  /** A subscriber leaves a missing stream alone for two checks, so that every running publisher notices the loss. */
  const mayRepair = async (): Promise<boolean> => {
    if (mismatches > 2 || lacksStream()) return true
    for (const stream of plan.subscribed) {
      const state = await topology.inspect?.(stream)
      if (state?.exists === false && state.keepsEvents !== true) return false
    }
    return true
  }
  const create = async (): Promise<void> => {
    await lostQueues.findMissing()
    await topology.apply()
  }
  const checkQueues = async (): Promise<void> => {
    found.queues = await lostQueues.check()
  }
  const checkObjects = async (): Promise<void> => {
    try {
      await topology.verify()
      if (mode === 'create') await topology.rebind?.()
    } catch (error) {
      if (!isLiteBusError(error, 'TOPOLOGY_MISMATCH')) throw error
      mismatches += 1
      found.objects = [
        isMissingPermission(error)
          ? deniedCheck(error.message)
          : changedObject(error.message, mode === 'create'),
      ]
      logFindings()
      if (mode !== 'create') return lostQueues.findMissing()
      await inspect()
      if (!(await mayRepair())) return
      await create()
      await checkQueues()
      logger.info('the topology is restored')
      await inspect()
    }
    mismatches = 0
    found.objects = []
  }
  const checkSubscriptions = async (signal: AbortSignal): Promise<void> => {
    if (plan.handled.length > 0) found.abandoned = await findAbandonedStreams(plan, notes, logger)
    found.readers = (await checkReaders?.(signal)) ?? []
  }
  /** A step that fails, as without the database, does not prevent the others. */
  const checkBroker = async (signal: AbortSignal): Promise<void> => {
    const errors: unknown[] = []
    for (const step of [inspect, ...(mayLook ? [checkObjects] : []), checkSubscriptions])
      await step(signal).catch((error: unknown) => errors.push(error))
    if (errors.length > 0) throw errors[0]
  }
  const exchangeNotes = async (): Promise<void> => {
    for (const stream of streams) await stream.flush()
    await readNotes()
    await checkQueues()
  }
  const taskOf = (signal: AbortSignal): Task => {
    const checkForAll = shareCheck(plan.storage.inbox.chores, {
      subject: async () => [
        transport.system,
        await topology.address?.(),
        mode,
        options.sendOnly,
        topology.resources,
        plan.subscribed,
        streamNames,
      ],
      check: () => checkBroker(signal),
      view: () => [
        streams.map(({ state }) => state),
        topology.findings?.(),
        found.objects,
        found.abandoned,
        found.readers,
      ],
    })
    let dueAt = clock.monotonic() + checkMs
    const run = async (): Promise<void> => {
      const now = clock.monotonic()
      if (hasReconnected() || streams.some(({ waitMs }) => waitMs > 0)) await inspect().catch(skip)
      if (now >= dueAt) {
        dueAt = now + checkMs
        await checkForAll().then((delayMs) => (dueAt = now + delayMs), skip)
        await exchangeNotes().catch(skip)
      } else if (mayLook && lacksStream()) await checkObjects().catch(skip)
      logFindings()
    }
    return { name: 'the broker check', everyMs: recountMs, run }
  }
  const keepClaiming = (signal: AbortSignal): void => {
    const ended = new AbortController()
    const run = async (): Promise<void> => {
      if (!(await claims.check())) return
      ended.abort()
      await checkSubscriptions(signal).catch(skip)
      logger.info('this database now reads the queues of the service')
      claimed.resolve(undefined)
    }
    startTasks(
      [{ name: 'the claim of the queues', everyMs: tickMs, run }],
      plan,
      AbortSignal.any([signal, ended.signal]),
    )
  }

  return {
    async start(signal) {
      await claims.load()
      await inspect()
      if (mayLook) await (mode === 'create' ? create() : topology.verify())
      if (mayLook) await lostQueues.noteExisting()
      if (lacksStream()) await inspect()
      await checkQueues().catch(skip)
      const isContested = !options.sendOnly && !(await claims.check())
      await checkSubscriptions(signal).catch(skip)
      logFindings()
      if (isContested) keepClaiming(signal)
      // It is in no store's list, since it outlasts the outage of any partition.
      startTasks([taskOf(signal)], plan, signal)
    },
    async flush(limitMs) {
      await withTimeoutOr(Promise.all(streams.map((stream) => stream.flush())), { clock, limitMs }, undefined)
    },
    publisher: guardedPublisher(transport.publisher, {
      streams: new Map(streams.map((stream) => [topology.eventRoute(stream.name, '').destination, stream])),
      inspect,
      // One read of the notes covers all streams.
      checkRecently: (names) => checkRecently(hasMarks ? names : streamNames),
      hasReconnected,
      clock,
      logger,
      telemetry,
    }),
    claims: { ...claims, done: claimed.promise },
    findings,
  }
}

function deniedCheck(refusal: string): Finding {
  return {
    check: 'queues',
    severity: 'error',
    problem: `The objects on the broker can no longer be checked: ${refusal.replace(/;[^;]*$/u, '')}.`,
    remedy: 'Restore the permission or the credentials of the service.',
  }
}

function changedObject(mismatch: string, creates: boolean): Finding {
  return {
    check: 'queues',
    severity: 'error',
    problem: `An object on the broker has changed since the start: ${mismatch.replace(/;.*/su, '')}.`,
    remedy: `${creates ? 'The bus recreates a missing object if it is permitted to. Otherwise restore' : 'Restore'} it as bus.topology() lists it. Then replay in the services that send to it.`,
  }
}
