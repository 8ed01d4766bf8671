import { hash } from 'node:crypto'
import type { Lease, LeaseBatch, LeasedEnvelope, LeaseRequest } from '@litebus/core/adapter'
import { hasGroupLimit } from '@litebus/core/internal'
import { filterArguments } from '../lease/lease-context.ts'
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
  /** Sends the notification of a sender. */
  readonly notifyGroup: () => Promise<unknown>
}

/** How long after a change of owner the group is taken to have several processors in this process. */
const sharedMs = 60_000
/** Notifications after which a process leads without having found work, as when they are all for other handlers. */
const notificationsToLead = 3

/** The work signal of one group: decides when its processors poll. docs/contributing/leasing.md has the rules. */
export class GroupSignal {
  /** Claims the row that a notification names. Returns false if it needs a poll. */
  claimNamed: ((sequence: string) => boolean) | undefined
  /** Increases with each sign of a row that this process has not leased, and that may wait for the end of one of its runs. */
  epoch = 0
  /** The epoch in which nothing waited behind a lease. */
  readonly #epochs = new WeakMap<Lease, number>()
  #notifying: 'no' | 'once' | 'again' = 'no'
  readonly #parts: GroupSignalParts
  readonly #plan = new IdlePlan()
  readonly #standby: Standby
  #hasAsked = false
  #isQuiet = false
  #isCaughtUp = false
  #isAlone = false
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

  /** Whether the last poll has emptied the line, and this process or its leader learns of every new row. */
  isWatched(): boolean {
    const { listener, sleeper } = this.#parts
    return this.#isCaughtUp && listener?.isListening === true && (sleeper.isAsleep || this.#standby.isActive)
  }

  /** Records the rows of a call that began in `epoch`. */
  watch(envelopes: readonly LeasedEnvelope[], epoch: number): void {
    if (!this.isWatched()) return
    for (const { lease } of envelopes) this.#epochs.set(lease, epoch)
    // Claims do not end the wait, whose start would renew the request for notifications.
    if (envelopes.length > 0 && !this.#standby.isActive) void this.#parts.sleeper.sleep()
  }

  /** Starts a new {@link GroupSignal.epoch}. */
  doubt(): void {
    this.epoch += 1
  }

  /** Asks for a poll after these successes, unless it is known that nothing has waited for them. */
  succeeded(leases: readonly Lease[]): void {
    if (!this.isWatched() || leases.some((lease) => this.#epochs.get(lease) !== this.epoch)) this.#poll()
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
    this.doubt()
    this.#poll()
  }

  /** Tells all processes of committed rows, with one statement at a time. If that fails, a periodic poll finds them. */
  notifyAll(): void {
    this.appended()
    this.#notifying = this.#notifying === 'no' ? 'once' : 'again'
    if (this.#notifying === 'again') return
    const next = (): void => {
      const isRepeated = this.#notifying === 'again'
      this.#notifying = 'no'
      if (isRepeated) this.notifyAll()
    }
    this.#parts.notifyGroup().then(next, next)
  }

  /** Signals new messages, which a leading process finds too. */
  appended(sequence?: string): void {
    if (this.#standby.isActive) {
      this.doubt()
      return
    }
    const { budget, sleeper } = this.#parts
    if (sleeper.isAsleep && budget.isSpent) {
      sleeper.wake()
      this.#plan.postponeRequest()
    }
    this.#notifications += 1
    if (sequence === undefined || this.claimNamed?.(sequence) !== true) this.raise()
  }

  /** Records a claim that has taken named rows. */
  claimed(tookMs: number): void {
    this.#parts.budget.leased(tookMs)
    this.#lead()
  }

  /** Follows the announcement of a process. */
  hear(fields: readonly string[]): void {
    if (!this.#standby.hear(fields)) return
    this.#notifications = 0
    if (fields[0] === 'polls') this.#parts.sleeper.wake()
  }

  /** A message has failed or was released. The cause may lie in this process, so it must not attract all work. */
  leaveLead(): void {
    this.#standby.fallsBehind()
  }

  /** A processor is polling now. */
  beforePoll(request: LeaseRequest): void {
    const { clock, listener, sleeper, wakers } = this.#parts
    if (request.owner !== (this.#owner ?? request.owner)) this.#sharedUntil = clock.monotonic() + sharedMs
    this.#owner = request.owner
    const isAlone =
      request.freeSlots !== undefined &&
      listener?.isListening === true &&
      clock.monotonic() >= this.#sharedUntil
    this.#isAlone = isAlone
    wakers.seen(isAlone)
    // The pass over unhandled rows is periodic.
    if (request.except !== undefined) return
    sleeper.addFilter(request)
    this.#standby.setFilter(
      isAlone ? hash('sha256', JSON.stringify(filterArguments(request)), 'base64url') : undefined,
    )
  }

  /** Records the result of a poll. */
  afterPoll(request: LeaseRequest, batch: LeaseBatch, tookMs: number, hasWaitingRows: boolean): void {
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
    if (request.except !== undefined) return
    const isLimited = hasGroupLimit(request) || request.tenantLimits !== undefined
    this.#isCaughtUp = keepsUp && this.#isAlone && !isLimited && !hasWaitingRows
    if (!this.#isCaughtUp) this.doubt()
    if (listener?.isListening !== true) return
    if (!keepsUp) this.#standby.fallsBehind()
    else if (found > 0 || this.#notifications >= notificationsToLead) this.#lead()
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

  #poll(): void {
    this.#isQuiet = false
    this.#parts.wakers.raise()
  }

  #lead(): void {
    this.#notifications = 0
    this.#standby.keepsUp(this.#parts.sleeper.isAsleep ? 'notified' : 'polls')
  }
}
