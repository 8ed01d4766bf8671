import type { LeaseBatch } from '@litebus/core/adapter'
import type { DecodedLease, TenantVisit } from './decode-leased.ts'

/** A tenant that has due rows, as of its last visit. */
export interface Turn {
  readonly tenant: string
  /** None of its known rows has an earlier place. */
  readonly start: number
  readonly state: TenantVisit[2]
  /** When it gets its next token, if it lacks one. */
  readonly tokenAtMs?: number | undefined
}

/** Tenants that a lease tries after one that found nothing. */
const searchBreadth = 250

/** A visit costs more than a row, so a large batch takes up to this many rows from each of fewer tenants. */
const longestTurn = 5
const leastBreadth = 16

/** Tenants without a token that each lease visits all the same, to notice that their rows are gone. */
const sampled = 4

/**
 * The tenants of one line in the order of their turns. It only chooses whom a lease visits; the database applies the limits.
 * A tenant stays while it has due rows, even leased ones, since these can return to their places.
 */
export class TenantRotation {
  /** The empty tenant stands for the rows without one, and always stays. */
  readonly #turns = new Map<string, Turn>([['', { tenant: '', start: 0, state: 'busy' }]])
  #isSearching = false
  /** Grows while the batches are full. */
  #rowsPerTurn = 1
  /** Whether the last call of `next` stopped before the end. */
  #isPartial = false

  /** Records that a tenant has a row at a place. */
  add(tenant: string, place: number): void {
    const known = this.#turns.get(tenant)
    this.#turns.set(tenant, {
      tenant,
      state: 'ready',
      ...known,
      start: Math.min(place, known?.start ?? place),
    })
  }

  /** Whether a tenant has rows here that wait for a slot, a token or their turn. */
  isWaiting(tenant: string): boolean {
    return tenant !== '' && (this.#turns.get(tenant)?.state ?? 'busy') !== 'busy'
  }

  /** A tenant that waits in a line ahead leaves its next slot or token to that line. */
  *#eligible(ahead: readonly TenantRotation[]): Generator<Turn> {
    for (const turn of this.#turns.values())
      if (!ahead.some((line) => line.isWaiting(turn.tenant))) yield turn
  }

  /** The tenants for the next lease. Those that wait for a lease to end do not count: there are no more of them than leases. */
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

  /** Records a lease for some turns, and returns what is left to do. */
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
      // A concurrent call knows of rows that this one may have missed.
      if (this.#turns.get(tenant) !== turn) continue
      const visit = visits.get(tenant)
      const [, start, state, waitMs] = visit ?? [tenant, turn.start, 'ready', null]
      const keepsTurn = state === 'ready' && header.isFull && !served.has(tenant)
      if (!keepsTurn) this.#turns.delete(tenant)
      if (start === null && tenant !== '') continue
      // If listed rows led to nothing, they are locked or suspects, and polling at once would not help.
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

/** `Infinity` if it waits for a lease to end. */
function waitOf({ state, tokenAtMs = Infinity }: Turn, nowMs: number): number {
  return state === 'ready' ? 0 : tokenAtMs - nowMs
}
