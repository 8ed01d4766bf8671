import { withTimeoutOr } from '@litebus/core/adapter'
import type { GroupReport, PlannedGroup } from '@litebus/redrive'
import type {
  Action,
  ActionApproval,
  ActionProgress,
  ActionResult,
  Bounds,
  Operations,
  OperationsOptions,
} from '@litebus/operations'
import { HttpError, messageOf } from '../http/errors.ts'

/** An approved redrive. */
interface RunRequest {
  /** Those of the user who has approved it. */
  readonly operations: Operations
  readonly action: Extract<Action, { action: 'redrive' }>
  readonly approval: ActionApproval & Bounds
  /** The causes that it may meet. */
  readonly causes: readonly PlannedGroup[]
  /** Its progress page. */
  readonly url: string
}

/** A redrive that this process has started. */
export interface StartedRedrive extends RunRequest {
  /** The latest report of each cause that has begun. */
  reports: readonly GroupReport[]
  /** Present once it has ended by itself. */
  result?: ActionResult
  isRunning: boolean
  /** Why the whole redrive ended early. */
  interruption?: string
  /** Ends it after its current batch. */
  stop(why: string): Promise<void>
}

/** The redrives of this process. They run in the background, since they outlast a request. */
export interface Runs {
  get(redriveId: string): StartedRedrive | undefined
  /** Does nothing if the redrive is running, or has ended by itself. */
  start(request: RunRequest): void
  readonly close: () => Promise<void>
}

const maxRunning = 4
const maxRemembered = 50
const stopTimeoutMs = 10_000

type RunOptions = Required<Pick<OperationsOptions, 'clock' | 'logger'>>

export function createRuns(options: RunOptions): Runs {
  const runs = new Map<string, StartedRedrive>()
  let isClosed = false
  return {
    get: (redriveId) => runs.get(redriveId),
    start(request) {
      const { actionId } = request.approval
      const earlier = runs.get(actionId)
      if (earlier !== undefined && earlier.interruption === undefined) return
      if (isClosed)
        throw new HttpError(503, 'This instance is shutting down. Nothing was changed; try again.')
      const ended = [...runs.values()].filter(({ isRunning }) => !isRunning)
      if (runs.size - ended.length >= maxRunning) {
        throw new HttpError(429, `${String(maxRunning)} redrives are running. Try again when one has ended.`)
      }
      for (const { approval } of ended.slice(0, -maxRemembered)) runs.delete(approval.actionId)
      runs.set(actionId, startRun(request, options))
    },
    async close() {
      isClosed = true
      await Promise.all([...runs.values()].map((run) => run.stop('The console was shut down.')))
    },
  }
}

function startRun(request: RunRequest, { clock, logger }: RunOptions): StartedRedrive {
  const { operations, action, approval } = request
  const stopping = new AbortController()
  const run: StartedRedrive = {
    ...request,
    reports: [],
    isRunning: true,
    async stop(why) {
      stopping.abort(why)
      await withTimeoutOr(finished, { clock, limitMs: stopTimeoutMs }, undefined)
    },
  }
  const onProgress = ({ causes = [] }: ActionProgress): void => {
    run.reports = causes
  }
  async function execute(): Promise<void> {
    try {
      run.result = await operations.act(action, { ...approval, onProgress, signal: stopping.signal })
      onProgress(run.result)
    } catch (error) {
      run.interruption = messageOf(error)
    }
    run.isRunning = false
    const because = problemsOf(run).join('; ')
    if (because !== '')
      logger.warn('a redrive of the console ended early', { redriveId: approval.actionId, because })
  }
  const finished = execute()
  return run
}

/** Why a redrive, or some of its groups, ended early. */
export function problemsOf({ interruption, reports }: StartedRedrive): readonly string[] {
  const problems = [interruption, ...reports.map(({ stoppedBecause }) => stoppedBecause)]
  return [...new Set(problems)].filter((problem) => problem !== undefined)
}
