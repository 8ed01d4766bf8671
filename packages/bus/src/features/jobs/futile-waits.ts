/* Notices waits for a job that cannot run: it is not committed yet, or it needs the slot of the waiting handler. */
import type { Clock, SendReceipt } from '@litebus/core'
import { createLogThrottle } from '@litebus/core/adapter'
import { isolateLogger, callingGroup, isJob } from '@litebus/core/internal'
import type { BusPlan } from '../../plan/plan.ts'
import { joinBatchKey, type Outgoing } from '../../send/outgoing.ts'

const maxSends = 10_000
const maxAgeMs = 60_000

/** The jobs that were just sent in transactions of the application, whose end the bus cannot observe. */
export interface ForeignSends<TTransaction> {
  readonly record: (outgoing: Outgoing<TTransaction>, sending: Promise<SendReceipt>) => Promise<SendReceipt>
  has(id: string): boolean
}

/** `current` returns the surrounding transaction of the bus. */
export function createForeignSends<TTransaction>(
  clock: Clock,
  current: () => TTransaction | undefined,
): ForeignSends<TTransaction> {
  const sentAt = new Map<string, number>()
  const has = (id: string): boolean => clock.monotonic() - (sentAt.get(id) ?? -Infinity) < maxAgeMs
  return {
    has,
    record(outgoing, sending) {
      const { transaction } = outgoing.options
      if (
        transaction === undefined ||
        transaction === current() ||
        !isJob(Object(outgoing.contract) as object)
      )
        return sending
      return sending.then((receipt) => {
        for (const { id } of outgoing[joinBatchKey]?.receipts ?? [receipt]) sentAt.set(id, clock.monotonic())
        for (const id of sentAt.keys()) {
          if (sentAt.size <= maxSends && has(id)) break
          sentAt.delete(id)
        }
        return receipt
      })
    },
  }
}

/** Warns of a handler that waits for a job which needs a slot of the same group. */
export function createOwnGroupWarning<TTransaction>({
  groups,
  options,
  transactions: bus,
}: BusPlan<TTransaction>): (contractName: string) => void {
  const once = createLogThrottle(options.clock, Number.POSITIVE_INFINITY)
  return (contractName) => {
    const caller = callingGroup.getStore()
    if (caller?.bus !== bus) return
    const handlers = groups.find(({ name }) => name === caller.group)?.handlers ?? []
    if (handlers.some(({ contract }) => contract.name === contractName) && once(contractName) > 0)
      isolateLogger(options.logger).warn(
        'a handler waits for a job of its own group, which stalls once such handlers fill its slots: use context.run of defineWorkflow, or give the job another group',
        { contractName, group: caller.group },
      )
  }
}
