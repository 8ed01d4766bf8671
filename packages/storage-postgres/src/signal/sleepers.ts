import type { Axis, LeaseRequest } from '@litebus/core/adapter'
import type { Database } from '../database/database.ts'
import { storedGroup } from '../database/group-name.ts'
import type { Names } from '../schema/names.ts'
import { Interest } from './interest.ts'

/**
 * A row that is not renewed expires after this time, so that a process that died while idle does not slow every commit.
 */
const sleepMs = 30_000

/** The row that asks writers of one group for notifications. */
export class Sleeper {
  readonly #database: Database
  readonly #names: Names
  readonly #axis: Axis
  readonly #id: string
  readonly #group: string
  readonly #monotonic: () => number
  readonly #interest = new Interest()
  #asleepUntilMs = Number.NEGATIVE_INFINITY
  #last: Promise<unknown> = Promise.resolve()

  /** `id` tells processes apart. */
  constructor(parts: {
    readonly database: Database
    readonly names: Names
    readonly axis: Axis
    readonly id: string
    readonly group?: string
    readonly monotonic: () => number
  }) {
    this.#database = parts.database
    this.#names = parts.names
    this.#axis = parts.axis
    this.#group = storedGroup(parts.group)
    this.#id = `${parts.axis}:${parts.id}${this.#group}`
    this.#monotonic = parts.monotonic
  }

  /** Whether notifications are requested. */
  get isAsleep(): boolean {
    return this.#monotonic() < this.#asleepUntilMs
  }

  /** Requests notifications, or renews the request. */
  async sleep(): Promise<void> {
    const nowMs = this.#monotonic()
    if (nowMs < this.#asleepUntilMs - sleepMs / 2) return
    this.#asleepUntilMs = nowMs + sleepMs
    await this.#enqueue(sleepMs)
  }

  /**
   * Adds a processor's filter to the combined interest of this process. Only messages within it trigger a notification.
   */
  addFilter(filter: Pick<LeaseRequest, 'contracts' | 'handles' | 'tenants'>): void {
    if (this.#interest.add(filter)) this.#asleepUntilMs = Number.NEGATIVE_INFINITY
  }

  /** Withdraws the request; the row stays, so that the table does not grow. */
  wake(): void {
    if (this.#asleepUntilMs === Number.NEGATIVE_INFINITY) return
    this.#asleepUntilMs = Number.NEGATIVE_INFINITY
    void this.#enqueue(0)
  }

  /** Removes the row. */
  async close(): Promise<void> {
    await this.#enqueue(null)
  }

  /** Serializes the writes. After a failure, the next wait asks again. */
  #enqueue(ms: number | null): Promise<unknown> {
    const { contracts, tenants } = this.#interest
    const text = `select ${this.#names[this.#axis].fn('sleep')}($1, $2, $3, $4, $5)`
    const values = [this.#id, ms, contracts, tenants, this.#group]
    this.#last = this.#last.then(() =>
      this.#database.run('ask for notifications', text, values).catch(() => {
        this.#asleepUntilMs = Math.min(this.#asleepUntilMs, this.#monotonic())
      }),
    )
    return this.#last
  }
}
