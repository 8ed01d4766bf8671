import type { Clock, Logger } from '@litebus/core'
import { withTimeoutOr } from '@litebus/core/adapter'
import type { GroupReport, Redrive, RedrivePlan } from '@litebus/redrive'
import { HttpError, messageOf } from '../http/errors.ts'

/** An approved redrive. */
interface RunRequest {
  readonly plan: RedrivePlan
  readonly actor: string
  readonly reason: string
  /** Its progress page. */
  readonly url: string
}

/** A redrive that this process has started. */
export interface StartedRedrive extends RunRequest {
  /** The latest report of each group that has begun. */
  readonly reports: Map<string, GroupReport>
  isRunning: boolean
  /** Why the whole redrive ended early. */
  interruption?: string
  /** Ends it after its current batch. */
  stop(why: string): Promise<void>
}

/** The redrives of this process. They run in the background, since they outlast a request. */
export interface Runs {
  get(redriveId: string): StartedRedrive | undefined
  /** Does nothing if the redrive has been started before. */
  start(request: RunRequest): void
  readonly close: () => Promise<void>
}

const maxRunning = 4
const maxRemembered = 50
const approvalMs = 3_600_000
const stopTimeoutMs = 10_000

interface RunOptions {
  readonly deadLetters: Redrive
  readonly clock: Clock
  readonly logger: Logger
}

export function createRuns(options: RunOptions): Runs {
  const runs = new Map<string, StartedRedrive>()
  let isClosed = false
  return {
    get: (redriveId) => runs.get(redriveId),
    start(request) {
      if (runs.has(request.plan.redriveId)) return
      if (isClosed)
        throw new HttpError(503, 'This instance is shutting down. Nothing was changed; try again.')
      const ended = [...runs.values()].filter(({ isRunning }) => !isRunning)
      if (runs.size - ended.length >= maxRunning) {
        throw new HttpError(429, `${String(maxRunning)} redrives are running. Try again when one has ended.`)
      }
      for (const { plan } of ended.slice(0, -maxRemembered)) runs.delete(plan.redriveId)
      runs.set(request.plan.redriveId, startRun(request, options))
    },
    async close() {
      isClosed = true
      await Promise.all([...runs.values()].map((run) => run.stop('The console was shut down.')))
    },
  }
}

function startRun(request: RunRequest, options: RunOptions): StartedRedrive {
  const { plan, actor, reason } = request
  const { deadLetters, clock, logger } = options
  const stopping = new AbortController()
  const expiresAt = new Date(clock.now() + approvalMs)
  const approval = { approver: actor, reason, scope: plan.groups.map(({ place }) => place), expiresAt }
  const run: StartedRedrive = {
    ...request,
    reports: new Map(),
    isRunning: true,
    async stop(why) {
      stopping.abort(why)
      await withTimeoutOr(finished, { clock, limitMs: stopTimeoutMs }, undefined)
    },
  }
  const onProgress = (report: GroupReport): void => {
    run.reports.set(report.groupId, report)
  }
  async function execute(): Promise<void> {
    try {
      const { groups } = await deadLetters.execute(plan, { approval, onProgress, signal: stopping.signal })
      groups.forEach(onProgress)
    } catch (error) {
      run.interruption = messageOf(error)
    }
    run.isRunning = false
    const because = problemsOf(run).join('; ')
    if (because !== '')
      logger.warn('a redrive of the console ended early', { redriveId: plan.redriveId, because })
  }
  const finished = execute()
  return run
}

/** Why a redrive, or some of its groups, ended early. */
export function problemsOf({ interruption, reports }: StartedRedrive): readonly string[] {
  const problems = [interruption, ...[...reports.values()].map(({ stoppedBecause }) => stoppedBecause)]
  return [...new Set(problems)].filter((problem) => problem !== undefined)
}
