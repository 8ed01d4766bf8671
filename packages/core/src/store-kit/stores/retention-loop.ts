import type { Clock } from '../../ports/runtime/clock.ts'
import type { SharedChores } from '../../ports/runtime/shared-chores.ts'
import type { Telemetry } from '../../ports/runtime/telemetry.ts'
import { unrecordedWhile } from '../../util/telemetry/unrecorded.ts'
import { sleep } from '../../util/time/waits.ts'

/** Options of {@link runRetentionLoop}; `TAges` holds the ages after which data is deleted. */
interface RetentionLoopOptions<TAges extends object = object> {
  /** True: use the store's default ages. False: another service runs retention. Absent: not configured. */
  readonly retention: boolean | TAges | undefined
  /** The store to clean. One whose data is lost when the process ends needs no warning. */
  readonly store: { readonly isVolatile?: boolean; readonly chores?: SharedChores }
  /** Names the data. Of the loops with the same name and ages on a store, one runs. @defaultValue each loop runs */
  readonly chore?: string
  /** Warns that retention is not configured. */
  readonly warn: () => void
  /** Deletes at most `limit` of each kind, and returns the larger count. */
  readonly run: (request: Partial<TAges> & { readonly limit: number }) => Promise<number>
  /** Called for each failure; the loop continues. */
  readonly onError: (error: unknown) => void
  /** Used to keep retention statements out of traces. */
  readonly telemetry: Telemetry
  /** Ends the loop. */
  readonly signal: AbortSignal
  /** Time source. */
  readonly clock: Clock
  /** Uniform in [0, 1); staggers instances that start together. */
  readonly random: () => number
}

/** Small, so that no statement holds up others. */
const batchSize = 1000
/** Delay after a run that found nothing more to delete. */
const intervalMs = 60_000
/** While there is a backlog, retention uses at most this fraction of one connection's time. */
const share = 0.2

/**
 * Deletes old data in small batches until the signal aborts, or warns once that retention is not configured. Never
 * rejects.
 */
export async function runRetentionLoop<TAges extends object>(
  options: RetentionLoopOptions<TAges>,
): Promise<void> {
  const { retention, store, warn, run, onError, telemetry, signal, clock, random } = options
  if (retention === undefined && store.isVolatile !== true) warn()
  if (retention === undefined || retention === false) return
  const request = { ...((retention === true ? {} : retention) as Partial<TAges>), limit: batchSize }
  const chores = options.chore === undefined ? undefined : store.chores
  const name = JSON.stringify(['retention', options.chore, request])
  const claim = { name, holder: crypto.randomUUID(), holdMs: intervalMs }
  const runShared = async (): Promise<number> => {
    if (chores === undefined) return run(request)
    const result = await chores.run(claim, () => run(request))
    return result?.isOwn === true ? result.value : 0
  }
  await sleep(clock, random() * intervalMs, signal)
  while (!signal.aborted) {
    const startedAtMs = clock.monotonic()
    const deleted = await unrecordedWhile(telemetry, runShared).catch((error: unknown) => {
      onError(error)
      return 0
    })
    const tookMs = clock.monotonic() - startedAtMs
    await sleep(clock, deleted < batchSize ? intervalMs : Math.max(50, tookMs / share - tookMs), signal)
  }
}
