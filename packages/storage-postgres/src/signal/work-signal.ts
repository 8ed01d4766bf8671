import { hash } from 'node:crypto'
import type { LeaseBatch, LeaseRequest } from '@litebus/core/adapter'
import { hasGroupLimit } from '@litebus/core/internal'
import { filterArguments } from '../lease/lease-context.ts'
import type { KeyUse } from '../lease/lease.ts'
import { IdlePlan } from './idle-plan.ts'
import type { Listener } from './listener.ts'
import type { NotificationBudget } from './notification-budget.ts'
import type { Sleeper } from './sleepers.ts'
import { Standby, type StandbyParts } from './standby.ts'
import type { Wakers } from './wakers.ts'

/** Dependencies of a {@link GroupSignal}. */
export interface GroupSignalParts extends StandbyParts {
  readonly wakers: Wakers
  /** Without one, processors wake only on signals from this process and by polling. */
  readonly listener: Pick<Listener, 'start' | 'isListening' | 'isDegraded'> | undefined
  readonly sleeper: Pick<Sleeper, keyof Sleeper>
  readonly budget: NotificationBudget
}

/** How long after a change of owner the group is taken to have several processors in this process. */
const sharedMs = 60_000
/** Notifications after which a process leads without having found work, as when they are all for other handlers. */
const notificationsToLead = 3

/** The work signal of one group: decides when its processors poll. docs/contributing/leasing.md has the rules. */
export class GroupSignal {
  readonly #parts: GroupSignalParts
  readonly #plan = new IdlePlan()
  readonly #standby: Standby
  #hasAsked = false
  #isQuiet = false
  #isWatched = false
  #owner: string | undefined
  #sharedUntil = -Infinity
  #notifications = 0

  /** Does nothing before the first poll. */
  constructor(parts: GroupSignalParts) {
    this.#parts = parts
    this.#standby = new Standby(parts, () => {
      if (!parts.sleeper.isAsleep) this.#plan.reset()
      this.raise()
    })
  }

  /** Whether the last wait ended without any sign of work, so that the next poll will probably find none. */
  isQuiet(): boolean {
    return this.#isQuiet
  }

  /** `LeaseBatch.isWatched` of the last ordinary poll. */
  isWatched(): boolean {
    return this.#isWatched && this.#parts.listener?.isListening === true
  }

  /** Whether another process leads. */
  standsBy(): boolean {
    return this.#standby.isActive
  }

  /** True while the configured listener does not work. */
  isDegraded(): boolean {
    return this.#parts.listener?.isDegraded ?? false
  }

  /** Signals work that only this process may know of. */
  raise(): void {
    this.#isQuiet = false
    this.#parts.wakers.raise()
  }

  /** Signals new messages, which a leading process finds too. */
  appended(): void {
    if (this.#standby.isActive) return
    const { budget, sleeper } = this.#parts
    if (sleeper.isAsleep && budget.isSpent) {
      sleeper.wake()
      this.#plan.rest()
    }
    this.#notifications += 1
    this.raise()
  }

  /** Follows the announcement of a process. */
  hear(fields: readonly string[]): void {
    if (!this.#standby.hear(fields)) return
    this.#notifications = 0
    if (fields[0] === 'polls') this.#parts.sleeper.wake()
  }

  /** A message has failed or was released. The cause may lie in this process, so it must not attract all work. */
  gaveBack(): void {
    this.#standby.fallsBehind()
  }

  /** A processor is polling now. */
  looking(request: LeaseRequest): void {
    const { clock, listener, sleeper, wakers } = this.#parts
    if (request.owner !== (this.#owner ?? request.owner)) this.#sharedUntil = clock.monotonic() + sharedMs
    this.#owner = request.owner
    const isAlone =
      request.freeSlots !== undefined &&
      listener?.isListening === true &&
      clock.monotonic() >= this.#sharedUntil
    wakers.seen(isAlone)
    // The pass over unhandled rows is periodic.
    if (request.except !== undefined) return
    sleeper.seeks(request)
    this.#standby.seeks(
      isAlone ? hash('sha256', JSON.stringify(filterArguments(request)), 'base64url') : undefined,
    )
  }

  /** Records the result of a poll, and returns `LeaseBatch.isWatched`. */
  looked(request: LeaseRequest, batch: LeaseBatch, tookMs: number, keys: KeyUse): boolean {
    const { listener, sleeper, budget } = this.#parts
    const found = batch.envelopes.length
    const keepsUp =
      found < (request.freeSlots ?? 0) &&
      !batch.more &&
      batch.withheld !== true &&
      batch.limitedBy === undefined
    if (found > 0) {
      // The listener's connection also shows other processes that this one is alive.
      listener?.start()
      this.#isQuiet = false
      budget.leased(tookMs)
      if (!keepsUp) sleeper.wake()
      if (!sleeper.isAsleep) this.#plan.reset()
    }
    if (request.except !== undefined || listener?.isListening !== true) return false
    if (!keepsUp) this.#standby.fallsBehind()
    else if (found > 0 || this.#notifications >= notificationsToLead) {
      this.#notifications = 0
      this.#standby.keepsUp(sleeper.isAsleep ? 'notified' : 'polls')
    }
    const isLimited = hasGroupLimit(request) || request.tenantLimits !== undefined
    // A process that stands by does not see the rows that arrive behind those that it holds.
    const isCovered = this.#standby.isActive ? keys === 'none' : sleeper.isAsleep && keys !== 'waiting'
    this.#isWatched = keepsUp && !isLimited && isCovered
    return this.#isWatched
  }

  /** See `WorkSignal.waitForWork`. */
  async wait(signal: AbortSignal, maxWaitMs: number): Promise<void> {
    const { listener, sleeper, wakers } = this.#parts
    listener?.start()
    if (listener === undefined || this.#standby.isActive) {
      this.#isQuiet = await wakers.wait(signal, maxWaitMs)
      return
    }
    const { waitMs, asksBefore } = this.#plan.current(maxWaitMs)
    if (asksBefore && listener.isListening) {
      this.#hasAsked = true
      await sleeper.sleep()
    }
    this.#isQuiet = await wakers.wait(signal, waitMs, maxWaitMs)
    if (this.#isQuiet) this.#plan.advance()
  }

  /** Gives up the lead, and withdraws the request for notifications. */
  async close(): Promise<void> {
    await this.#standby.close()
    if (this.#hasAsked) await this.#parts.sleeper.close()
  }
}
