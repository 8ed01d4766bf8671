import type { Clock } from '@litebus/core'
import {
  hopHeaders,
  sleep,
  withinOr,
  createCommonLimit,
  type Delivery,
  type OutboundMessage,
  type ReturnOptions,
  type SettlementResult,
} from '@litebus/core/adapter'
import type { Handoff, HandoffResult } from './handoff.ts'
import type { LaneEvents } from './lanes.ts'
import type { SettlementTerminal } from './ledger.ts'

/** What was decided about a delivery. */
export type SettlementDecision =
  /** Its work is done. */
  | { readonly act: 'accept' }
  /** It goes back for redelivery. */
  | { readonly act: 'return'; readonly options?: ReturnOptions }
  /** It leaves its source without success. The reason is a code, never text of an error. */
  | { readonly act: 'discard'; readonly reason: string }
  /** A copy takes its place: once that is confirmed, the original is accepted. */
  | {
      readonly act: 'retry' | 'deadLetter'
      /** The copy. */
      readonly copy: OutboundMessage
      /** Publishes it. */
      readonly handoff: Handoff
      /** Until when the delivery may be held, by the monotonic clock. */
      readonly heldUntil: number
      /**
       * Whether it may be discarded when its copy can never be published: its source has a dead-letter place of its own,
       * or discarding was asked for. Otherwise it is held, and in the end goes back. @defaultValue false
       */
      readonly mayDiscard?: boolean
      /** Builds the dead-letter copy that takes the place of a retry copy which can never be published. */
      readonly parked?: (() => OutboundMessage) | undefined
    }

/**
 * Does what was decided, and what follows from each answer, until the delivery has its terminal. After a call that may
 * have reached the broker nothing more is sent: an accept and a return of one delivery close an AMQP channel with
 * everything it holds.
 */
export function settleDelivery(
  delivery: Delivery,
  decision: SettlementDecision,
  budget: SettlementBudget,
): Promise<SettlementTerminal> {
  return follow(settlementStarts[decision.act], { delivery, decision, budget })
}

/**
 * Accepts deliveries whose work is done. Those in a row that the transport answers for with one promise, as for the
 * records of one commit, wait for it together: most of what settling one of them costs would be its wait. `ended` is
 * told the terminal of each, now or later; it is rejected where the transport threw.
 */
export function acceptDeliveries<Entry extends { readonly delivery: Delivery }>(
  entries: readonly Entry[],
  budget: SettlementBudget,
  ended: (entry: Entry, terminal: SettlementTerminal | Promise<SettlementTerminal>) => void,
): void {
  let together: { readonly answer: Promise<SettlementResult>; readonly waiting: Entry[] } | undefined
  for (const entry of entries) {
    let answer: Promise<SettlementResult>
    try {
      answer = entry.delivery.accept()
    } catch (error) {
      ended(entry, Promise.reject(threw(error)))
      continue
    }
    if (together !== undefined && together.answer === answer) {
      together.waiting.push(entry)
      continue
    }
    // No literal, which V8 may allocate in the old generation.
    const waiting = Array.of(entry)
    together = { answer, waiting }
    tellAnswer(budget, answer, (result) => {
      const state = nextSettlement(settlementStarts.accept, result)
      for (const one of waiting) {
        if (state.at === 'ended') ended(one, state.terminal)
        else ended(one, follow(state, { delivery: one.delivery, decision: { act: 'accept' }, budget }))
      }
    })
  }
}

function tellAnswer(
  budget: SettlementBudget,
  settlement: Promise<SettlementResult>,
  told: (result: SettlementResult) => void,
): void {
  if (budget.tellAnswer === undefined) void budget.answerTo(settlement).then(told)
  else budget.tellAnswer(settlement, told)
}

/** One step and those behind it: a delivery that is plainly accepted, as most are, costs one callback. */
function follow(state: SettlementState, settlement: Settlement): Promise<SettlementTerminal> {
  if (state.at === 'ended') return Promise.resolve(state.terminal)
  return performSafely(state, settlement).then((event) => {
    const next = nextSettlement(state, event)
    return next.at === 'ended' ? next.terminal : follow(next, settlement)
  })
}

/** A transport may throw where it should reject. */
function performSafely(state: OpenState, settlement: Settlement): Promise<SettlementEvent> {
  try {
    return perform(state, settlement)
  } catch (error) {
    return Promise.reject(threw(error))
  }
}

function threw(cause: unknown): Error {
  return new Error('a settlement call threw instead of rejecting', { cause })
}

type OpenState = Exclude<SettlementState, { readonly at: 'ended' }>

interface Settlement {
  readonly delivery: Delivery
  readonly decision: SettlementDecision
  readonly budget: SettlementBudget
}

/**
 * One call at the broker, or one handoff. A state is only reached from the decision that brings what it needs, which
 * type checking does not see.
 */
function perform(state: OpenState, { delivery, decision, budget }: Settlement): Promise<SettlementEvent> {
  switch (state.at) {
    case 'accept':
      return isAskedAgain(state)
        ? untilSent(() => delivery.accept(), budget)
        : budget.answerTo(delivery.accept())
    case 'handOff':
      return handOver(state.hop, decision)
    case 'return': {
      const { options = {} } = decision.act === 'return' ? decision : {}
      const budgetMs = budget.budgetMs + (options.delayMs ?? 0)
      return untilSent(() => delivery.returnToQueue(options), { ...budget, budgetMs })
    }
    case 'discard': {
      const reason = reasonOf(decision)
      return untilSent(() => delivery.discard({ reason }), budget)
    }
  }
}

function handOver(hop: 'retry' | 'deadLetter', decision: SettlementDecision): Promise<HandoffResult> {
  if (!('copy' in decision)) return Promise.resolve('failed')
  const { handoff, heldUntil, mayDiscard = false } = decision
  const copy = hop === decision.act ? decision.copy : decision.parked?.()
  if (copy === undefined) return Promise.resolve(mayDiscard ? 'unpublishable' : 'failed')
  return handoff.deliver(copy, heldUntil, {
    whenRefused: hop === 'retry' || mayDiscard ? 'answer' : 'hold',
    mayStrip: hop !== 'retry',
  })
}

/** A copy that cannot be published says why the original was to be parked. */
function reasonOf(decision: SettlementDecision): string {
  if (decision.act === 'discard') return decision.reason
  return 'copy' in decision ? (decision.copy.headers[hopHeaders.failureCode] ?? '') : ''
}

const firstRepeatMs = 50

/** Nothing was sent and the authority is intact: asks again while the budget lasts. */
async function untilSent(
  settle: () => Promise<SettlementResult>,
  { budgetMs, clock }: Pick<SettlementBudget, 'budgetMs' | 'clock'>,
): Promise<SettlementResult> {
  const deadline = clock.monotonic() + budgetMs
  for (let waitMs = firstRepeatMs; ; waitMs *= 2) {
    // What takes longer may still reach the broker: unknown.
    const left = { clock, limitMs: deadline - clock.monotonic(), otherwise: 'unknown' } as const
    const result = await withinOr(settle(), left)
    if (result !== 'notSent' || clock.monotonic() + waitMs >= deadline) return result
    await sleep(clock, waitMs)
  }
}

/** Terminals of an accept: of work that is done, or of a copy that is confirmed. */
type AcceptTerminal = 'acked' | 'acked_retry' | 'acked_dead_letter'

/** Where the settlement of one delivery stands, which is also what is done next. */
export type SettlementState =
  | { readonly at: 'accept'; readonly as: AcceptTerminal }
  | { readonly at: 'handOff'; readonly hop: 'retry' | 'deadLetter' }
  | { readonly at: 'return' }
  | { readonly at: 'discard' }
  | { readonly at: 'ended'; readonly terminal: SettlementTerminal }

/** What can be decided about a delivery. */
export type SettlementAct = 'accept' | 'retry' | 'deadLetter' | 'return' | 'discard'

/** What became of what was done: the result of a settlement call, or that of a handoff. */
export type SettlementEvent = SettlementResult | HandoffResult

type Answers = Readonly<Partial<Record<SettlementEvent, SettlementState>>>

const ended = (terminal: SettlementTerminal): SettlementState => ({ at: 'ended', terminal })
const accept = (as: AcceptTerminal): SettlementState => ({ at: 'accept', as })

const giveBack: SettlementState = { at: 'return' }
const unresolved = ended('unresolved')
const pendingRedelivery = ended('pending_redelivery')

/** Where the settlement of a delivery begins, by what was decided about it. */
export const settlementStarts: Readonly<Record<SettlementAct, SettlementState>> = {
  accept: accept('acked'),
  retry: { at: 'handOff', hop: 'retry' },
  deadLetter: { at: 'handOff', hop: 'deadLetter' },
  return: giveBack,
  discard: { at: 'discard' },
}

const afterAccept: Readonly<Record<AcceptTerminal, Answers>> = {
  acked: { settled: ended('acked'), notSent: giveBack, revoked: pendingRedelivery },
  // Revoked here is no plain redelivery: the confirmed copy stands beside it.
  acked_retry: { settled: ended('acked_retry'), notSent: giveBack },
  acked_dead_letter: { settled: ended('acked_dead_letter'), notSent: giveBack },
}
const afterHandOff: Readonly<Record<'retry' | 'deadLetter', Answers>> = {
  // A copy that can never be published is no retry: it is parked, in the end where the broker itself parks.
  retry: {
    confirmed: accept('acked_retry'),
    failed: giveBack,
    unpublishable: { at: 'handOff', hop: 'deadLetter' },
  },
  deadLetter: { confirmed: accept('acked_dead_letter'), failed: giveBack, unpublishable: { at: 'discard' } },
}
const afterReturn: Answers = { settled: ended('returned'), revoked: pendingRedelivery }
const afterDiscard: Answers = { settled: ended('discarded'), revoked: pendingRedelivery }

/**
 * The next state of a settlement. Total: an answer that says nothing about where the delivery is (`unknown`,
 * `cancelled`, or one that cannot come here) ends it unresolved, so that nothing more is sent. No I/O.
 */
export function nextSettlement(state: SettlementState, event: SettlementEvent): SettlementState {
  switch (state.at) {
    case 'accept':
      return afterAccept[state.as][event] ?? unresolved
    case 'handOff':
      return afterHandOff[state.hop][event] ?? unresolved
    case 'return':
      return afterReturn[event] ?? unresolved
    case 'discard':
      return afterDiscard[event] ?? unresolved
    case 'ended':
      return state
  }
}

/**
 * Whether a call that was certainly not sent is made again while the budget lasts, before `notSent` counts. Not the
 * accept of finished work: giving that back once is safe, since redelivery meets what was stored. Everything else is
 * the last that is done to the delivery, or has a copy beside it, and what nobody settles keeps its place for ever.
 */
export function isAskedAgain(state: SettlementState): boolean {
  return state.at === 'return' || state.at === 'discard' || (state.at === 'accept' && state.as !== 'acked')
}

/** The same delivery, which tells when its settlement is on its way. */
export function tellingSettlements(delivery: Delivery, { onReturned, onAccepted }: LaneEvents): Delivery {
  return {
    ...delivery,
    accept() {
      const answer = delivery.accept()
      onAccepted()
      return answer
    },
    returnToQueue: (how) =>
      delivery.returnToQueue({
        ...how,
        onSent: () => {
          onReturned()
          how?.onSent?.()
        },
      }),
  }
}

/** How long one settlement may take, and by which clock. One for all deliveries of a source. */
export interface SettlementBudget {
  /** Milliseconds. */
  readonly budgetMs: number
  /** Time. */
  readonly clock: Clock
  /** The answer to a settlement; one that takes longer than the budget may still reach the broker: unknown. */
  answerTo(settlement: Promise<SettlementResult>): Promise<SettlementResult>
  /** The same for a callback, which costs a promise less. @defaultValue by `answerTo` */
  tellAnswer?(settlement: Promise<SettlementResult>, told: (result: SettlementResult) => void): void
}

/** A budget in milliseconds. */
export function createSettlementBudget(budgetMs: number, clock: Clock): SettlementBudget {
  const limit = createCommonLimit(clock, budgetMs, 'unknown' as const)
  return {
    budgetMs,
    clock,
    answerTo: (settlement) => limit.within(settlement),
    tellAnswer: (settlement, told) => {
      // Code without types may answer no promise.
      limit.tell<SettlementResult>(Promise.resolve(settlement), told)
    },
  }
}
