import type { Axis, LeaseRequest } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import type { Names } from '../sql/names.ts'
import { storedGroup } from '../sql/stored-message.ts'

/**
 * How long a request for notifications lasts unless it is renewed. It has to expire, or a process that died
 * while idle would make every later commit send a notification.
 */
const sleepMs = 30_000

interface SleeperParts {
  readonly database: Database
  readonly names: Names
  readonly axis: Axis
  /** Identifies this process among those that ask for notifications. */
  readonly id: string
  readonly group: string
  readonly monotonic: () => number
}

/**
 * Manages the row in the table `sleeper` with which an idle process asks senders to notify it of new messages
 * for one group. To sleep is to subscribe in this way, and to wake is to unsubscribe.
 */
export class Sleeper {
  readonly #parts: SleeperParts
  /**
   * The contracts and tenants whose messages this process leases for the group, combined over all its processors. A
   * set that contains null stands for all contracts, or all tenants.
   */
  readonly #contracts = new Set<string | null>()
  readonly #tenants = new Set<string | null>()
  #asleepUntilMs = -Infinity
  #lastWrite: Promise<unknown> | undefined

  /** Writes nothing before {@link Sleeper.sleep}. */
  constructor(parts: SleeperParts) {
    this.#parts = parts
  }

  /** Whether notifications are requested. */
  get isAsleep(): boolean {
    return this.#parts.monotonic() < this.#asleepUntilMs
  }

  /**
   * Asks senders for notifications, or renews that request if half of its time has passed. Resolves with true
   * if no request was in effect before.
   */
  async sleep(): Promise<boolean> {
    const nowMs = this.#parts.monotonic()
    const leftMs = this.#asleepUntilMs - nowMs
    if (leftMs > sleepMs / 2) return false
    this.#asleepUntilMs = nowMs + sleepMs
    await this.#write(sleepMs)
    return leftMs <= 0 && this.isAsleep
  }

  /**
   * Extends this process's request for notifications with the contracts and tenants of one processor. Senders notify
   * only for messages that match the request.
   */
  addFilter({ contracts, handles, tenants }: Pick<LeaseRequest, 'contracts' | 'handles' | 'tenants'>): void {
    const before = this.#contracts.size + this.#tenants.size
    addAll(this.#contracts, contracts ?? handles?.map(({ name }) => name))
    addAll(this.#tenants, tenants)
    if (this.#contracts.size + this.#tenants.size > before) this.#asleepUntilMs = -Infinity
  }

  /**
   * Withdraws the request for notifications. The row is updated and not deleted, so that frequent changes do
   * not bloat the table.
   */
  wake(): void {
    if (this.#asleepUntilMs === -Infinity) return
    this.#asleepUntilMs = -Infinity
    void this.#write(0)
  }

  /** Removes the row, if there is one. */
  async close(): Promise<void> {
    if (this.#lastWrite !== undefined) await this.#write(null)
  }

  /**
   * Writes the row, after all earlier writes. If the write fails, the next call of `sleep` requests
   * notifications again.
   */
  #write(ms: number | null): Promise<unknown> {
    const { database, names, axis, id, monotonic } = this.#parts
    const group = storedGroup(this.#parts.group)
    const text = `select ${names[axis].fn('sleep')}($1, $2, $3, $4, $5)`
    const filter = [this.#contracts, this.#tenants].map((set) =>
      set.has(null) || set.size === 0 ? null : [...set],
    )
    return (this.#lastWrite = Promise.resolve(this.#lastWrite).then(() =>
      database
        .run('ask for notifications', text, [`${axis}:${id}${group}`, ms, ...filter, group])
        .catch(() => {
          this.#asleepUntilMs = Math.min(this.#asleepUntilMs, monotonic())
        }),
    ))
  }
}

function addAll(union: Set<string | null>, values: readonly string[] | undefined): void {
  if (!union.has(null)) for (const value of values ?? [null]) union.add(value)
}
