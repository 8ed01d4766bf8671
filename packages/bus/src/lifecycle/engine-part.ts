import type { Clock, Logger } from '@litebus/core'
import type { HostedPart, StopBudget } from '@litebus/host'
import { partDefaults } from '../plan/bus-options.ts'
import { deferredPart, type Precondition } from './start-step.ts'

/** Fractions of the remaining stop budget for processors without a `graceMs`. Handlers get most of it. */
export const stopShares = { worker: 0.85, relay: 0.6 } as const
/** Additional time for releasing the messages of aborted handlers. */
const releaseMs = 2000

/** The fields of a stop report from which the host derives its outcome. */
export interface EngineReport {
  readonly graceful?: boolean
  readonly outcome?: string
  readonly unsettled?: number
  readonly unresolved: readonly unknown[]
}

/** A processor or an ingress. With a `graceMs`, it gets that time at a stop instead of a share of the budget. */
interface Member {
  readonly engine: {
    start(): unknown
    stop(budget: StopBudget): Promise<EngineReport>
    probe(): Promise<void>
    degradedBy?(): string | undefined
  }
  readonly graceMs?: number | undefined
  readonly abortWaitMs?: number | undefined
  /** What only this engine waits for. It does not delay the others. */
  readonly after?: Precondition | undefined
}

interface PartOptions {
  /** The engines start when this step is done. */
  readonly after: Precondition | undefined
  readonly shutdownBudgetMs: number
  readonly logger: Logger
  readonly clock: Clock
}

/** Wraps the engines of one kind as one part, so that they stop concurrently. Returns no part for no engines. */
export function enginePart(
  name: 'relay' | 'worker' | 'ingress',
  members: readonly Member[],
  { after, shutdownBudgetMs, logger, clock }: PartOptions,
): HostedPart[] {
  if (members.length === 0) return []
  // A start can be repeated: each engine is started again only after its own start has failed.
  const starts = new Map<Member['engine'], unknown>()
  const start = async ({ engine }: Member): Promise<void> => {
    try {
      if (!starts.has(engine)) starts.set(engine, engine.start())
      await starts.get(engine)
    } catch (error) {
      starts.delete(engine)
      throw error
    }
  }
  const stop = async (
    { engine, graceMs, abortWaitMs }: Member,
    budget: StopBudget,
  ): Promise<EngineReport> => {
    if (graceMs !== undefined)
      return engine.stop({ ...budget, graceMs, abortWaitMs: abortWaitMs ?? partDefaults.abortWaitMs })
    const waitMs = Math.min(abortWaitMs ?? Infinity, budget.abortWaitMs)
    const report = await engine.stop({ ...budget, abortWaitMs: waitMs })
    if (waitMs < (abortWaitMs ?? 0) && report.unresolved.length > 0)
      logger.warn(
        'shutdownBudgetMs has shortened abortWaitMs: set graceMs too, so that a stop waits for both',
        { part: name, abortWaitMs, waitMs },
      )
    return report
  }
  const deferred = members.map((member) =>
    deferredPart({ after: member.after, logger, clock }, { name, start: () => start(member) }),
  )
  const part = deferredPart(
    { after, logger, clock },
    {
      name,
      start: () => Promise.all(deferred.map((one) => Promise.resolve(one.start?.()))),
      async probe() {
        after?.probe()
        for (const member of members) member.after?.probe()
        await Promise.all(members.map(({ engine }) => engine.probe()))
        return { degradedBy: members.flatMap(({ engine }) => engine.degradedBy?.() ?? [])[0] }
      },
      async stop(budget) {
        for (const one of deferred) void one.stop?.(budget)
        const reports = await Promise.all(members.map((member) => stop(member, budget)))
        return reports.length === 1 ? reports[0] : mergeReports(reports)
      },
    },
  )
  if (name === 'ingress') return [part]
  if (members.every(({ graceMs }) => graceMs === undefined)) return [{ ...part, stopShare: stopShares[name] }]
  const budgets = members.map(({ graceMs, abortWaitMs = partDefaults.abortWaitMs }) =>
    graceMs === undefined ? shutdownBudgetMs * stopShares[name] : graceMs + abortWaitMs + releaseMs,
  )
  return [{ ...part, stopBudgetMs: Math.max(...budgets) }]
}

/** The report of several engines that have stopped together. */
export function mergeReports(reports: readonly EngineReport[]): object {
  const outcomes = reports.map(
    ({ outcome, graceful }) => outcome ?? (graceful === false ? 'forced' : 'graceful'),
  )
  return {
    outcome: ['incomplete', 'failed', 'forced'].find((outcome) => outcomes.includes(outcome)) ?? 'graceful',
    unsettled: reports.reduce((sum, { unsettled = 0 }) => sum + unsettled, 0),
    unresolved: reports.flatMap(({ unresolved }) => unresolved),
    reports,
  }
}
