import { hash } from 'node:crypto'
import type { Clock } from '@litebus/core'
import type { Lease, LeaseBatch, LeasedEnvelope, LeaseRequest, Timer } from '@litebus/core/adapter'
import { hasGroupLimit, pollingClock } from '@litebus/core/internal'
import { filterArguments } from '../lease/lease-context.ts'
import type { Listener } from './listener.ts'
import type { NotificationBudget } from './notification-budget.ts'
import type { Sleeper } from './sleepers.ts'
import { initialState, leadMs, longestWaitMs, transition } from './wake-state.ts'
import type { Announcement, WakeAction, WakeEvent, WakeState } from './wake-state.ts'

/** Dependencies of a {@link GroupSignal}. */
interface GroupSignalParts {
  /** Tells processes apart. */
  readonly id: string
  /** Times the waits of processors. */
  readonly clock: Clock
  /** Times the state machine, whose deadlines concern other processes. */
  readonly realClock: Clock
  readonly listener: Pick<Listener, 'start' | 'isListening'> | undefined
  readonly sleeper: Pick<Sleeper, keyof Sleeper>
  readonly budget: NotificationBudget
  /** Sends fields to {@link GroupSignal.announced} in all processes, including this one. */
  readonly broadcast: (fields: readonly string[]) => Promise<unknown>
  /** Starts the claim of the row that a notification names, or returns false. */
  readonly claim: (sequence: string) => boolean
}

/** How long after a change of owner the group is taken to have several processors in this process. */
const sharedMs = 60_000
/** The longest time for which successes are collected. A crash of the process repeats their messages. */
const settleWindowMs = 100

/** Connects the state machine of one group to its processors, timers and the database. */
export class GroupSignal {
  readonly #parts: GroupSignalParts
  readonly #waiters = new Set<() => void>()
  readonly #leaseEpochs = new WeakMap<Lease, number>()
  #state: WakeState
  /** The digest of the rows that this process leases. Set only while it listens and has one processor for the group. */
  #filter: string | undefined
  #owner: string | undefined
  #sharedUntil = -Infinity
  #leaderTimer: Timer | undefined
  #settleWindow: { readonly end: AbortController; readonly timer: Timer } | undefined
  #announcing: Promise<unknown> = Promise.resolve()

  /** Does nothing before the first poll. */
  constructor(parts: GroupSignalParts) {
    this.#parts = parts
    this.#state = initialState(parts.listener !== undefined)
  }

  /** The current state. */
  get state(): WakeState {
    return this.#state
  }

  /** Whether the last poll has emptied the line, and this process or its leader learns of every new row. */
  isWatched(): boolean {
    const { listener, sleeper } = this.#parts
    const { isCaughtUp, leader } = this.#state
    return isCaughtUp && listener?.isListening === true && (sleeper.isAsleep || leader !== undefined)
  }

  /** Applies an event, and performs its actions. */
  dispatch(event: WakeEvent): void {
    const [next, ...actions] = transition(this.#state, event, this.#parts.realClock.monotonic())
    if (next.epoch !== this.#state.epoch) this.#endSettleWindow()
    this.#state = next
    for (const action of actions) this.#perform(action)
  }

  /** Reports new messages, which a leading process finds too. */
  notified(sequence?: string): void {
    if (this.#parts.budget.isSpent) this.dispatch({ type: 'overBudget' })
    this.dispatch({ type: 'notified', sequence })
  }

  /** Reports a broadcast. If it is this process's own lead, that supersedes an earlier one of a peer. */
  announced([announcement, peer = '', filter = '']: readonly string[]): void {
    if (filter !== this.#filter) return
    if (peer !== this.#parts.id)
      this.dispatch({ type: 'peerAnnounced', peer, announcement: announcement as Announcement })
    else if (announcement !== 'left') this.dispatch({ type: 'standbyEnded' })
  }

  /** Call it before a poll or claim, and its result with the rows. Their success needs no poll unless a row arrives meanwhile. */
  trackLeases(): (envelopes: readonly LeasedEnvelope[]) => void {
    const { epoch } = this.#state
    return (envelopes) => {
      if (envelopes.length === 0 || !this.isWatched()) return
      for (const { lease } of envelopes) this.#leaseEpochs.set(lease, epoch)
      // Claims do not end the wait, whose start would renew the subscription.
      if (this.#state.leader === undefined) void this.#parts.sleeper.sleep()
    }
  }

  /** See `LeaseBatch.settleBy`. Call it before a claim: it also aborts at each sign of a row that this process has not leased. */
  settleBy(): AbortSignal {
    this.#settleWindow ??= {
      end: new AbortController(),
      timer: this.#parts.realClock.schedule(settleWindowMs, () => {
        this.#endSettleWindow()
      }),
    }
    return this.#settleWindow.end.signal
  }

  /** Reports successes for which other rows may have waited. */
  succeeded(leases: readonly Lease[]): void {
    const oldest = leases.reduce((min, lease) => Math.min(min, this.#leaseEpochs.get(lease) ?? -1), Infinity)
    this.dispatch({ type: 'succeeded', leasedInEpoch: this.isWatched() ? oldest : -1 })
  }

  /** Reports the start of a poll. */
  beforePoll(request: LeaseRequest): void {
    const { realClock, listener, sleeper } = this.#parts
    const now = realClock.monotonic()
    if (request.owner !== (this.#owner ?? request.owner)) this.#sharedUntil = now + sharedMs
    this.#owner = request.owner
    const isAlone = now >= this.#sharedUntil && listener?.isListening === true
    this.dispatch({ type: 'pollStarted', isAlone })
    // The pass over unhandled rows is periodic.
    if (request.except !== undefined) return
    sleeper.addFilter(request)
    const mayLead = isAlone && request.freeSlots !== undefined
    this.#setFilter(
      mayLead ? hash('sha256', JSON.stringify(filterArguments(request)), 'base64url') : undefined,
    )
  }

  /** Reports the result of a poll. */
  afterPoll(request: LeaseRequest, batch: LeaseBatch, hasWaitingRows: boolean): void {
    const { listener, sleeper } = this.#parts
    const { envelopes, more, withheld = false, limitedBy } = batch
    const hasRows = envelopes.length > 0
    // The listener's connection also shows other processes that this one is alive.
    if (hasRows) listener?.start()
    if (request.except !== undefined) return
    const keepsUp =
      envelopes.length < (request.freeSlots ?? 0) && !more && !withheld && limitedBy === undefined
    const isLimited = hasGroupLimit(request) || request.tenantLimits !== undefined
    const isCaughtUp = keepsUp && this.#filter !== undefined && !isLimited && !hasWaitingRows
    this.dispatch({ type: 'polled', hasRows, keepsUp, isCaughtUp, isNotified: sleeper.isAsleep })
  }

  /** See `WorkSignal.waitForWork`. */
  async wait(signal: AbortSignal, maxWaitMs: number): Promise<void> {
    const { clock, listener, sleeper } = this.#parts
    listener?.start()
    const { mode, leader } = this.#state
    const subscribes = mode === 'listening' && leader === undefined && listener?.isListening === true
    if (subscribes && (await sleeper.sleep())) this.dispatch({ type: 'subscribed' })
    if (signal.aborted || this.#state.activity === 'signalled') return
    const waitMs = Math.min(maxWaitMs, longestWaitMs(this.#state))
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        this.#waiters.delete(wake)
        timer.cancel()
        signal.removeEventListener('abort', wake)
        resolve()
      }
      const timer = (waitMs === maxWaitMs ? pollingClock(clock) : clock).schedule(waitMs, () => {
        this.dispatch({ type: 'timedOut', waitedMs: waitMs, isAlone: this.#filter !== undefined })
        wake()
      })
      this.#waiters.add(wake)
      signal.addEventListener('abort', wake, { once: true })
    })
  }

  /** Gives up the lead and the subscription. */
  async close(): Promise<void> {
    this.#setFilter(undefined)
    this.#leaderTimer?.cancel()
    this.#endSettleWindow()
    await this.#announcing
    await this.#parts.sleeper.close()
  }

  #endSettleWindow(): void {
    const window = this.#settleWindow
    this.#settleWindow = undefined
    window?.timer.cancel()
    // A reason spares the stack trace of the default one.
    window?.end.abort('ended')
  }

  #setFilter(filter: string | undefined): void {
    if (filter !== this.#filter) this.dispatch({ type: 'filterChanged' })
    this.#filter = filter
  }

  #perform(action: WakeAction): void {
    const { id, realClock, sleeper, broadcast, claim } = this.#parts
    switch (action.type) {
      case 'poll':
        for (const wake of this.#waiters) wake()
        return
      case 'claim':
        if (!claim(action.sequence)) this.dispatch({ type: 'localWork' })
        return
      case 'unsubscribe':
        sleeper.wake()
        return
      case 'restartLeaderTimer':
        this.#leaderTimer?.cancel()
        this.#leaderTimer = realClock.schedule(leadMs, () => {
          this.dispatch({ type: 'standbyEnded' })
        })
        return
      case 'announce': {
        if (this.#filter === undefined) return
        const fields = [action.announcement, id, this.#filter]
        // They keep their order. If one is lost, the last one expires.
        this.#announcing = this.#announcing.then(() => broadcast(fields)).catch(() => undefined)
      }
    }
  }
}
