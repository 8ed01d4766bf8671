import { noTelemetry, type LogFields } from '@litebus/core'
import {
  absenceOf,
  errorFields,
  isolateLogger,
  isolateTelemetry,
  sleep,
  unrecordedWhile,
} from '@litebus/core/adapter'
import { inFreshContext, pollingClock } from '@litebus/core/internal'
import type { BusPlan } from '../plan/plan.ts'

/** Runs work, unless another instance has done so under this key within the task's period. Returns the latest JSON result. */
type Once = <T>(key: string, work: () => Promise<T>) => Promise<{ value: T; isOwn: boolean } | undefined>

/** What runs a task. */
export type Occasion = 'period' | 'drain' | 'runOnce'

/** Periodic work. Tasks do not wait for each other. */
export interface Task {
  readonly name: string
  readonly everyMs: number
  /** The wait before its first run. @defaultValue `everyMs` */
  readonly firstMs?: number
  /** That wait begins when this resolves. */
  readonly after?: Promise<unknown>
  /** Whether only a running instance needs it. Otherwise `drain` runs it, since a short-lived process would not reach it. */
  readonly skipsDrain?: boolean
  /** Makes a failure a warning with these fields. Otherwise it is left to the worker and the relay to report an outage. */
  readonly warns?: LogFields
  /** Does one bounded batch. Resolves with true if more may be left, or with the milliseconds to an earlier next run. */
  readonly run: (once: Once, occasion: Occasion) => Promise<unknown>
}

/** Tasks with this period wake together with the processors, and the storage answers all with one statement. */
export const tickMs = 1000
const longestRetryMs = 60_000
const retentionBatch = 1000

/** Repeats each task until the signal aborts. */
export function startTasks<TTransaction>(
  tasks: readonly Task[],
  plan: BusPlan<TTransaction>,
  signal: AbortSignal,
): void {
  const { clock } = plan.options
  const { inbox } = plan.storage
  const logger = isolateLogger(plan.options.logger)
  const holder = crypto.randomUUID()
  const repeat = async (task: Task, stopping: AbortSignal): Promise<void> => {
    const { name, everyMs, firstMs = everyMs, warns } = task
    const once: Once = (key, work) =>
      inbox.chores?.run({ name: key, holder, holdMs: everyMs }, work) ?? here(key, work)
    await task.after
    for (let waitMs = firstMs, isFirst = true; ; isFirst = false) {
      if (waitMs > 0 || !isFirst)
        await sleep(waitMs === tickMs ? pollingClock(clock) : clock, waitMs, stopping)
      if (stopping.aborted) return
      const startedAt = clock.monotonic()
      const next = await runTask(task, plan, once, 'period').catch((error: unknown) => {
        const isNews = warns && !signal.aborted && absenceOf(inbox, { logger, clock }).isNews(error)
        logger[isNews ? 'warn' : 'debug'](`${name} has failed: trying again`, {
          ...warns,
          ...errorFields(error),
        })
        return longestRetryMs
      })
      // A backlog takes at most a fifth of one connection's time.
      if (next === true) waitMs = Math.max(50, 4 * (clock.monotonic() - startedAt))
      else waitMs = typeof next === 'number' ? Math.min(next, everyMs) : everyMs
    }
  }
  // A signal warns of more than ten listeners.
  for (const task of tasks) void repeat(task, AbortSignal.any([signal]))
}

/** Runs the tasks in turns until all are done, or the time is over. One that fails is logged, and not repeated. */
export async function drainTasks<TTransaction>(
  tasks: readonly Task[],
  plan: BusPlan<TTransaction>,
  isOver: () => boolean,
  occasion: Occasion = 'drain',
): Promise<void> {
  const waiting = tasks.filter(({ skipsDrain = false }) => !skipsDrain)
  for (let task = waiting.shift(); task !== undefined && !isOver(); task = waiting.shift()) {
    try {
      if ((await runTask(task, plan, here, occasion)) === true) waiting.push(task)
    } catch (error) {
      if (!isOver())
        isolateLogger(plan.options.logger).warn(
          'housekeeping has failed: the next drain tries again',
          errorFields(error),
        )
    }
  }
}

/** Deletes expired data on one of the instances with equal `settings`. `remove` returns how many rows it has examined. */
export function retentionTask(
  subject: LogFields,
  settings: () => unknown,
  remove: (limit: number, occasion: Occasion) => Promise<number>,
  random: () => number = Math.random,
): Task {
  const everyMs = 60_000
  return {
    name: 'retention',
    everyMs,
    firstMs: random() * everyMs,
    warns: subject,
    async run(once, occasion) {
      const result = await once(JSON.stringify(['retention', subject, settings()]), () =>
        remove(retentionBatch, occasion),
      )
      return result?.isOwn === true && result.value >= retentionBatch
    },
  }
}

const here: Once = async (_, work) => ({ value: await work(), isOwn: true })

function runTask<TTransaction>(
  { run }: Task,
  { options }: BusPlan<TTransaction>,
  once: Once,
  occasion: Occasion,
): Promise<unknown> {
  return inFreshContext(async () =>
    unrecordedWhile(isolateTelemetry(options.telemetry ?? noTelemetry), () => run(once, occasion)),
  )
}
