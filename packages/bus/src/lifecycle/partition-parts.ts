/* How the parts of several partitions start, stop and report their health as those of one bus. */
import type { Clock } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import type { HealthReport, HostedPart } from '@litebus/host'
import { allEnded } from '../partitions/all-ended.ts'
import { mergeReports, type EngineReport } from './engine-part.ts'
import type { StoreParts } from './store-parts.ts'

/** A start continues without the remaining partitions when none has become ready for this long. */
const patienceMs = 10_000

/** Joins the parts of the same name, so that they start and stop concurrently. Their probes are left out. */
export function together(parts: readonly HostedPart[]): HostedPart[] {
  return [...Map.groupBy(parts, ({ name }) => name)].map(([name, members]) => {
    const { stopShare, stopBudgetMs } = members[0] ?? {}
    return {
      name,
      ...(stopShare !== undefined && { stopShare }),
      ...(stopBudgetMs !== undefined && { stopBudgetMs }),
      start: () => allEnded(members.map(async (part) => await part.start?.())),
      async stop(budget) {
        const results = await allEnded(members.map(async (part) => await part.stop?.(budget)))
        const reports = results.filter(
          (result): result is EngineReport => 'unresolved' in (Object(result) as object),
        )
        return reports.length === 0 ? undefined : mergeReports(reports)
      },
    }
  })
}

/** Waits for a start, and meanwhile moves the steps that hang to the background. */
export async function withoutStragglers<TTransaction>(
  starting: unknown,
  stores: readonly StoreParts<TTransaction>[],
  clock: Clock,
  maxPatienceMs: number = Infinity,
): Promise<void> {
  const steps = stores.flatMap(({ schema }) => schema ?? [])
  let timer: Timer | undefined
  let isOver = false
  const restart = (): void => {
    timer?.cancel()
    if (isOver) return
    timer = clock.schedule(Math.min(patienceMs, maxPatienceMs), () => {
      for (const step of steps) if (!step.isDone) step.defer()
    })
  }
  for (const { done } of steps) void done.then(restart)
  // Home records which partitions have tenants.
  for (const { schema, runtime } of stores)
    void steps[0]?.done.then(async () => {
      if (schema?.isDone === false && (await runtime.plan.isVacantAndSilent?.()) === true) schema.defer()
    })
  try {
    await starting
  } finally {
    isOver = true
    timer?.cancel()
  }
}

interface Reports {
  /** Of the parts that no partition can do without. */
  readonly common: HealthReport
  readonly ingress: HealthReport
  readonly partitions: readonly (HealthReport & { readonly name: string | undefined })[]
}

/**
 * A bus is up while it can receive and any partition works: all instances share the databases, so a failed readiness probe
 * takes the service from every tenant.
 */
export function partitionedHealth({ common, ingress, partitions }: Reports): HealthReport {
  const works = ({ parts }: HealthReport): boolean => parts.every(({ status }) => status === 'up')
  const isUp = works(ingress) && partitions.some(works)
  const named = partitions.flatMap(({ name = '', parts }) =>
    parts.map((part) => ({ ...part, name: `${part.name}:${name}` })),
  )
  return { status: isUp ? common.status : 'down', parts: [...named, ...common.parts, ...ingress.parts] }
}
