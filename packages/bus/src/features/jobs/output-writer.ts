/* Writes the output of all jobs of a bus together. One statement for each job would cost the database five times as much. */
import type { Clock, Logger } from '@litebus/core'
import {
  errorFields,
  type OutputBatch,
  type OutputStore,
  type Timer,
  createLogThrottle,
  inFreshContext,
} from '@litebus/core/adapter'
import { isolateLogger } from '@litebus/core/internal'

const pauseMs = 100

/** A write takes no further job once it has this many bytes. */
const bytesPerWrite = 4 * 2 ** 20

/** The unstored output of one job. */
export interface OutputSource {
  /** Its first unstored entries. After a failure, the next call returns them again. */
  nextBatch(): OutputBatch
  /** Gets the outcome of a write, and returns whether entries are left. */
  settle(batch: OutputBatch, outcome: 'stored' | 'lost' | { readonly error: unknown }): boolean
  /** Whether an attempt waits for its entries. */
  readonly isAwaited: boolean
}

/** Makes the next write include a source. That write starts after the pause, or at once if the source is awaited. */
export type OutputWriter = (source: OutputSource) => void

/** Only one write is in flight, so the entries of a job are stored in their order. */
export function createOutputWriter(
  store: Pick<OutputStore, 'append'>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): OutputWriter {
  const throttle = createLogThrottle(clock)
  const pending = new Set<OutputSource>()
  let timer: Timer | undefined
  let isWriting = false
  let isUrgent = false
  let startedAt = Number.NEGATIVE_INFINITY

  function takeBatches(): (readonly [OutputSource, OutputBatch])[] {
    const taken: (readonly [OutputSource, OutputBatch])[] = []
    let bytes = 0
    for (const source of pending) {
      if (bytes >= bytesPerWrite) break
      pending.delete(source)
      const batch = source.nextBatch()
      if (batch.entries.length > 0) taken.push([source, batch])
      for (const { size } of batch.entries) bytes += size
    }
    return taken
  }

  async function write(): Promise<void> {
    timer?.cancel()
    timer = undefined
    isWriting = true
    startedAt = clock.monotonic()
    const taken = takeBatches()
    isUrgent = pending.size > 0
    let results: Awaited<ReturnType<OutputStore['append']>> = []
    let failure: unknown
    try {
      if (taken.length > 0) results = await store.append(taken.map(([, batch]) => batch))
    } catch (error) {
      failure = error
      const count = throttle('')
      if (count > 0)
        isolateLogger(logger).warn('the output of jobs could not be stored', { count, ...errorFields(error) })
    }
    for (const [index, [source, batch]] of taken.entries()) {
      const result = results[index] ?? 'busy'
      if (!source.settle(batch, result === 'busy' ? { error: failure } : result)) continue
      pending.add(source)
      isUrgent ||= result === 'stored' && source.isAwaited
    }
    isWriting = false
    plan()
  }

  function plan(): void {
    if (isWriting || pending.size === 0) return
    const delayMs = startedAt + pauseMs - clock.monotonic()
    if (isUrgent || delayMs <= 0) void inFreshContext(write)
    else timer ??= clock.schedule(delayMs, () => void inFreshContext(write))
  }

  return (source) => {
    pending.add(source)
    isUrgent ||= source.isAwaited
    plan()
  }
}
