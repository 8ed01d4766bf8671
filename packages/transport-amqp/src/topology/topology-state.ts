import type { Clock, Logger, TopologyMismatchError } from '@litebus/core'
import { RecreatedSources, withTimeout } from '@litebus/core/adapter'
import type { AmqpDriverConnection } from '../driver.ts'
import type { AmqpConnectionRole } from '../options.ts'
import { readServerClose } from '../server-close.ts'
import { applyTopology, waysTo, type TopologyPart, type TopologyProblems } from './apply-topology.ts'
import { createHarmfulDeclarations } from './harmful-declarations.ts'
import type { AmqpTopology } from './topology.ts'

/** What is known about a topology at its broker. */
export interface TopologyState {
  /** Declares or verifies everything, on a new connection. */
  apply(driver: AmqpDriverConnection, role: AmqpConnectionRole): Promise<void>
  /** Redeclares the exchanges and bindings that lead to a queue, since deleting the queue can remove them. */
  declareWaysTo(driver: AmqpDriverConnection, queue: string): Promise<void>
  /** Remembers declarations that a service has applied, and repeats them on every new publishing connection. */
  keep(declarations: AmqpTopology): void
  /** No longer repeats the kept declarations that include this queue. */
  forget(queue: string): void
  /** Repeats the kept declarations of a queue and its bindings, since it may have been deleted. */
  restore(driver: AmqpDriverConnection, queue: string): Promise<void>
  /** The kept queues that were missing when their declarations were repeated. */
  readonly recreated: RecreatedSources
  /** The error of a declaration that is currently skipped because it makes the broker close the connection. */
  harmOf(name: string): TopologyMismatchError | undefined
  /** Whether the broker has refused any declaration. */
  readonly hasProblems: boolean
  /** The broker's refusal for one of these names at the last check, if any. */
  readonly problemOf: (names: Iterable<string>) => TopologyMismatchError | undefined
  /** Rechecks those of these names that were refused, since they may have been created meanwhile. */
  ask(driver: AmqpDriverConnection, names: readonly string[]): Promise<void>
  /** Like `ask`, but in the background and rate-limited. */
  askSoon(driver: AmqpDriverConnection | undefined, names: readonly string[]): void
}

/** Dependencies and settings. */
export interface TopologyStateOptions {
  /** What the broker should hold. */
  readonly topology: AmqpTopology
  /** How long the broker may take to answer. */
  readonly connectTimeoutMs: number
  /** Where log lines go. */
  readonly logger: Logger
  /** Clock for timers and timestamps. */
  readonly clock: Clock
}

/** Minimum interval between rechecks triggered by publishes, in milliseconds. */
const askAgainMs = 1000

/** Creates the state; nothing has been declared or verified yet. */
export function createTopologyState(options: TopologyStateOptions): TopologyState {
  const { topology, connectTimeoutMs: limitMs, clock, logger } = options
  let problems: TopologyProblems = new Map()
  let askedAt = Number.NEGATIVE_INFINITY

  const harmful = createHarmfulDeclarations(clock)
  const isExclusive = (name: string): boolean =>
    topology.queues?.some((queue) => queue.name === name && queue.exclusive === true) === true
  const partFor = (role: AmqpConnectionRole): TopologyPart => ({
    without: harmful.current(),
    withoutExclusive: role === 'publish',
    onRefusedByLoss(name, problem) {
      logger.error(problem.message, { code: problem.code })
      harmful.ended(name, problem)
    },
  })

  const recreated = new RecreatedSources(clock)
  const kept = new Set<AmqpTopology>()
  const redeclare = async (driver: AmqpDriverConnection, declarations: AmqpTopology): Promise<void> => {
    const { queues = [] } = declarations
    for (const [name, { cause }] of await applyTopology(
      driver,
      { mode: 'verify', queues },
      partFor('publish'),
    ))
      if (readServerClose(cause).code === 404) recreated.add(name)
    const found = await applyTopology(driver, declarations, partFor('publish'))
    for (const problem of found.values()) logger.error(problem.message, { code: problem.code })
  }

  const ask = async (driver: AmqpDriverConnection, names: readonly string[]): Promise<void> => {
    const part = partFor('publish')
    const only = new Set(names.filter((name) => problems.has(name) && !part.without.has(name)))
    if (only.size === 0) return
    const found = await withTimeout(applyTopology(driver, topology, { ...part, only }), { clock, limitMs })
    const others = [...problems].filter(([name]) => !only.has(name))
    problems = new Map([...others, ...found])
    for (const name of only) {
      if (!found.has(name)) logger.info('the broker now accepts the declaration', { name })
    }
  }
  return {
    async apply(driver, role) {
      const part = partFor(role)
      const found = await applyTopology(driver, topology, part)
      const unasked = [...problems].filter(([name]) => part.withoutExclusive && isExclusive(name))
      problems = new Map([...unasked, ...part.without, ...found])
      for (const problem of problems.values()) logger.error(problem.message, { code: problem.code })
      if (role === 'publish') for (const declarations of kept) await redeclare(driver, declarations)
    },
    recreated,
    keep(declarations) {
      kept.add(declarations)
    },
    forget(queue) {
      for (const one of kept) if (one.queues?.some(({ name }) => name === queue) === true) kept.delete(one)
    },
    async restore(driver, queue) {
      for (const declarations of kept) {
        const queues = declarations.queues?.filter(({ name }) => name === queue) ?? []
        await redeclare(driver, { ...waysTo(declarations, queue), queues })
      }
    },
    async declareWaysTo(driver, queue) {
      if (topology.mode === 'verify') return
      const found = await applyTopology(driver, waysTo(topology, queue), partFor('consume'))
      for (const [name, problem] of found) {
        if (!problems.has(name)) logger.error(problem.message, { code: problem.code })
      }
      problems = new Map([...problems, ...found])
    },
    harmOf: (name) => harmful.current().get(name),
    get hasProblems() {
      return problems.size > 0
    },
    problemOf(names) {
      for (const name of names) {
        const problem = problems.get(name)
        if (problem !== undefined) return problem
      }
      return undefined
    },
    ask,
    askSoon(driver, names) {
      const now = clock.monotonic()
      if (driver === undefined || now - askedAt < askAgainMs) return
      askedAt = now
      // If the connection fails meanwhile, the whole topology is rechecked on reconnect.
      void ask(driver, names).catch(() => undefined)
    },
  }
}
