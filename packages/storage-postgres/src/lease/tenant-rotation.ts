import type { LeaseBatch } from '@litebus/core/adapter'
import type { DecodedLease, TenantVisit } from './decode-leased.ts'

/** A tenant in the rotation, with what the last lease call that visited it has found. */
export interface Turn {
  readonly tenant: string
  /**
   * The time, in microseconds, from which the search for the tenant's rows starts. None of its known rows
   * became ready earlier.
   */
  readonly start: number
  readonly state: TenantVisit[2]
  /** If the tenant is waiting for a token of its rate limit, the monotonic time at which it gets one. */
  readonly tokenAtMs?: number | undefined
}

/** How many tenants a lease call visits if the previous call found nothing. */
const searchBreadth = 250

/**
 * Searching the rows of one more tenant costs more than leasing one more row. So a large batch takes up to
 * `longestTurn` rows per tenant, and visits fewer tenants, though no fewer than `leastBreadth`. For example,
 * a batch of 100 rows may visit only 20 tenants.
 */
const longestTurn = 5
const leastBreadth = 16

/**
 * The most tenants that a lease call visits although they have used up their rate limits. The call skips all
 * further such tenants. It visits these few in order to notice tenants whose rows are gone.
 */
const sampled = 4

/**
 * The tenants that have rows in one line (one group and priority), in the order of their turns. The rotation
 * only chooses which tenants a lease call visits, that is, searches for rows; the database applies the
 * limits. A tenant stays in the rotation while it has due rows. Leased rows count too, because a released row
 * returns to its old position in the queue, where the search for newly due rows would not find it.
 */
export class TenantRotation {
  /**
   * The tenants in the order of their turns. The empty name stands for the rows without a tenant, and is
   * never removed.
   */
  readonly #turns = new Map<string, Turn>([['', { tenant: '', start: 0, state: 'busy' }]])
  #isSearching = false
  /**
   * How many rows each visited tenant is expected to contribute. The number grows while the batches are full.
   */
  #rowsPerTurn = 1
  /** Whether the last call of `next` has left out tenants because it already had enough. */
  #isPartial = false

  /** Records that a tenant has a row that became ready at the time `place`, in microseconds. */
  add(tenant: string, place: number): void {
    const known = this.#turns.get(tenant)
    this.#turns.set(tenant, {
      tenant,
      state: 'ready',
      ...known,
      start: Math.min(place, known?.start ?? place),
    })
  }

  /**
   * Whether a tenant has rows of this priority that wait for its concurrency limit, its rate limit or its
   * turn.
   */
  isWaiting(tenant: string): boolean {
    return tenant !== '' && (this.#turns.get(tenant)?.state ?? 'busy') !== 'busy'
  }

  /**
   * The tenants whose rows may be searched. `ahead` has the rotations of the priorities that were read
   * earlier for the same batch. A tenant is left out if it has waiting rows of one of those priorities, so
   * that the waiting rows run first when the tenant's limits allow another lease.
   */
  *#eligible(ahead: readonly TenantRotation[]): Generator<Turn> {
    for (const turn of this.#turns.values())
      if (!ahead.some((line) => line.isWaiting(turn.tenant))) yield turn
  }

  /**
   * Chooses the tenants whose rows the next lease call searches. It takes tenants in the order of their
   * turns, until it has enough tenants with ready rows to fill a batch of `limit` rows. Tenants that wait for
   * one of their leases to end are included too, but do not count towards filling the batch. The list stays
   * short, because each such tenant holds at least one lease.
   */
  next(limit: number, nowMs: number, ahead: readonly TenantRotation[] = []): readonly Turn[] {
    const turns: Turn[] = []
    const breadth = Math.min(limit, Math.max(leastBreadth, Math.ceil(limit / this.#rowsPerTurn)))
    let wanted = this.#isSearching ? Math.max(limit, searchBreadth) : breadth
    let samples = 0
    for (const turn of this.#eligible(ahead)) {
      const waitMs = waitOf(turn, nowMs)
      if (waitMs > 0 && waitMs < Infinity && ++samples > sampled) continue
      turns.push(turn)
      if (waitMs <= 0 && --wanted === 0) break
    }
    this.#isPartial = wanted === 0
    return turns
  }

  /**
   * Records the result of a lease call that has visited `turns`, and returns whether and when the caller
   * should lease again.
   */
  learn(
    turns: readonly Turn[],
    { header, envelopes }: DecodedLease,
    nowMs: number,
    ahead: readonly TenantRotation[] = [],
  ): Pick<LeaseBatch, 'more' | 'hasLimitedTenants' | 'nextDueInMs'> {
    const visits = new Map(header.visits?.map((visit) => [visit[0], visit]))
    const served = new Set(envelopes.map(({ message }) => message.tenantId ?? ''))
    for (const turn of turns) {
      const { tenant } = turn
      // Leaves the tenant unchanged if a concurrent call has updated it, because that call may know of rows
      // that this call has missed.
      if (this.#turns.get(tenant) !== turn) continue
      const visit = visits.get(tenant)
      const [, start, state, waitMs] = visit ?? [tenant, turn.start, 'ready', null]
      const keepsTurn = state === 'ready' && header.isFull && !served.has(tenant)
      if (!keepsTurn) this.#turns.delete(tenant)
      if (start === null && tenant !== '') continue
      // If the call reports no more work although a tenant had ready rows, the remaining rows are locked or
      // are suspects. Polling again at once would not help.
      const isStuck = visit?.[2] === 'ready' && !header.more
      const tokenAtMs = waitMs === null ? undefined : nowMs + waitMs
      this.#turns.set(tenant, { tenant, start: start ?? 0, state: isStuck ? 'busy' : state, tokenAtMs })
    }
    this.#isSearching = envelopes.length === 0
    this.#rowsPerTurn = Math.min(
      longestTurn,
      header.isFull ? 1.1 * this.#rowsPerTurn : Math.max(1, envelopes.length / turns.length),
    )
    if (header.more || this.#isPartial) return { more: true }
    const hasLimitedTenants = header.visits?.some(([, , state]) => state === 'limited') ?? false
    let nextDueInMs = Infinity
    for (const turn of this.#eligible(ahead)) nextDueInMs = Math.min(nextDueInMs, waitOf(turn, nowMs))
    if (nextDueInMs <= 0) return { more: true }
    return hasLimitedTenants
      ? { more: false, hasLimitedTenants, nextDueInMs }
      : { more: nextDueInMs < Infinity }
  }
}

/**
 * Returns how long a tenant has to wait before it can be served: `Infinity` if it waits for one of its leases
 * to end.
 */
function waitOf({ state, tokenAtMs = Infinity }: Turn, nowMs: number): number {
  return state === 'ready' ? 0 : tokenAtMs - nowMs
}
