/*
 * With tenant limits, a lease has two statements:
 * 1. `find_tenants` reads the rows that have joined the line since its scan position, and adds their tenants to the
 *    rotation of the process. A tenant stays there, with a position of its own, until it has no due row.
 * 2. `lease` visits the next tenants through the index by tenant. Under a tenant's mutex, it reads the counter in
 *    `…_tenant`, lists no more rows than that allows, and charges those that it has leased.
 *
 * The ordinary position and the sweep cover only rows without a tenant. A visit ends the lost leases of its tenant. The
 * repair pass deletes counters that have no lease and have been full for a minute.
 */
import type { LeaseBatch } from '@litebus/core/adapter'
import { limitKeyOf } from '@litebus/core/internal'
import type { DecodedLease, TenantVisit } from './decode-leased.ts'

/** A tenant in the rotation, with what the last lease call that visited it has found. */
export interface Turn {
  readonly tenant: string
  /**
   * The lower bound of the search, in microseconds: only rows of the tenant that became ready at or after this time
   * are read. Earlier lease calls have left no older row behind.
   */
  readonly start: number
  readonly state: TenantVisit[2]
  /** If the tenant is waiting for a token of its rate limit, the monotonic time at which it gets one. */
  readonly tokenAtMs?: number | undefined
}

/** How many tenants a lease call searches for rows if the previous call found nothing. */
const searchBreadth = 250

/**
 * The upper limit for the number of rows that a lease call expects from each tenant. The call divides its batch size
 * by the expected number to decide how many tenants to search: 100 / 5 gives 20 tenants. The expected number starts at
 * 1, and grows while batches are full, because searching one more tenant costs more than leasing one more row.
 */
const longestTurn = 5
/** Taking several rows per tenant never reduces the number of tenants that a call visits below this. */
const leastBreadth = 16

/**
 * A lease call normally skips tenants that have used up their rate limits, but it visits up to this many of
 * them anyway. The rows of such a tenant may be gone, for example because another process has leased them. Only
 * a visit reveals that, and removes the tenant from the rotation.
 */
const sampled = 4

/**
 * The tenants that have rows in one line (one group and priority), in the order of their turns. A lease call
 * searches the rows of only some tenants, which is called visiting them. The rotation chooses those tenants. It
 * does not enforce their limits; the database does.
 *
 * A tenant stays in the rotation even while all its due rows are leased. If it were removed, releasing one of those
 * rows would not bring it back: a released row returns to its old position, and tenants join only through new rows at
 * the end of the queue.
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

  /** The tenants that the last call of `next` has left out because their limits are being looked up. */
  readonly #pending = new Set<string>()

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
   * Whether a tenant has rows of this priority that wait only for its turn (state `ready`), or for its concurrency
   * limit or rate limit (`limited`). The state `busy` does not count: it means that each due row is already leased,
   * or is behind an earlier row of its ordering key.
   */
  isWaiting(tenant: string): boolean {
    return tenant !== '' && (this.#turns.get(tenant)?.state ?? 'busy') !== 'busy'
  }

  /**
   * Yields the tenants whose rows may be searched at this priority. A batch is filled one priority at a time, and each
   * priority has its own rotation (queue of tenants). `ahead` has the rotations of the earlier priorities. A tenant
   * that still has rows waiting at an earlier priority is skipped, so that those rows get its next free slot or
   * rate-limit token.
   */
  *#eligible(ahead: readonly TenantRotation[]): Generator<Turn> {
    for (const turn of this.#turns.values())
      if (!ahead.some((line) => line.isWaiting(turn.tenant))) yield turn
  }

  /**
   * Chooses the tenants whose rows the next lease call searches. It takes tenants in the order of their turns,
   * until it has enough tenants with ready rows to fill a batch of `limit` rows. Some tenants can continue only when
   * one of their leases ends, for example because of a concurrency limit. They are included too, since a lease may
   * have ended by now, but they do not count towards filling the batch. There are few such tenants: each holds at
   * least one lease, and processors hold only a limited number of leases.
   */
  next(
    limit: number,
    nowMs: number,
    ahead: readonly TenantRotation[] = [],
    isPending: (tenant: string) => boolean = () => false,
  ): readonly Turn[] {
    this.#pending.clear()
    const turns: Turn[] = []
    const breadth = Math.min(limit, Math.max(leastBreadth, Math.ceil(limit / this.#rowsPerTurn)))
    let wanted = this.#isSearching ? Math.max(limit, searchBreadth) : breadth
    let samples = 0
    for (const turn of this.#eligible(ahead)) {
      const waitMs = waitOf(turn, nowMs)
      if (waitMs > 0 && waitMs < Infinity && ++samples > sampled) continue
      if (isPending(turn.tenant)) {
        this.#pending.add(turn.tenant)
        continue
      }
      turns.push(turn)
      if (waitMs <= 0 && --wanted === 0) break
    }
    this.#isPartial = wanted === 0
    return turns
  }

  /**
   * Records the result of a lease call. `turns` has one entry for each tenant that was chosen for the call. Returns
   * whether and when the caller should lease again.
   */
  learn(
    turns: readonly Turn[],
    { header, envelopes }: DecodedLease,
    nowMs: number,
    ahead: readonly TenantRotation[] = [],
    longestRestMs: number = Infinity,
  ): Pick<LeaseBatch, 'more' | 'hasLimitedTenants' | 'nextDueInMs'> {
    const visits = new Map(header.visits?.map((visit) => [visit[0], visit]))
    const served = new Set(envelopes.map(({ message }) => limitKeyOf(message)))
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
      // If the tenant had ready rows, but the call reports no more work, then the tenant's remaining rows are
      // locked or are suspects. The tenant is recorded as `busy` instead of `ready`, so that it does not cause
      // another poll at once, which could not lease those rows either.
      const isStuck = visit?.[2] === 'ready' && !header.more
      const tokenAtMs = waitMs === null ? undefined : nowMs + Math.min(waitMs, longestRestMs)
      this.#turns.set(tenant, { tenant, start: start ?? 0, state: isStuck ? 'busy' : state, tokenAtMs })
    }
    this.#isSearching = envelopes.length === 0
    this.#rowsPerTurn = Math.min(
      longestTurn,
      header.isFull ? 1.1 * this.#rowsPerTurn : Math.max(1, envelopes.length / turns.length),
    )
    if (header.more || this.#isPartial) return { more: true }
    const hasLimitedTenants =
      this.#pending.size > 0 || header.visits?.some(([, , state]) => state === 'limited') === true
    let nextDueInMs = Infinity
    for (const turn of this.#eligible(ahead))
      if (!this.#pending.has(turn.tenant)) nextDueInMs = Math.min(nextDueInMs, waitOf(turn, nowMs))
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
