import type { Clock, SendReceipt } from '@litebus/core'
import { isJob } from '@litebus/core/internal'
import type { Outgoing } from '../../send/outgoing.ts'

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
        sentAt.set(receipt.id, clock.monotonic())
        for (const id of sentAt.keys()) {
          if (sentAt.size <= maxSends && has(id)) break
          sentAt.delete(id)
        }
        return receipt
      })
    },
  }
}
