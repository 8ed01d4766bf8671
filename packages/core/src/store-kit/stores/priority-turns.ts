import { priorities, type Priority } from '../../api/messages/priority.ts'
import type { LeaseBatch, LeaseRequest } from '../../ports/queue/lease.ts'
import { claimantOf } from './lease-request.ts'

/** Its multiples spread evenly without a period. A fixed cycle could fall in step with a tenant's limit, and always miss it. */
const goldenRatio = (Math.sqrt(5) - 1) / 2

/** Limit on tracked processors, since one that stops during a backlog is not removed. */
const maxClaimants = 1000

/** The order of the priorities after so many batches of a backlog. `normal` goes first in a fifth of them, and `low` in a tenth. */
export function priorityOrder(batches: number): readonly Priority[] {
  const point = (batches * goldenRatio) % 1
  if (point < 0.7) return priorities
  return point < 0.9 ? ['normal', 'high', 'low'] : ['low', 'high', 'normal']
}

/** Orders the priorities for each lease. */
export class PriorityTurns {
  /** The batches of each processor since it last caught up. */
  readonly #batches = new Map<string, number>()

  /** The order in which the priorities fill the next batch. */
  order(request: LeaseRequest): readonly Priority[] {
    return priorityOrder(this.#batches.get(claimantOf('', request)) ?? 0)
  }

  /** Records the result of a lease. */
  record(request: LeaseRequest, { envelopes, more, hasLimitedTenants = false }: LeaseBatch): void {
    const claimant = claimantOf('', request)
    if (this.#batches.size >= maxClaimants) this.#batches.clear()
    if (!more && !hasLimitedTenants) this.#batches.delete(claimant)
    else if (envelopes.length > 0) this.#batches.set(claimant, (this.#batches.get(claimant) ?? 0) + 1)
  }
}
