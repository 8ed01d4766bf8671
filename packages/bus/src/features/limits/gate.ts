/*
 * A gate admits the steps that use the limits of one group. Each instance has one for the group.
 *
 * Problem. A step must start only when the group's limits allow it, and in its turn. But it may have to wait for hours, and its
 * job must not keep a slot or a process meanwhile. Limits can change during the wait, so no time can be reserved in advance.
 *
 * Terms.
 * - A ticket is the stored place of a step that has to wait. The run of its job then ends, unless a parallel step keeps it alive.
 * - To call a ticket is to wake its job, and to reserve a slot and tokens for it for a moment.
 * - A pass is one decision of the gate. It reads the front of the tickets and the counters, lets `turns.ts` choose among the
 *   tickets and the steps that are asking, starts the chosen steps that are here, and calls the others.
 *
 * Invariant. Only `LimitStore.take` takes slots and tokens, atomically and right before the work of the step. A call is only a
 * hint. So called jobs that arrive together cannot exceed a limit, a job that never arrives wastes nothing, and a step is turned
 * away only because other work has really started. A running step has its slots only while its job is leased, so a crash frees them.
 *
 * Example. A group allows one call a second. At 0 s, the steps of jobs A and B ask. A starts, and B gets a ticket. At 0.9 s, a pass
 * calls B, slightly ahead of its token. Any instance leases B, replays it, and asks its own gate. B is called, so it starts ahead of
 * a step that has asked in the meantime.
 */
import type { Clock, Priority } from '@litebus/core'
import {
  inFreshContext,
  type LeaseBatch,
  type LimitStore,
  type ProcessorLimits,
  type TicketLine,
  type TicketQuery,
  type Timer,
} from '@litebus/core/adapter'
import { burstOf, onNextTurn, priorityOrder } from '@litebus/core/internal'
import type { OperatorControl } from '@litebus/processing/internal'
import { tickMs } from '../../background/tasks.ts'
import { isAdmittedByLease, type Ask, type StepGate } from '../step-gate.ts'
import type { MessageTurns } from './message-turns.ts'
import { chooseTurns, idOf, idOfAsk, lateness, type Chosen, type Turns, type Visitor } from './turns.ts'

/** About the time that a woken job needs to reach its step. */
const earlyMs = 100
/** How often a gate looks for slots that other instances have freed, and for their calls of the steps that wait here. */
const pollMs = 250
/** The pause between the passes that search many keys for one that is not at its limit. */
const searchMs = 100
/** A reservation lasts as long as the bucket needs to fill, so that late jobs are still called at the group's rate. */
const reservationRangeMs = { min: 250, max: 2000 }

/** How much of the line a pass reads: usually, after it has found only keys at their limits, and in a test bus. */
const breadths = {
  usual: { maxKeys: 32, maxPerKey: 8 },
  searching: { maxKeys: 256, maxPerKey: 1 },
  whole: { maxKeys: 10_000, maxPerKey: 8 },
} as const

type Answer = Awaited<ReturnType<StepGate['ask']>>

/** A step that is waiting for its answer, or one that has been refused and can be resumed. */
interface Guest extends Visitor {
  readonly answer?: PromiseWithResolvers<Answer>
  readonly resume?: () => boolean
}

export interface GateParts {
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
  /** True in a test bus, where a gate has no timers. */
  readonly isManual: boolean
  readonly onError: (error: unknown) => void
}

export class Gate implements StepGate {
  readonly #parts: GateParts
  readonly #guests = new Map<string, Guest>()
  readonly #promised = new WeakSet<Ask>()
  #after: Readonly<Record<Priority, string>> = { high: '', normal: '', low: '' }
  /** The passes that have chosen a step since the line was last empty. */
  #servings = 0
  #isSearching = false
  #isClosed = false
  #timer: Timer | undefined
  #lastPass: Promise<unknown> = Promise.resolve()
  #nextPass: Promise<number> | undefined
  /** Whether the last pass has left a step waiting. */
  hasBacklog = false
  /** What kept that step waiting. */
  obstacle: Pick<LeaseBatch, 'limitedBy' | 'hasLimitedTenants'> = {}
  /** The number of tickets that it has called. */
  calls = 0

  constructor(parts: GateParts) {
    this.#parts = parts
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
    this.#guests.set(idOfAsk(ask), { ask, answer, isPromised: this.#promised.delete(ask) })
    void this.passQuietly()
    return answer.promise
  }

  watch(ask: Ask, resume: () => boolean): void {
    this.#guests.set(idOfAsk(ask), { ask, resume, isPromised: false })
  }

  unwatch(ask: Ask): void {
    const guest = this.#guests.get(idOfAsk(ask))
    if (guest?.ask === ask && guest.resume !== undefined) this.#guests.delete(idOfAsk(ask))
  }

  /**
   * Runs a pass that begins after this call. Resolves with the time until the next one can admit a step, which is 0 if this one
   * has called a job.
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

  /** Ends its timers. Resolves when it no longer uses the store. */
  async close(): Promise<void> {
    this.#isClosed = true
    this.#timer?.cancel()
    await Promise.allSettled([this.#nextPass, this.#lastPass])
  }

  async #pass(): Promise<number> {
    const { control, messages, isManual } = this.#parts
    await messages?.letLease()
    const guests = [...this.#guests.values()]
    if (this.#isClosed && guests.length === 0) return Infinity
    for (const { ask, answer } of guests) if (answer !== undefined) this.#guests.delete(idOfAsk(ask))
    try {
      if (!control.isKnown) await control.read()
      const query = this.#queryFor(guests)
      const line = await this.#parts.store.read(query)
      const turns = control.isPaused
        ? { chosen: [], after: this.#after, waitMs: Infinity, hasRoom: false }
        : chooseTurns(line, guests, {
            limits: control.limits,
            order: priorityOrder(this.#servings),
            after: this.#after,
            earlyMs: isManual || messages?.goesFirst === true ? 0 : earlyMs,
          })
      const [hasCalled, ...races] = await Promise.all([
        this.#callAbsent(line, turns.chosen),
        ...Map.groupBy(
          guests.filter(({ answer }) => answer !== undefined),
          ({ ask }) => ask.lease.sequence,
        )
          .values()
          .map((ofJob) => this.#answer(ofJob, line, turns.chosen)),
      ])
      const waitMs = this.#learn(query, line, turns, hasCalled === 'outdated' || races.includes('outdated'))
      return hasCalled === 'called' ? 0 : waitMs
    } catch (error) {
      for (const { answer } of guests) answer?.reject(error)
      throw error
    }
  }

  #queryFor(guests: readonly Guest[]): TicketQuery {
    const { group, isManual } = this.#parts
    return {
      group,
      after: this.#after,
      ...breadths[isManual ? 'whole' : this.#isSearching ? 'searching' : 'usual'],
      keys: [...new Set(guests.map(({ ask }) => ask.key))],
      sequences: [...new Set(guests.map(({ ask }) => ask.lease.sequence))],
      lapsedMs: lateness.forgottenMs,
    }
  }

  /** Resumes the chosen steps that wait here, and calls the tickets of the others that are not asking. */
  async #callAbsent(
    { version }: TicketLine,
    chosen: readonly Chosen<Guest>[],
  ): Promise<'called' | 'outdated' | undefined> {
    const { store, group, control } = this.#parts
    const absent = chosen.flatMap(({ contender }) => {
      const { visitor: guest } = contender
      if (guest === undefined) return contender
      if (guest.resume === undefined) return []
      this.unwatch(guest.ask)
      if (!guest.resume()) return isAdmittedByLease(guest.ask) ? [] : contender
      this.#promised.add(guest.ask)
      return []
    })
    if (absent.length === 0) return undefined
    if (!(await store.call(group, absent, { version, reserveMs: reservationMsOf(control.limits) })))
      return 'outdated'
    this.calls += absent.length
    return 'called'
  }

  /** Starts the chosen steps of one job, and stores the tickets that its other asking steps lack. It never rejects. */
  async #answer(
    guests: readonly Guest[],
    line: TicketLine,
    chosen: readonly Chosen<Guest>[],
  ): Promise<'outdated' | undefined> {
    const { store, group } = this.#parts
    const starts = chosen.filter(({ contender }) => contender.visitor && guests.includes(contender.visitor))
    const starting = new Set(starts.map(({ contender }) => contender.visitor))
    const uncalled = new Set(line.tickets.filter((one) => one.reservedForMs === undefined).map(idOf))
    const unstored = guests.filter(
      (guest) => !starting.has(guest) && !uncalled.has(idOfAsk(guest.ask)) && !isAdmittedByLease(guest.ask),
    )
    const termsOf = ({ step, key, cost, position }: Omit<Ask, 'lease' | 'loan'>) => ({
      step,
      key,
      cost,
      position,
    })
    const requests = [
      ...starts.map(({ contender, start }) => ({ ...termsOf(contender), start })),
      ...unstored.map(({ ask }) => termsOf(ask)),
    ]
    const [
      {
        ask: { lease, loan },
      },
    ] = guests as [Guest]
    const borrower = starts.findIndex(({ lent }) => lent.slot)
    if (loan !== undefined && borrower >= 0) loan.hasSlot = loan.hasToken = false
    try {
      const started = requests.length === 0 ? [] : await store.take(lease, group, requests)
      if (loan !== undefined && borrower >= 0 && started?.[borrower] !== true) loan.hasSlot = true
      for (const [index, { contender, start, lent }] of starts.entries()) {
        const { visitor: guest } = contender
        const isStored = (start.group.concurrency ?? start.key.concurrency) !== undefined
        if (started?.[index] === true)
          guest?.answer?.resolve(this.#slotsOf(guest.ask, { isLent: lent.slot, isStored }))
      }
      // This has no effect on the steps that have started.
      for (const { answer } of guests) answer?.resolve(started === undefined ? 'leaseLost' : 'refused')
      return started?.slice(0, starts.length).includes(false) === true ? 'outdated' : undefined
    } catch (error) {
      for (const { answer } of guests) answer?.reject(error)
      return undefined
    }
  }

  #slotsOf(
    { lease, step, loan }: Ask,
    { isLent, isStored }: Record<'isLent' | 'isStored', boolean>,
  ): AsyncDisposable {
    return {
      [Symbol.asyncDispose]: async () => {
        // If this fails, the slot is free at the end of the run.
        if (isStored) await this.#parts.store.drop(lease, step).catch(this.#parts.onError)
        if (loan !== undefined && isLent) loan.hasSlot = true
        if (!isStored && !isLent) return
        if (this.hasBacklog) void this.passQuietly()
        else if (isStored) void this.#parts.messages?.letLease()
      },
    }
  }

  /** Records the result of a pass, and schedules the next one. `isOutdated`: another process has acted since the read. */
  #learn({ maxPerKey }: TicketQuery, line: TicketLine, turns: Turns<Guest>, isOutdated: boolean): number {
    const { clock, control, messages, isManual } = this.#parts
    const { chosen, limitedBy, hasLimitedTenants, hasRoom } = turns
    const isCut = Object.keys(line.cutAt).length > 0
    const uncalled = line.tickets.filter(({ reservedForMs }) => reservedForMs === undefined)
    const hasUnread =
      isCut ||
      Map.groupBy(uncalled, ({ key }) => key)
        .values()
        .some(({ length }) => length >= maxPerKey)
    const isRefused = limitedBy !== undefined || hasLimitedTenants === true
    this.hasBacklog = isRefused || hasUnread || isOutdated || control.isPaused
    this.obstacle = { ...(limitedBy && { limitedBy }), ...(hasLimitedTenants && { hasLimitedTenants }) }
    this.#after = turns.after
    this.#isSearching = hasRoom && isRefused && chosen.length === 0
    this.#servings = this.hasBacklog ? this.#servings + Math.sign(chosen.length) : 0
    if (messages !== undefined && chosen.length > 0) messages.isDue = true

    const goesOn = isOutdated || (hasUnread && chosen.length > 0 && (hasRoom || !isRefused))
    const waitMs = goesOn ? 0 : Math.min(turns.waitMs, isCut && hasRoom ? searchMs : Infinity)
    const polls = this.hasBacklog && !control.isPaused && (waitMs === Infinity || this.#guests.size > 0)
    const delayMs = polls ? Math.min(waitMs, pollMs) : waitMs
    this.#timer?.cancel()
    // A longer wait ends with one of the passes that the bus runs every second.
    if (!this.#isClosed && !isManual && delayMs <= 2 * tickMs)
      this.#timer = clock.schedule(delayMs, () => void this.passQuietly())
    return waitMs
  }
}

function reservationMsOf({ rateLimit }: ProcessorLimits): number {
  const { min, max } = reservationRangeMs
  const fillMs = rateLimit === undefined ? max : (burstOf(rateLimit) * rateLimit.perMs) / rateLimit.max
  return Math.min(max, Math.max(min, fillMs))
}
