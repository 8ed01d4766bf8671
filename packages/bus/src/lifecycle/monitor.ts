import { noTelemetry, type Logger } from '@litebus/core'
import {
  errorFields,
  isolateTelemetry,
  sleep,
  unrecordedWhile,
  type ServiceInstance,
  type Stall,
} from '@litebus/core/adapter'
import {
  findStalls,
  inFreshContext,
  readSituation,
  stallCauses,
  stalledInstrument,
} from '@litebus/core/internal'
import type { HealthReport, HostedPart } from '@litebus/host'
import type { BusPlan } from '../plan.ts'
import type { Chore } from './housekeeping.ts'

const healthMs = 15_000
const surveyMs = 30_000

/** Watches the health of an instance and the progress of its service, and stores the history. */
export interface Monitor {
  /** Runs the monitor with a part, which is then degraded while work is stalled. A restart would not help, so it stays up. */
  attachTo(part: HostedPart): HostedPart
  /** Store the history of inbox and outbox. */
  readonly chores: readonly Chore[]
  /** The parts that failed the last health check. */
  downParts(): NonNullable<ServiceInstance['downParts']>
}

/** Creates the monitor. The number of its statements does not depend on the number of groups or messages. */
export function createMonitor<TTransaction>(
  { options, storage }: BusPlan<TTransaction>,
  health: () => Promise<HealthReport>,
  logger: Logger,
): Monitor {
  const { clock } = options
  const { operations: store, control, timers } = storage.given
  const telemetry = isolateTelemetry(options.telemetry ?? noTelemetry)
  const stopping = new AbortController()
  const isStopped = (): boolean => stopping.signal.aborted
  let down: HealthReport['parts'] = []
  let causes = new Set<Stall['cause']>()
  let gauges: (() => void)[] = []

  const repeat = async (ms: number, doing: string, work: () => Promise<void>): Promise<void> => {
    for (;;) {
      await sleep(clock, ms, stopping.signal)
      if (isStopped()) return
      await unrecordedWhile(telemetry, () => inFreshContext(work)).catch((error: unknown) => {
        // The worker and the relay report an unavailable store.
        logger.debug(`${doing} failed`, errorFields(error))
      })
    }
  }
  const checkHealth = async (): Promise<void> => {
    const { parts } = await health()
    down = parts.filter(({ status }) => status === 'down')
  }
  const claim = { name: 'stalls', holder: crypto.randomUUID(), holdMs: surveyMs }
  const findCauses = async (): Promise<Stall['cause'][]> => {
    if (store?.work === undefined) return []
    const stalls = await findStalls(store.work, await readSituation({ store, control, timers, clock }))
    return [...new Set(stalls.map(({ cause }) => cause))]
  }
  const survey = async (): Promise<void> => {
    const { chores: shared } = storage.inbox
    causes = new Set(shared ? (await shared.run(claim, findCauses))?.value : await findCauses())
  }
  const chores = (['inbox', 'outbox'] as const).map(
    (axis) => async () => (await store?.work?.record(axis)) === true,
  )
  const record = async (): Promise<void> => {
    for (const chore of chores)
      while (!isStopped() && (await chore())) await sleep(clock, 100, stopping.signal)
  }
  return {
    chores,
    downParts: () => down,
    attachTo: (part) => ({
      ...part,
      probe: () => ([...causes].some((cause) => cause !== 'paused') ? 'degraded' : part.probe?.()),
      start(...values) {
        gauges = stallCauses.map((cause) =>
          telemetry.observe(stalledInstrument, () => Number(causes.has(cause)), {
            'litebus.stall.cause': cause,
          }),
        )
        void repeat(healthMs, 'the health check', checkHealth)
        void repeat(surveyMs, 'the search for stalled work', survey)
        void repeat(surveyMs, 'recording the history', record)
        return part.start?.(...values)
      },
      stop(budget) {
        stopping.abort()
        for (const unregister of gauges) unregister()
        return part.stop?.(budget)
      },
    }),
  }
}
