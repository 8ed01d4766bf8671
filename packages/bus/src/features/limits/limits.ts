/* Connects the limits of groups with steps and holds. `limiter.ts` admits the steps. */
import { noTelemetry } from '@litebus/core'
import {
  createLogThrottle,
  errorFields,
  isolateTelemetry,
  withTimeoutOr,
  type StepLimitReport,
} from '@litebus/core/adapter'
import { hasAnyLimit, isolateLogger } from '@litebus/core/internal'
import {
  createBacklogGauge,
  createOperatorControl,
  type LimitedProcessor,
  type OperatorControl,
} from '@litebus/processing/internal'
import type { Feature } from '../../background/feature.ts'
import { tickMs, type Task } from '../../background/tasks.ts'
import type { WorkerOptions } from '../../plan/bus-options.ts'
import type { BusPlan } from '../../plan/plan.ts'
import type { GroupLimits } from '../step-limiter.ts'
import { Limiter } from './limiter.ts'
import { createHold } from './holds.ts'
import { MessageTurns } from './message-turns.ts'

/** The limits of one store. */
export interface Limits<TTransaction> extends GroupLimits, Feature<TTransaction> {
  /** Gives each limiter a pass, and resolves with the time until one can admit a step: 0 if one has woken a job. */
  pass(): Promise<number>
  /** The number of tickets that the limiters have woken. */
  wakes(): number
}

/** The pass of each second is left out if another has begun less than this long ago. */
const restMs = 0.75 * tickMs

type Configured = Pick<
  WorkerOptions<never>,
  'globalConcurrency' | 'rateLimit' | 'tenantLimits' | 'fairTenants'
>

/** Creates the limits of one store. With `isManual`, as in a test bus, waiting steps are admitted only by `pass` and by other steps. */
export function createLimits<TTransaction>(
  plan: BusPlan<TTransaction>,
  isManual: boolean,
): Limits<TTransaction> {
  const { options, storage, groups } = plan
  const { clock } = options
  const logger = isolateLogger(options.logger)
  const storedNameOf = (label: string): string =>
    (Object.hasOwn(options.groups, label) ? options.groups[label]?.storedAs : undefined) ?? label
  const ofSteps = new Map<string, Configured>(
    Object.entries(options.groups)
      .filter(([, { stepsOnly }]) => stepsOnly === true)
      .map(([label, group]) => [storedNameOf(label), { ...group, fairTenants: group.fairTenants ?? true }]),
  )
  const configured = new Map<string, Configured>([
    ...ofSteps,
    ...groups.map(({ name, options }) => [name, options] as const),
  ])
  const hasWorkflows =
    !options.sendOnly && groups.some(({ handlers }) => handlers.some((one) => one.acceptsSteps))
  /** The groups in which other instances may have left tickets. */
  const polled = hasWorkflows
    ? [...configured].flatMap(([group, limits]) => (hasAnyLimit(limits) ? group : []))
    : []
  const processors = new Map<string, LimitedProcessor & { readonly turns: MessageTurns }>()
  /** The pauses and limits of the groups that have no processor to follow them. */
  const controls = new Map<string, OperatorControl>()
  const limiters = new Map<string, Limiter>()
  const gauges = new Map<string, ReturnType<typeof createBacklogGauge>>()
  const throttle = createLogThrottle(clock, 60_000)

  const controlOf = (group: string): OperatorControl =>
    processors.get(group)?.control ??
    controls.getOrInsertComputed(group, () => {
      const { control } = storage.given
      const settings = { ...configured.get(group), concurrency: 0, control, group, clock, logger }
      return createOperatorControl({ ...settings, name: `steps-${group}`, store: storage.inbox }, (_, key) =>
        limiters.get(group)?.reconsider(key),
      )
    })
  const limiterOf = (group: string): Limiter =>
    limiters.getOrInsertComputed(group, () => {
      const { rateLimit, tenantLimits, fairTenants = false } = configured.get(group) ?? {}
      return new Limiter({
        ...{ group, clock, isManual, store: storage.inbox.limits, control: controlOf(group) },
        configuredMax: rateLimit?.max,
        hasKeys: fairTenants || tenantLimits !== undefined,
        messages: processors.get(group)?.turns,
        expectWoken: (jobGroup, sequences) => processors.get(jobGroup)?.expectWoken(sequences),
        onError(error) {
          const count = throttle(group)
          if (count > 0)
            logger.debug('the steps of a group could not be admitted', {
              group,
              count,
              ...errorFields(error),
            })
        },
      })
    })
  const limitsOf = (group: string) => [
    configured.get(group) ?? {},
    processors.get(group)?.control.limits ?? {},
  ]
  const has: GroupLimits['has'] = (group, limit) => limitsOf(group).some((one) => one[limit] !== undefined)

  /** As for a processor, the last known settings stay in effect after a failed read. */
  const readControls = (): Promise<unknown> =>
    Promise.allSettled([...controls.values()].map((control) => control.read()))
  const activeLimiters = (): [string, Limiter][] => {
    for (const group of polled) limiterOf(group)
    return [...limiters].filter(([group, { hasBacklog }]) => hasBacklog || polled.includes(group))
  }

  const wakes = (): number => limiters.values().reduce((sum, limiter) => sum + limiter.wakes, 0)
  let reportedWakes = 0

  async function pass(): Promise<number> {
    const active = activeLimiters()
    await readControls()
    const answersOf = (): number => active.reduce((sum, [group]) => sum + controlOf(group).answers, 0)
    const answers = answersOf()
    const waitMs = Math.min(...(await Promise.all(active.map(([, limiter]) => limiter.pass()))))
    // The steps of a key whose plan is being looked up are due work too.
    const lookups = active.flatMap(([group]) => controlOf(group).nextAnswer() ?? [])
    if (waitMs > 0 && lookups.length > 0) await Promise.race(lookups)
    // A pass that the end of a step or a lookup has caused may have woken jobs since the caller last ran any.
    const hasWoken = reportedWakes !== (reportedWakes = wakes())
    return hasWoken || lookups.length > 0 || answersOf() !== answers ? 0 : waitMs
  }
  let ticks = 0
  const task: Task = {
    name: 'limits',
    everyMs: tickMs,
    skipsDrain: true,
    async run() {
      const resting = activeLimiters().filter(([, { passedAt }]) => clock.monotonic() - passedAt >= restMs)
      const idle = resting.flatMap(([group, { hasBacklog }]) => (hasBacklog ? [] : group))
      const [waiting] = await Promise.all([
        idle.length === 0 ? idle : storage.inbox.limits.findWaiting(idle),
        // Like a processor, a group of steps reads the settings of operators every two seconds.
        ticks++ % 2 === 0 && readControls(),
      ])
      const due = resting.filter(([group, { hasBacklog }]) => hasBacklog || waiting.includes(group))
      await Promise.all(due.map(([, limiter]) => limiter.pass()))
      for (const [group, { obstacle }] of limiters)
        if (ofSteps.has(group)) gaugeOf(group).leased({ ...obstacle, more: false })
    },
  }
  const gaugeOf = (group: string) =>
    gauges.getOrInsertComputed(group, () =>
      createBacklogGauge({
        ...{ axis: 'inbox', group, tenantLimits: configured.get(group)?.tenantLimits },
        telemetry: isolateTelemetry(options.telemetry ?? noTelemetry),
        loop: () => 'polling',
      }),
    )
  const reportOf = (group: string): StepLimitReport => {
    const { limits, override, configuredLimits } = controlOf(group).report()
    const { limitedBy, hasLimitedTenants } = limiters.get(group)?.obstacle ?? {}
    return {
      isPaused: controlOf(group).isPaused,
      group,
      limits,
      override,
      configuredLimits,
      waitsFor: limitedBy ?? (hasLimitedTenants ? 'tenantLimits' : undefined),
    }
  }

  return {
    find: (label) => [storedNameOf(label)].find((group) => hasAnyLimit(configured.get(group) ?? {})),
    has,
    limiterOf,
    drop: (lease, step) => storage.inbox.limits.drop(lease, step),
    hold: createHold(plan, { has, isLimited: (group) => limitsOf(group).some(hasAnyLimit) }),
    pass,
    wakes,
    tasks: hasWorkflows ? [task] : [],
    workerWiring: ({ name: group }) => ({
      shareLimits(processor) {
        const turns = new MessageTurns(processor, clock)
        processors.set(group, { ...processor, turns })
        return {
          beforeLease: () =>
            limiters.get(group)?.hasBacklog === true && !turns.isDue
              ? limiterOf(group).passQuietly()
              : undefined,
          leased: turns.leased.bind(turns),
          onControl: (_, key) => limiters.get(group)?.reconsider(key),
        }
      },
    }),
    async flush(budgetMs) {
      for (const gauge of gauges.values()) gauge.close()
      if (limiters.size === 0) return
      const closed = Promise.all(limiters.values().map((limiter) => limiter.close()))
      await withTimeoutOr(closed, { clock, limitMs: Math.min(1000, budgetMs / 6) }, [])
    },
    describe: () =>
      ofSteps.size === 0
        ? {}
        : { stepGroups: [...ofSteps.keys()], stepLimits: [...ofSteps.keys()].map(reportOf) },
  }
}
