/* A job or timer can be cancelled between its lease and its start, as while it is prefetched. */
import type { MessageContract, InboxStore } from '@litebus/core'
import type { Lease, LeasedEnvelope } from '@litebus/core/adapter'
import { coalesce, isJob } from '@litebus/core/internal'
import type { DispatchContext } from '@litebus/processing'
import type { Outcome } from './dispatch-in-transaction.ts'

/** Checks that leased messages may start, and then calls `run` with what it has learned about them. */
export type Admit = (
  contract: MessageContract<unknown>,
  envelopes: readonly [LeasedEnvelope, ...LeasedEnvelope[]],
  context: DispatchContext,
  run: (admitted: Admitted) => Outcome,
) => Outcome

/** What the store has said about the messages of a dispatch. */
interface Admitted {
  /** Whether a message is that of a timer which was cancelled. */
  readonly isCancelled: (envelope: LeasedEnvelope) => boolean
  /** Returns the `hasOutput` of a message's `Execution`. */
  readonly hasOutput: (envelope: LeasedEnvelope) => (() => boolean) | undefined
}

/** Both checks precede the handler's transaction. Inside it, they would need a second connection. */
export function createAdmission(
  store: Pick<InboxStore, 'jobs' | 'startTimers'>,
  onError: (lease: Lease, error: unknown) => void,
): Admit {
  const { jobs } = store
  const readLeased = coalesce(
    async (ids: readonly (readonly string[])[]) =>
      new Map(
        (await jobs.read(ids.flat()))
          .filter(({ state, isStopping }) => state === 'leased' && isStopping !== true)
          .map((record) => [record.id, record]),
      ),
  )
  const startTogether = coalesce(async (calls: readonly (readonly string[])[]) => ({
    cancelled: await store.startTimers(calls.flat()),
    isShared: calls.length > 1,
  }))
  /** The start of a timer commits on its own, so a rollback of its handler does not make it cancellable again. */
  const startTimers = async (
    ids: readonly string[],
  ): Promise<readonly (string | undefined)[] | undefined> => {
    const { cancelled, isShared } = await startTogether(ids)
    // A locked timer must not hold back the others.
    return cancelled ?? (isShared ? store.startTimers(ids) : undefined)
  }
  return async (contract, envelopes, context, run) => {
    const timerIds = envelopes.flatMap(({ message }) => message.timerId ?? [])
    let cancelled: readonly (string | undefined)[] | undefined = []
    let hasOutput: Admitted['hasOutput'] = () => undefined
    try {
      if (isJob(contract)) {
        const ids = envelopes.map(({ lease }) => lease.id)
        const generations = new Map(envelopes.map(({ lease }) => [lease.id, lease.generation]))
        const leased = await readLeased(ids)
        if (!ids.every((id) => leased.has(id)) || !context.begin())
          return { kind: 'unavailable', delayMs: 0, isPostponed: true }
        // If the run has adopted a newer lease since the read, another process may have written in between.
        hasOutput =
          ({ lease }) =>
          () =>
            leased.get(lease.id)?.hasOutput === true || generations.get(lease.id) !== lease.generation
      }
      if (timerIds.length > 0) {
        cancelled = await startTimers(timerIds)
        if (cancelled === undefined || !context.begin()) return { kind: 'unavailable', delayMs: 250 }
      }
    } catch (error) {
      onError(envelopes[0].lease, error)
      return { kind: 'unavailable', delayMs: 1000 }
    }
    return run({ isCancelled: ({ message }) => cancelled.includes(message.timerId), hasOutput })
  }
}
