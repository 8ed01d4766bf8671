import type { ControlChange, Finding, LiveInstance } from '@litebus/core/adapter'
import { describeReach, describeScope, pausedContractsOf, pauseOf } from '@litebus/core/internal'
import { scheduleStateOf } from './schedule-state.ts'
import { nameOfStall, type Stall } from './find-stalls.ts'
import type { Situation } from './situation.ts'
import type { ProblemSource } from './problem-source.ts'

/** The facts from which a bus derives alarms. */
const causes = new Set(['lost', 'missing', 'diverted', 'subscribed'])

/** What the instances report, the pauses and the stalls. It reads nothing unless there is an alarm or a pause. */
export async function liveProblems(
  source: ProblemSource,
  situation: Situation,
  stalls: readonly Stall[],
): Promise<readonly Finding[]> {
  const { instances, pauses } = situation
  const ticks = pauses.length === 0 ? [] : await waitingTicks(source, situation)
  return [
    ...(await withoutAcknowledged(source, reportedBy(instances))),
    ...pauses.map((pause) => pauseFinding(pause, ticks)),
    ...pausedContractsOf(pauses).flatMap((contract) => checkContractPause(contract, instances)),
    // Pauses and missing workers have checks of their own.
    ...stalls.filter(({ cause }) => cause !== 'paused' && cause !== 'noWorker').map(stallFinding),
  ]
}

function stallFinding(found: Stall): Finding {
  const { problem, remedy, message } = found
  const stall = nameOfStall(found)
  return {
    check: 'workers',
    severity: 'error',
    problem,
    remedy,
    stall,
    ...(message === undefined && { key: stall }),
  }
}

/** The last message of a schedule. */
interface Tick {
  readonly schedule: string
  readonly group: string
  readonly contractName: string
}

/** The last ticks that have not run yet, of the schedules that keep writing more. */
async function waitingTicks({ store }: ProblemSource, situation: Situation): Promise<readonly Tick[]> {
  const schedules = new Map(
    situation.schedules
      .filter((row) => scheduleStateOf(row, situation) === 'active')
      .flatMap(({ name, outcome }) =>
        outcome?.messageId === undefined ? [] : [[outcome.messageId, name] as const],
      )
      .slice(0, 1000),
  )
  if (schedules.size === 0) return []
  const filter = { ids: [...schedules.keys()], state: 'awaiting' } as const
  return (await store.work.browse('inbox', filter, { limit: schedules.size })).map(
    ({ item: { message } }) => ({ ...message, schedule: schedules.get(message.id) ?? '' }),
  )
}

function pauseFinding(pause: ControlChange, ticks: readonly Tick[]): Finding {
  const { group, actor, at, reason, publishing } = pause
  const [tick, ...others] = ticks.filter(
    (one) =>
      pauseOf([pause], one.group) !== undefined || pausedContractsOf([pause]).includes(one.contractName),
  )
  const more =
    others.length === 0 ? '' : ` So do those of ${String(others.length)} more; see litebus schedules.`
  return {
    check: 'workers',
    severity: 'warning',
    problem: `${actor} paused ${describeScope(group)} at ${at.toISOString()}: ${reason}${describeReach(group, publishing)}`,
    key: JSON.stringify([actor, group, reason, publishing]),
    remedy: [
      ...(tick === undefined
        ? []
        : [
            `The ticks of the schedule ${tick.schedule} queue up, and all run when you resume.${more}`,
            `To drop them first, with any other waiting message of their contract, run litebus purge --contract ${tick.contractName} --state waiting --all --reason TEXT.`,
          ]),
      `To continue, run litebus resume ${group ?? '--all'}.`,
    ].join(' '),
  }
}

/** Names the instances with a processor that has neither confirmed the pause nor declared that it will. */
function checkContractPause(contract: string, instances: readonly LiveInstance[]): readonly Finding[] {
  const [first, ...others] = instances.filter(
    ({ processors }) =>
      processors?.every((one) => one.canPauseContracts ?? one.pausedContracts?.includes(contract)) !== true,
  )
  if (first === undefined) return []
  const more = others.length === 0 ? '' : ` and ${String(others.length)} more`
  return [
    {
      check: 'workers',
      severity: 'error',
      problem: `The contract ${contract} is paused, but may keep running on ${first.host ?? first.id}${more}, which cannot confirm the pause.`,
      remedy:
        'Let their role read the table control. Until then, pause the handler group or stop those instances.',
    },
  ]
}

/** Only an instance knows its own connections and queues. Replicas report the same findings, which are merged. */
function reportedBy(instances: readonly LiveInstance[]): readonly Finding[] {
  const reports = instances.flatMap(({ findings = [], downParts = [], host, id }) =>
    [...findings, ...downParts.map(downFinding)].map((finding) => ({ finding, host: host ?? id })),
  )
  return [...Map.groupBy(reports, ({ finding }) => finding.problem).values()].flatMap(
    ([first, ...others]) => {
      if (first === undefined) return []
      const more = others.length === 0 ? '' : ` and ${String(others.length)} more`
      return { ...first.finding, problem: `${first.finding.problem} Reported by ${first.host}${more}.` }
    },
  )
}

function downFinding({
  name,
  error = 'unknown',
}: {
  readonly name: string
  readonly error?: string
}): Finding {
  return {
    check: 'workers',
    severity: 'error',
    problem: `The ${name} is down: ${error}.`,
    remedy:
      name === 'transport'
        ? 'Restore the connection to the broker. If that is PostgreSQL, and was switched over by logical replication, run litebus transport migrate.'
        : 'Check the logs of the instance.',
  }
}

/** Instances report an acknowledged alarm until their next check. */
async function withoutAcknowledged(
  { storage }: ProblemSource,
  findings: readonly Finding[],
): Promise<readonly Finding[]> {
  const notes = findings.some(({ alarm }) => alarm !== undefined)
    ? await storage.subscriptions.streams.list()
    : []
  return findings.filter(({ alarm }) => {
    const own = notes.filter(({ stream }) => stream === alarm?.name)
    const acknowledged = own.find(({ fact }) => fact === 'acknowledged')
    return (
      acknowledged === undefined ||
      own.some(({ fact, ageMs }) => causes.has(fact) && ageMs < acknowledged.ageMs)
    )
  })
}
