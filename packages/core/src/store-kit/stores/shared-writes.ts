/* Lets the checkpoints of concurrent workflows share a transaction, and so one round trip and one wait for the disk. */
import { inFreshContext } from '../../util/process/fresh-context.ts'
import { onNextTurn } from '../../util/time/event-loop.ts'

const maxWrites = 100

/** A write with a longer value goes alone, since it would delay the others. */
export const maxSharedLength = 16_384

/**
 * Collects the writes of one turn of the event loop, and passes them to `writeAll`, which commits them together. That function must
 * not wait for a lock, and answers undefined for each write that it has left out.
 *
 * The returned function resolves after the commit. With undefined, the caller has to make its write alone: it had no company, was
 * left out, or the shared transaction has failed. So one job never fails because of another. A write must be safe to repeat, since
 * a transaction whose response is lost may have committed.
 *
 * No write waits for an earlier transaction. The jobs of one transaction continue together, and so tend to share their next one too.
 */
export function shareWrites<TWrite, TAnswer>(
  writeAll: (writes: readonly TWrite[]) => Promise<readonly (TAnswer | undefined)[]>,
): (write: TWrite) => Promise<TAnswer | undefined> {
  let open: { readonly writes: TWrite[]; readonly answers: ReturnType<typeof writeAll> } | undefined
  const send = async (writes: readonly TWrite[]): ReturnType<typeof writeAll> => {
    await new Promise<void>((resolve) => {
      onNextTurn(resolve)
    })
    if (open?.writes === writes) open = undefined
    return writes.length === 1 ? [] : writeAll(writes).catch(() => [])
  }
  return async (write) => {
    if (open === undefined || open.writes.length === maxWrites) {
      const writes: TWrite[] = []
      open = { writes, answers: inFreshContext(() => send(writes)) }
    }
    const at = open.writes.push(write) - 1
    return (await open.answers)[at]
  }
}
