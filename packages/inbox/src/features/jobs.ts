import type { JobStore, Lease } from '@litebus/core/adapter'
import { coalesce } from '@litebus/core/internal'
import type { Admit } from '../dispatch-steps.ts'

/**
 * Precedes `start` with a check that no job was cancelled while it was prefetched. Inside the handler's transaction,
 * that would need a second connection.
 */
export function createStartJobs(
  store: JobStore,
  start: Admit,
  onError: (lease: Lease, error: unknown) => void,
): Admit {
  const readLeased = coalesce(
    async (ids: readonly (readonly string[])[]) =>
      new Set((await store.read(ids.flat())).flatMap(({ id, state }) => (state === 'leased' ? id : []))),
  )
  return async (envelopes, context, run) => {
    const ids = envelopes.map(({ lease }) => lease.id)
    let leased: ReadonlySet<string>
    try {
      leased = await readLeased(ids)
    } catch (error) {
      onError(envelopes[0].lease, error)
      return { kind: 'unavailable', delayMs: 1000 }
    }
    if (!ids.every((id) => leased.has(id)) || !context.begin())
      return { kind: 'unavailable', delayMs: 0, isPostponed: true }
    return start(envelopes, context, run)
  }
}
