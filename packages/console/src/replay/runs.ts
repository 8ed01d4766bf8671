import type { Logger } from '@litebus/core'
import { errorFields } from '@litebus/core/adapter'
import type { ReplayOperations } from '@litebus/operations'
import { HttpError, messageOf } from '../http/errors.ts'

const maxRunning = 4

/** The replays that this process advances. Their progress is in the storage, so any replica can resume one. */
export class ReplayRuns {
  /** Why the last replay that ended here did not finish. */
  problem: string | undefined
  readonly #running = new Map<string, { readonly stop: AbortController; readonly ended: Promise<void> }>()
  readonly #logger: Logger

  constructor(logger: Logger) {
    this.#logger = logger
  }

  has(id: string): boolean {
    return this.#running.has(id)
  }

  /** @throws HttpError if too many are running. */
  start(operations: ReplayOperations, id: string, ratePerSecond: number | undefined): void {
    if (this.has(id)) return
    if (this.#running.size >= maxRunning)
      throw new HttpError(
        429,
        `${String(maxRunning)} replays are running. Resume this one from the list when one has ended.`,
      )
    this.problem = undefined
    const stop = new AbortController()
    const ended = operations
      .resumeReplay(id, { ratePerSecond, signal: stop.signal })
      .then(
        ({ isFinished }) => {
          if (!isFinished && !stop.signal.aborted)
            this.problem = `The replay ${id} made no progress. Check the service and its dead letters, and resume it.`
        },
        (error: unknown) => {
          this.problem = `The replay ${id} failed: ${messageOf(error)}`
          this.#logger.error('a replay failed', { replayId: id, ...errorFields(error) })
        },
      )
      .finally(() => this.#running.delete(id))
    this.#running.set(id, { stop, ended })
  }

  async stop(id: string): Promise<void> {
    const run = this.#running.get(id)
    run?.stop.abort()
    await run?.ended
  }

  async close(): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.stop(id)))
  }
}
