import type { Lease, LeaseGuard, Timer } from '@litebus/core/adapter'
import type { Connection } from './connection.ts'

/** A leased row that is not settled. It has no body, since a redrive holds many. */
export interface HeldRow {
  readonly lease: Lease
  /** Its ordering key in the store. */
  readonly key: string | undefined
  readonly guard: LeaseGuard | undefined
  /** The monotonic time until which the lease is certain to last. */
  deadline: number
  /** Whether it has gone back to the queue, where any reader can get it. */
  isWithdrawn: boolean
}

/** Renewals per lease duration. */
const beats = 4

/** The rows of one subscription, in the order of their delivery. It renews their leases. */
export class HeldRows {
  readonly #connection: Connection
  readonly #onLost: () => void
  readonly #rows = new Set<HeldRow>()
  readonly #runs = new Map<string | undefined, Set<HeldRow>>()
  #guard: LeaseGuard | undefined
  #timer: Timer | undefined
  #isRenewing = false

  /** `onLost` is called when a row may go to another reader. */
  constructor(connection: Connection, onLost: () => void) {
    this.#connection = connection
    this.#onLost = onLost
  }

  /** The number of rows. */
  get size(): number {
    return this.#rows.size
  }

  /** All rows. */
  all(): HeldRow[] {
    return [...this.#rows]
  }

  /** The later rows of a row's key. */
  behind(row: HeldRow): HeldRow[] {
    const run = [...(this.#runs.get(row.key) ?? [])]
    return run.slice(run.indexOf(row) + 1)
  }

  /** Starts to renew a row. */
  add(row: HeldRow): void {
    this.#rows.add(row)
    if (row.key !== undefined) this.#runs.set(row.key, (this.#runs.get(row.key) ?? new Set()).add(row))
    if (row.guard !== this.#guard) this.#watch(row.guard)
    this.#schedule()
  }

  /** Stops renewing a row. False if it is not held. */
  delete(row: HeldRow): boolean {
    const run = this.#runs.get(row.key)
    run?.delete(row)
    if (run?.size === 0) this.#runs.delete(row.key)
    return this.#rows.delete(row)
  }

  /** Whether a row is held, but the store may have ended its lease. */
  isInDoubt(row: HeldRow): boolean {
    const isOver = this.#connection.options.clock.monotonic() >= row.deadline
    return this.#rows.has(row) && (isOver || row.guard?.isValid() === false)
  }

  /** Stops the renewals. */
  close(): void {
    this.#timer?.cancel()
    this.#watch(undefined)
  }

  #watch(guard: LeaseGuard | undefined): void {
    this.#guard?.revoked.removeEventListener('abort', this.#onLost)
    guard?.revoked.addEventListener('abort', this.#onLost)
    this.#guard = guard
  }

  #schedule(): void {
    const { clock, leaseMs } = this.#connection.options
    this.#timer ??= clock.schedule(leaseMs / beats, () => {
      this.#timer = undefined
      // The next beat would come too late for such a row.
      const soon = clock.monotonic() + leaseMs / beats
      if (this.all().some(({ deadline }) => deadline <= soon)) this.#onLost()
      if (this.size === 0) return
      this.#schedule()
      if (!this.#isRenewing) void this.#renew()
    })
  }

  async #renew(): Promise<void> {
    const { store, options } = this.#connection
    const rows = this.all()
    const deadline = options.clock.monotonic() + options.leaseMs
    this.#isRenewing = true
    // After a failure, the rows keep their deadlines.
    const results = await store
      .renew(
        rows.map(({ lease }) => lease),
        options.leaseMs,
      )
      .catch(() => [])
    this.#isRenewing = false
    for (const [index, row] of rows.entries()) if (results[index] === 'renewed') row.deadline = deadline
    if (rows.some((row, index) => results[index] === 'lost' && this.#rows.has(row))) this.#onLost()
  }
}
