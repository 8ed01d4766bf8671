import { noTelemetry, type LogFields } from '@litebus/core'
import { absenceOf, errorFields, isolateTelemetry, sleep, inFreshContext } from '@litebus/core/adapter'
import { isolateLogger, unrecordedWhile, pollingClock } from '@litebus/core/internal'
import type { BusPlan } from '../plan/plan.ts'

/**
 * Runs `work` on only one instance of the service in each period of the task. If another instance has already
 * taken this `key` for the period, skips `work`, and returns the latest stored result with `isOwn: false`, or
 * undefined if no result is stored yet. Results are stored as JSON.
 */
type Once = <T>(key: string, work: () => Promise<T>) => Promise<{ value: T; isOwn: boolean } | undefined>

/** Why a task is being run: its timer has fired (`period`), or the application has called `drain` or `runOnce`. */
export type Occasion = 'period' | 'drain' | 'runOnce'

/** Periodic work. Tasks do not wait for each other. */
export interface Task {
  readonly name: string
  readonly everyMs: number
  /** The wait before its first run. @defaultValue `everyMs` */
  readonly firstMs?: number
  /** If set, the wait of `firstMs` begins only after this promise has resolved. */
  readonly after?: Promise<unknown>
  /**
   * If true, `drain` and `runOnce` skip this task, because only an instance that keeps running needs it. By
   * default they run the task, since a short-lived process may exit before the task's timer fires.
   */
  readonly skipsDrain?: boolean
  /**
   * If set, a failure of a periodic run is logged as a warning with these fields. If not set, the failure is
   * logged at debug level only, because the worker and the relay already report an outage of the storage.
   */
  readonly warns?: LogFields
  /**
   * Does a limited amount of work. The result decides when the task runs next:
   *
   * - `true`: soon, because more work may be left.
   * - A number: after that many milliseconds, but at most `everyMs`.
   * - Any other value: after `everyMs`.
   */
  readonly run: (once: Once, occasion: Occasion) => Promise<unknown>
}

/**
 * The period for tasks that poll the storage. A task with exactly this period wakes at the same moment as the polls
 * of the worker and the relay (see `pollingClock`). Because these polls then arrive together, the storage can combine
 * them into one statement.
 */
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
    const once: Once = (key, work) => inbox.chores.run({ name: key, holder, holdMs: everyMs }, work)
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
      // If more work is left, the task pauses four times as long as its last run took. Working off a backlog
      // therefore keeps a database connection busy for at most a fifth of the time.
      if (next === true) waitMs = Math.max(50, 4 * (clock.monotonic() - startedAt))
      else waitMs = typeof next === 'number' ? Math.min(next, everyMs) : everyMs
    }
  }
  // Each task gets its own derived signal, because Node warns if one `AbortSignal` has more than ten listeners.
  for (const task of tasks) void repeat(task, AbortSignal.any([signal]))
}

/**
 * Runs the tasks one after another, until all are done or `isOver` returns true. A task that has more work left
 * goes to the end of the queue. If a task fails, its error is logged, and this call does not run the task
 * again.
 */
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

/**
 * Creates a task that deletes expired data every minute. If `settings` returns the same value on several
 * instances, only one of them does the deletion. `remove` deletes one batch, and returns how many rows it has
 * examined. After a full batch, the task runs again soon.
 */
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
