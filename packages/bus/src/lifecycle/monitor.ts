import { noTelemetry } from '@litebus/core'
import {
  isolateTelemetry,
  type ControlLog,
  type Finding,
  type ServiceInstance,
  type TimingSum,
} from '@litebus/core/adapter'
import {
  isolateLogger,
  controlsOf,
  groupTimingInstruments,
  problemsInstrument,
  stalledInstrument,
} from '@litebus/core/internal'
import type { HealthReport, HostedPart } from '@litebus/host'
import {
  type Stall,
  findProblems,
  findStalls,
  liveProblems,
  onWaitRemedy,
  readSituation,
  stallCauses,
} from '@litebus/processing/internal'
import type { BusPlan } from '../plan/plan.ts'
import type { Task } from '../background/tasks.ts'

const healthMs = 15_000
const surveyMs = 30_000
/**
 * How often the monitor runs the checks of `litebus doctor`, whose findings are called problems. The interval is long
 * because these checks scan tables and catalogs, which is costly.
 */
const inspectionMs = 900_000
const timingWindowMs = 300_000
const checks: readonly Finding['check'][] = [
  'schema',
  'permissions',
  'pooler',
  'workers',
  'retention',
  'queues',
]

type Kind = Pick<Finding, 'check' | 'severity' | 'isUnchecked'>

/**
 * The number of problems of each kind. Only the numbers are stored, because the text of a problem can name keys and
 * tenants.
 */
type Tally = Partial<Record<`${Finding['check']} ${Finding['severity']}`, number>>

interface Survey {
  readonly causes: readonly Stall['cause'][]
  /** The stalls of the messages of the inbox. */
  readonly ofGroups?: readonly { readonly cause: Stall['cause']; readonly group: string }[]
  /** The causes of all other stalls. */
  readonly withoutGroup?: readonly Stall['cause'][]
  readonly problems?: Tally
  readonly timings?: readonly TimingSum[]
}

/**
 * The gauges count problems by two labels, `check` and `severity`. While the store cannot be read, they report one
 * problem, labelled `schema` and `error`, as `litebus doctor` does for an unreadable partition.
 */
const unavailable: Tally = { 'schema error': 1 }

/**
 * Watches the health of an instance and the progress of its service. Also stores message counts and samples of the
 * backlog at intervals, as the history of the inbox and the outbox.
 */
export interface Monitor {
  /**
   * Wraps a part, so that the monitor's gauges are registered while that part runs. While work is stalled, the health
   * of the part is `degraded`. It is not `down`, because restarting the process would not end the stall.
   */
  attachTo(part: HostedPart): HostedPart
  readonly tasks: readonly Task[]
  /** The parts that failed the last health check. */
  downParts(): NonNullable<ServiceInstance['downParts']>
}

/**
 * Creates the monitor. The searches for stalls and problems run on one instance at a time, and the other instances
 * use the stored result. Data that only the gauges need is read only if the bus has telemetry.
 */
export function createMonitor<TTransaction>(
  { options, storage, groups, partition }: BusPlan<TTransaction>,
  health: () => Promise<HealthReport>,
  hasOpened: () => boolean,
  homeControl: ControlLog,
): Monitor {
  const { operations: store, control, timers } = storage.given
  const telemetry = isolateTelemetry(options.telemetry ?? noTelemetry)
  const hasGauges = (options.telemetry ?? noTelemetry) !== noTelemetry
  const isPartition = partition !== undefined
  const source = { store, control, timers, storage: storage.given, isPartition }
  let down: HealthReport['parts'] = []
  let latest: Survey = { causes: [] }
  let inspected: Tally = {}
  let gauges: (() => void)[] = []
  const stalledSeries = new Set<string>()
  const holdingContracts = new Set<string>()

  const checkHealth = async (): Promise<void> => {
    const { parts } = await health()
    // Leaves out the `reason` of each part. That text changes with each attempt to recover, and every change of
    // `down` causes a write to the instance registry.
    down = parts
      .filter(({ status }) => status === 'down')
      .map(({ name, status, error }) => ({ name, status, ...(error !== undefined && { error }) }))
  }
  const warnOfHeldKeys = async (): Promise<void> => {
    for (const { message, predecessor: job } of await store.work.behindWorkflows()) {
      if (job === undefined || holdingContracts.has(job.contractName)) continue
      holdingContracts.add(job.contractName)
      isolateLogger(options.logger).warn(
        `a message waits behind a workflow that holds their ordering key while it waits. ${onWaitRemedy}`,
        {
          contractName: job.contractName,
          messageId: job.id,
          waitingContractName: message.contractName,
          waitingMessageId: message.id,
        },
      )
    }
  }
  const readSurvey = async (): Promise<Survey> => {
    const { work } = source.store
    const situation = await readSituation(source)
    const stalls = await findStalls(work, situation)
    await warnOfHeldKeys()
    return {
      causes: [...new Set(stalls.map(({ cause }) => cause))],
      ...(hasGauges && {
        ofGroups: stalls.flatMap(({ cause, message }) =>
          message?.axis === 'inbox' ? [{ cause, group: message.group }] : [],
        ),
        withoutGroup: stalls.filter(({ message }) => message?.axis !== 'inbox').map(({ cause }) => cause),
        problems: tallyOf(await liveProblems(source, situation, stalls)),
        timings: await work.timings('inbox', timingWindowMs),
      }),
    }
  }
  const isStalled = (cause: Stall['cause'], group: string): boolean =>
    latest.ofGroups?.some((stall) => stall.cause === cause && stall.group === group) === true
  const observeStalledGroups = (): void => {
    for (const { cause, group } of latest.ofGroups ?? []) {
      if (gauges.length === 0 || stalledSeries.has(`${cause} ${group}`)) continue
      stalledSeries.add(`${cause} ${group}`)
      const labels = { 'litebus.stall.cause': cause, 'litebus.group': group }
      gauges.push(telemetry.observe(stalledInstrument, () => Number(isStalled(cause, group)), labels))
    }
  }
  const survey: Task['run'] = async (once) => {
    try {
      latest = (await once(hasGauges ? 'survey with gauges' : 'survey', readSurvey))?.value ?? { causes: [] }
      observeStalledGroups()
    } catch (error) {
      latest = { ...latest, timings: [], problems: { ...latest.problems, ...unavailable } }
      throw error
    }
  }
  const compareWithHome = async (): Promise<Kind[]> => {
    if (control === homeControl) return []
    const own = await controlsOf(control)
    // Reports a warning if the operators' controls, such as pauses, differ between this partition and the home
    // partition. If the home partition cannot be read, the controls count as equal. Each partition has its own
    // monitor, so the monitor of the home partition reports that outage.
    return own === (await controlsOf(homeControl).catch(() => own))
      ? []
      : [{ check: 'workers', severity: 'warning' }]
  }
  const inspect: Task['run'] = async (once) => {
    if (!hasGauges) return undefined
    const result = await once('problems', async () =>
      tallyOf([...(await findProblems(source, { skipsLive: true })), ...(await compareWithHome())]),
    )
    inspected = result?.value ?? {}
    // Returns the delay until this task runs again; `undefined` means `inspectionMs`. If the result comes from
    // another instance and contains problems, the delay is only a minute. That instance repeats the search on its own
    // schedule, and may soon find the problems solved. With the full delay, the gauges here would keep an alert
    // active long after that.
    return result?.isOwn === true || Object.keys(inspected).length === 0 ? undefined : 2 * surveyMs
  }
  const problemsOf = (kind: keyof Tally): number =>
    ((hasOpened() ? latest.problems : unavailable)?.[kind] ?? 0) + (inspected[kind] ?? 0)
  const meanOf = (group: string, field: 'waitMs' | 'attempts'): number => {
    const sum = latest.timings?.find(({ name }) => name === group)
    return sum === undefined ? 0 : sum[field] / sum.count
  }
  const observe = (): (() => void)[] => [
    ...stallCauses.map((cause) =>
      telemetry.observe(stalledInstrument, () => Number(latest.withoutGroup?.includes(cause) === true), {
        'litebus.stall.cause': cause,
      }),
    ),
    ...checks.flatMap((check) =>
      (['error', 'warning'] as const).map((severity) =>
        telemetry.observe(problemsInstrument, () => problemsOf(`${check} ${severity}`), {
          'litebus.problem.check': check,
          'litebus.problem.severity': severity,
        }),
      ),
    ),
    ...groups.flatMap(({ name }) =>
      (['waitMs', 'attempts'] as const).map((field) =>
        telemetry.observe(groupTimingInstruments[field], () => meanOf(name, field), {
          'litebus.group': name,
        }),
      ),
    ),
  ]
  return {
    tasks: [
      { name: 'the health check', everyMs: healthMs, skipsDrain: true, run: checkHealth },
      { name: 'the search for stalled work', everyMs: surveyMs, skipsDrain: true, run: survey },
      {
        name: 'the search for problems',
        everyMs: inspectionMs,
        firstMs: 2 * surveyMs,
        skipsDrain: true,
        run: inspect,
      },
      { name: 'the history of the inbox', everyMs: surveyMs, run: async () => store.work.record('inbox') },
      {
        name: 'the history of the outbox',
        everyMs: surveyMs,
        run: async () => store.work.record('outbox'),
      },
    ],
    downParts: () => down,
    attachTo: (part) => ({
      ...part,
      probe: () => (latest.causes.some((cause) => cause !== 'paused') ? 'degraded' : part.probe?.()),
      start(...values) {
        gauges = observe()
        return part.start?.(...values)
      },
      stop(budget) {
        for (const unregister of gauges.splice(0)) unregister()
        stalledSeries.clear()
        return part.stop?.(budget)
      },
    }),
  }
}

function tallyOf(findings: readonly Kind[]): Tally {
  const problems = findings.filter(({ isUnchecked }) => isUnchecked !== true)
  const kinds = Map.groupBy(problems, ({ check, severity }) => `${check} ${severity}`)
  return Object.fromEntries([...kinds].map(([kind, { length }]) => [kind, length]))
}
