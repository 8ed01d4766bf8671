/*
 * A limiter admits the steps that use the limits of one group. Each instance has one for the group.
 *
 * Problem. A step must start only when the group's limits allow it, and in its turn. But it may have to wait for hours, and its
 * job must not keep a slot or a process meanwhile. Limits can change during the wait, so no time can be reserved in advance.
 *
 * Terms.
 * - A ticket is the stored place of a step that has to wait. The run of its job then ends, unless a parallel step keeps it alive.
 * - To wake a ticket is to make its job due, and to reserve a slot and tokens for it for a moment. That happens shortly before they
 *   are free (`lead.ts`). The job overtakes the other messages of its group, and stays in its run for the rest of the time.
 * - A pass is one decision of the limiter. It reads some tickets (`key-search.ts`) and the counters, lets `turns.ts` choose, starts the
 *   chosen steps that are asking, and wakes the others.
 * - A step that ends hands its slots over to one that already waits for them in its run, with one call of the store and no pass.
 *
 * Invariant. Only `LimitStore.take` takes slots and tokens, atomically and right before the work of the step. A reservation is only a
 * hint. So woken jobs that arrive together cannot exceed a limit, a job that never arrives wastes nothing, and a step is turned
 * away only because other work has really started. A running step has its slots only while its job is leased, so a crash frees them.
 *
 * Example. A group allows one call a second. At 0 s, the steps of jobs A and B ask. A starts, and B gets a ticket. At 0.7 s, a pass
 * wakes B. Any instance leases B, replays it, and asks its own limiter. B stays until 0.9 s, and then starts ahead of a step that has
 * asked in the meantime.
 */
import type { Clock } from '@litebus/core'
import {
  inFreshContext,
  type LeaseBatch,
  type LimitStore,
  type ProcessorLimits,
  type Ticket,
  type TicketLine,
  type TicketTerms,
  type Timer,
} from '@litebus/core/adapter'
import { burstOf, onNextTurn, priorityOrder } from '@litebus/core/internal'
import type { OperatorControl } from '@litebus/processing/internal'
import { tickMs } from '../../background/tasks.ts'
import { isAdmittedByLease, type Ask, type StepLimiter } from '../step-limiter.ts'
import { KeySearch } from './key-search.ts'
import { Lead, longestStayMs } from './lead.ts'
import type { MessageTurns } from './message-turns.ts'
import { chooseTurns, earlyMs, takeOver, type Start, type Turns } from './turns.ts'
import { idOf, idOfAsk, isWoken, lateness, type Answer, type LocalStep, type Waiter } from './waiters.ts'

/** How often a refused step whose run is alive looks for a slot that another instance has given it. */
const pollMs = 250
/** A slower read says little about the next call of the store. */
const longestLagMs = 50
/** A reservation lasts as long as the bucket needs to fill, so that late jobs are still woken at the group's rate. */
const reservationRangeMs = { min: 250, max: 2000 }

export interface LimiterParts {
  readonly group: string
  readonly store: LimitStore
  readonly clock: Clock
  /** The limits and the pause in effect. */
  readonly control: OperatorControl
  /** The `max` of the rate in the options. */
  readonly configuredMax: number | undefined
  /** Whether the group tells keys apart. */
  readonly hasKeys: boolean
  /** Present if the group has a processor in this bus. */
  readonly messages: MessageTurns | undefined
  /** Lets these jobs of a group overtake its other messages. */
  readonly expectWoken: (group: string, sequences: readonly string[]) => void
  /** True in a test bus, where a limiter has no timers. */
  readonly isManual: boolean
  readonly onError: (error: unknown) => void
}

export class Limiter implements StepLimiter {
  readonly #parts: LimiterParts
  readonly #search: KeySearch
  readonly #lead: Lead
  readonly #locals = new Map<string, LocalStep>()
  readonly #resumed = new WeakSet<Ask>()
  /** The passes that have chosen a step since the line was last empty. */
  #servings = 0
  #isClosed = false
  #timer: Timer | undefined
  #lastPass: Promise<unknown> = Promise.resolve()
  #nextPass: Promise<number> | undefined
  /** When the last pass began. */
  passedAt: number = -Infinity
  /** Whether it has left a step waiting. */
  hasBacklog = false
  /** What kept that step waiting. */
  obstacle: Pick<LeaseBatch, 'limitedBy' | 'hasLimitedTenants'> = {}
  /** The number of tickets that it has woken. */
  wakes = 0

  constructor(parts: LimiterParts) {
    this.#parts = parts
    this.#search = new KeySearch(parts.isManual)
    this.#lead = new Lead(parts.clock)
  }

  keyOf(key: string): string {
    return this.#parts.hasKeys ? key : ''
  }

  async maxCost(): Promise<number> {
    const { control, configuredMax = Infinity } = this.#parts
    if (!control.isKnown) await control.read()
    return Math.max(configuredMax, control.limits.rateLimit?.max ?? Infinity)
  }

  ask(ask: Ask): Promise<Answer> {
    const { loan } = ask
    if (loan?.hasToken === true && isAdmittedByLease(ask) && ask.cost <= 1) {
      loan.hasSlot = loan.hasToken = false
      return Promise.resolve(this.#slotsOf(ask, { isLent: true, isStored: false }))
    }
    const answer = Promise.withResolvers<Answer>()
    this.#locals.set(idOfAsk(ask), { ask, answer, wasResumed: this.#resumed.delete(ask) })
    void this.passQuietly()
    return answer.promise
  }

  watch(ask: Ask, resume: () => boolean): void {
    this.#locals.set(idOfAsk(ask), { ask, resume })
  }

  unwatch(ask: Ask): void {
    const local = this.#locals.get(idOfAsk(ask))
    if (local?.ask === ask && local.resume !== undefined) this.#locals.delete(idOfAsk(ask))
  }

  /**
   * Runs a pass that begins after this call. Resolves with the time until the next one can admit a step, which is 0 if this one
   * has woken a job.
   */
  pass(): Promise<number> {
    this.#nextPass ??= inFreshContext(async () => {
      await this.#lastPass
      // The steps that a workflow starts together share a pass.
      await new Promise<void>(onNextTurn)
      this.#nextPass = undefined
      const pass = this.#pass()
      this.#lastPass = Promise.allSettled([pass])
      return pass
    })
    return this.#nextPass
  }

  passQuietly(): Promise<unknown> {
    return this.pass().catch(this.#parts.onError)
  }

  /** To be called when a key, or without one any key, may be able to go on. A pass that is under way may have missed that. */
  reconsider(key?: string): void {
    void this.#lastPass.then(() => {
      if (!this.hasBacklog) return
      this.#search.reconsider(key)
      void this.passQuietly()
    })
  }

  /** Ends its timers. Resolves when it no longer uses the store. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    // This refuses the steps that wait in their runs.
    await this.#lastPass
    if (this.#locals.size > 0) void this.passQuietly()
    await Promise.allSettled([this.#nextPass, this.#lastPass])
  }

  async #pass(): Promise<number> {
    const { group, store, clock, control, messages } = this.#parts
    await messages?.letLease()
    let locals = [...this.#locals.values()]
    if (this.#isClosed && locals.length === 0) return Infinity
    let asking: readonly LocalStep[] | undefined
    try {
      if (!control.isKnown) await control.read()
      this.passedAt = clock.monotonic()
      const query = this.#search.queryFor(
        locals.map(({ ask }) => ask.key),
        this.passedAt,
      )
      const sequences = [...new Set(locals.map(({ ask }) => ask.lease.sequence))]
      const line = await store.read({ ...query, group, sequences, lapsedMs: lateness.forgottenMs })
      // A step may have taken over a slot during the read.
      locals = locals.filter((one) => this.#isLocal(one))
      asking = this.#withdraw(locals)
      const turns = control.isPaused ? undefined : this.#choose(line, locals, query.after)
      const { starts = [], stays = [], wakes = [] } = turns ?? {}
      for (const { local, lacksSlotOf } of stays) if (local !== undefined) this.#stay(local, lacksSlotOf)
      const answered = asking.filter((one) => !stays.some(({ local }) => local === one))
      const [hasWoken, ...races] = await Promise.all([
        this.#wake(line, wakes, sequences),
        ...Map.groupBy(answered, ({ ask }) => ask.lease.sequence)
          .values()
          .map((ofJob) => this.#answer(ofJob, line.tickets, starts)),
      ])
      const isOutdated = hasWoken === 'outdated' || races.includes('outdated')
      const searchMs = turns === undefined ? Infinity : this.#search.record(query, line, turns, this.passedAt)
      const waitMs = isOutdated ? 0 : Math.min(turns?.waitMs ?? Infinity, searchMs)
      this.#record(turns, isOutdated)
      // The next read needs as long as this one to reach the store, so the wait counts from the start of the pass. Some time has to
      // pass, because the store may have refused a token that is only a rounding error away.
      this.#scheduleNext(Math.max(1, this.passedAt + waitMs - clock.monotonic()))
      return hasWoken === 'woken' ? 0 : waitMs
    } catch (error) {
      const failed = asking ?? locals.filter((one) => this.#isLocal(one))
      this.#withdraw(failed)
      for (const { answer } of failed) answer?.reject(error)
      throw error
    }
  }

  #isLocal(local: LocalStep): boolean {
    return this.#locals.get(idOfAsk(local.ask)) === local
  }

  /** Returns the steps that await an answer, and keeps anybody else from answering them. */
  #withdraw(locals: readonly LocalStep[]): readonly LocalStep[] {
    const asking = locals.filter(({ answer }) => answer !== undefined)
    for (const local of asking) if (this.#isLocal(local)) this.#locals.delete(idOfAsk(local.ask))
    return asking
  }

  #choose(line: TicketLine, locals: readonly LocalStep[], after: Turns['after']): Turns {
    const { group, clock, control, messages, isManual } = this.#parts
    // Waiting messages use what the steps leave, and would get nothing if that were always reserved.
    const leadMs = isManual || messages?.areWaiting === true ? 0 : this.#lead.ms
    return chooseTurns(line, locals, {
      ...{ group, after, leadMs, limits: control.limits, order: priorityOrder(this.#servings) },
      earlyMs: isManual || messages?.goesFirst === true ? 0 : earlyMs,
      lagMs: Math.min(longestLagMs, clock.monotonic() - this.passedAt),
      forecastOf: (key) => this.#lead.forecast(leadMs, key),
      stayMsOf: (local) => this.#stayMsOf(local),
    })
  }

  #stay(local: LocalStep, lacksSlotOf?: LocalStep['lacksSlotOf']): void {
    local.lacksSlotOf = lacksSlotOf
    local.staysSince ??= this.#parts.clock.monotonic()
    this.#locals.set(idOfAsk(local.ask), local)
  }

  /** Resumes the chosen steps whose runs are alive here, wakes the tickets of the others, and tells the processors whom to expect. */
  async #wake(
    line: TicketLine,
    chosen: readonly Waiter[],
    present: readonly string[],
  ): Promise<'woken' | 'outdated' | undefined> {
    const { store, group, control, expectWoken } = this.#parts
    const absent = chosen.filter(({ local }) => {
      if (local?.resume === undefined) return true
      this.unwatch(local.ask)
      if (!local.resume()) return !isAdmittedByLease(local.ask)
      this.#resumed.add(local.ask)
      return false
    })
    const terms = { version: line.version, reserveMs: reservationMsOf(control.limits, this.#lead.ms) }
    if (absent.length > 0 && !(await store.wake(group, absent, terms))) return 'outdated'
    this.wakes += absent.length
    for (const one of absent) this.#lead.woke(idOf(one))
    const reserved = line.tickets.filter(({ reservedForMs = 0 }) => reservedForMs > 0)
    const expected = [...reserved.filter((one) => !present.includes(one.sequence)), ...absent]
    for (const [jobGroup, own] of Map.groupBy(expected, (one) => one.jobGroup))
      if (jobGroup !== undefined)
        expectWoken(
          jobGroup,
          own.map(({ sequence }) => sequence),
        )
    return absent.length > 0 ? 'woken' : undefined
  }

  /** Starts the chosen steps of one job, and stores the tickets that its other asking steps lack. It never rejects. */
  async #answer(
    locals: readonly LocalStep[],
    tickets: readonly Ticket[],
    chosen: readonly Start[],
  ): Promise<'started' | 'outdated' | undefined> {
    const { store, group, clock } = this.#parts
    const starts = chosen.filter(({ waiter }) => waiter.local && locals.includes(waiter.local))
    const starting = new Set(starts.map(({ waiter }) => waiter.local))
    const unwoken = new Set(tickets.filter((one) => one.reservedForMs === undefined).map(idOf))
    const unstored = locals.filter(
      (one) => !starting.has(one) && !unwoken.has(idOfAsk(one.ask)) && !isAdmittedByLease(one.ask),
    )
    const termsOf = ({ step, key, cost, position }: TicketTerms) => ({ step, key, cost, position })
    const requests = [
      ...starts.map(({ waiter, start, follows }) => ({ ...termsOf(waiter), start, follows })),
      ...unstored.map(({ ask }) => termsOf(ask)),
    ]
    const { lease, loan } = (locals[0] as LocalStep).ask
    const borrower = starts.findIndex(({ lent }) => lent.slot)
    if (loan !== undefined && borrower >= 0) loan.hasSlot = loan.hasToken = false
    const now = clock.monotonic()
    const stayingOthers = [...this.#locals.values()].filter(
      ({ staysSince }) => staysSince !== undefined,
    ).length
    for (const local of locals)
      if (local.staysSince !== undefined) this.#lead.waited(now - local.staysSince, stayingOthers)
      else if (starts.some(({ waiter }) => waiter.local === local && isWoken(waiter)))
        this.#lead.cameLate(idOfAsk(local.ask))
    try {
      const started = requests.length === 0 ? [] : await store.take(lease, group, requests)
      if (loan !== undefined && borrower >= 0 && started?.[borrower] !== true) loan.hasSlot = true
      const staying = new Set<LocalStep>()
      for (const [index, { waiter, start, lent }] of starts.entries()) {
        const { local } = waiter
        const isStored = (start.group.concurrency ?? start.key.concurrency) !== undefined
        if (started?.[index] === true)
          local?.answer?.resolve(this.#slotsOf(local.ask, { isLent: lent.slot, isStored }))
        // Another instance was quicker. A woken step keeps its turn, and tries again.
        else if (
          started !== undefined &&
          local !== undefined &&
          isWoken(waiter) &&
          this.#stayMsOf(local) > 0
        ) {
          this.#stay(local)
          staying.add(local)
        }
      }
      // This has no effect on the steps that have started.
      for (const local of locals)
        if (!staying.has(local)) local.answer?.resolve(started === undefined ? 'leaseLost' : 'refused')
      if (started === undefined || starts.length === 0) return undefined
      return started.slice(0, starts.length).includes(false) ? 'outdated' : 'started'
    } catch (error) {
      for (const { answer } of locals) answer?.reject(error)
      return undefined
    }
  }

  /** For how much longer a step may wait in its run. */
  #stayMsOf({ ask, answer, staysSince }: LocalStep): number {
    const { clock, isManual } = this.#parts
    if (isManual || this.#isClosed || answer === undefined || !ask.mayStay()) return 0
    return staysSince === undefined ? longestStayMs : staysSince + longestStayMs - clock.monotonic()
  }

  /** Frees the stored slots of a step that has ended. If that fails, they are free at the end of its run. */
  async #free({ lease, step, key }: Ask): Promise<void> {
    const { store, control, messages, onError } = this.#parts
    const mayFollow = (one: LocalStep): boolean =>
      (one.lacksSlotOf === 'group' || (one.lacksSlotOf === 'key' && one.ask.key === key)) &&
      one.ask.loan === undefined &&
      this.#stayMsOf(one) > 0
    const next =
      control.isPaused || messages?.areWaiting === true ? undefined : this.#locals.values().find(mayFollow)
    if (next !== undefined) {
      const start = { ...takeOver(next, control.limits), follows: { lease, step } }
      if ((await this.#answer(this.#withdraw([next]), [], [start])) === 'started') return
    }
    await store.drop(lease, step).catch(onError)
    // A pass may have missed that `next` is still waiting.
    if (next !== undefined) void this.passQuietly()
  }

  #slotsOf(ask: Ask, { isLent, isStored }: Record<'isLent' | 'isStored', boolean>): AsyncDisposable {
    const { key, loan } = ask
    const ended = isStored ? this.#lead.started(key) : undefined
    return {
      [Symbol.asyncDispose]: async () => {
        if (isStored) await this.#free(ask)
        ended?.()
        if (loan !== undefined && isLent) loan.hasSlot = true
        if (isStored || isLent) this.reconsider(key)
        if (isStored && !this.hasBacklog) void this.#parts.messages?.letLease()
      },
    }
  }

  /** `turns` is undefined in a pause. `isOutdated`: another process has acted since the read. */
  #record(turns: Turns | undefined, isOutdated: boolean): void {
    const { limitedBy, hasLimitedTenants, starts = [], stays = [], wakes = [] } = turns ?? {}
    const { messages } = this.#parts
    const hasChosen = starts.length + wakes.length > 0
    this.hasBacklog =
      turns === undefined || turns.keyWaitsMs.size + stays.length > 0 || this.#search.hasUnread || isOutdated
    this.obstacle = { ...(limitedBy && { limitedBy }), ...(hasLimitedTenants && { hasLimitedTenants }) }
    this.#servings = this.hasBacklog ? this.#servings + Number(hasChosen) : 0
    if (messages !== undefined && hasChosen) messages.isDue = true
  }

  #scheduleNext(waitMs: number): void {
    const { clock, control, isManual } = this.#parts
    this.#timer?.cancel()
    const isWaiting = this.hasBacklog && !control.isPaused
    const polls = isWaiting && waitMs === Infinity && this.#locals.size > 0
    const delayMs = Math.min(
      waitMs,
      polls ? pollMs : Infinity,
      isWaiting ? this.#lead.nextForecastInMs() : Infinity,
    )
    // A longer wait ends with one of the passes that the bus runs every second.
    if (!this.#isClosed && !isManual && delayMs <= 2 * tickMs)
      this.#timer = clock.schedule(delayMs, () => void this.passQuietly())
  }
}

function reservationMsOf({ rateLimit }: ProcessorLimits, leadMs: number): number {
  const { min, max } = reservationRangeMs
  const fillMs = rateLimit === undefined ? max : (burstOf(rateLimit) * rateLimit.perMs) / rateLimit.max
  return Math.min(max, Math.max(min + 2 * leadMs, fillMs))
}
