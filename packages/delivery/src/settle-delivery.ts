import type { Clock } from '@litebus/core'
import {
  hopHeaders,
  sleep,
  type Delivery,
  type OutboundMessage,
  type ReturnOptions,
  type SettlementResult,
  withTimeoutOr,
} from '@litebus/core/adapter'
import { createCommonLimit } from './common-limit.ts'
import type { Handoff, HandoffResult } from './handoff.ts'
import type { LaneEvents } from './lanes.ts'
import type { SettlementTerminal } from './ledger.ts'

/** What was decided about a delivery. */
export type SettlementDecision =
  /** Ack: handling is done. */
  | { readonly act: 'accept' }
  /** Requeue for redelivery. */
  | { readonly act: 'return'; readonly options?: ReturnOptions }
  /** Nack without requeue. The reason is a code, never error text. */
  | { readonly act: 'discard'; readonly reason: string }
  /** Publish a copy, and ack the original once the copy is confirmed. */
  | {
      readonly act: 'retry' | 'deadLetter'
      /** The copy. */
      readonly copy: OutboundMessage
      /** Publishes it. */
      readonly handoff: Handoff
      /** Until when the delivery may be held, by the monotonic clock. */
      readonly heldUntil: number
      /**
       * Whether to discard the original if its copy can never be published: the source has a native dead-letter queue,
       * or discarding is configured. Otherwise the original is held and eventually requeued.
       * @defaultValue false
       */
      readonly mayDiscard?: boolean
      /** Builds the dead-letter copy to use if the retry copy can never be published. */
      readonly parked?: (() => OutboundMessage) | undefined
    }

/**
 * Runs the settlement state machine from a decision to a terminal. Nothing more is sent after a call that may have
 * reached the broker: acking and requeuing the same delivery closes an AMQP channel, with all its deliveries.
 */
export function settleDelivery(
  delivery: Delivery,
  decision: SettlementDecision,
  budget: SettlementBudget,
): Promise<SettlementTerminal> {
  return follow(settlementStarts[decision.act], { delivery, decision, budget })
}

/**
 * Acks handled deliveries. Consecutive acks that return the same promise, such as the records of one commit, share one
 * wait, which is the main cost of settling. `ended` receives each terminal or a promise of it; that promise rejects if
 * the transport threw.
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
    // Avoids an array literal, which V8 may allocate in the old generation.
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

/** Runs the remaining steps. The common case, a plain ack, costs one callback. */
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
 * Performs one broker call or handoff. Each state is only reached from a decision that has the fields it needs, which
 * the types do not express.
 */
function perform(state: OpenState, { delivery, decision, budget }: Settlement): Promise<SettlementEvent> {
  switch (state.at) {
    case 'accept':
      return isAskedAgain(state)
        ? untilSent(() => delivery.accept(), budget)
        : budget.answerTo(delivery.accept())
    case 'handOff':
      return handOver(state.hop, decision, delivery)
    case 'return': {
      const { options = {} } = decision.act === 'return' ? decision : {}
      const budgetMs = budget.budgetMs + (options.delayMs ?? 0)
      return untilSent(
        () => delivery.returnToQueue(options),
        { ...budget, budgetMs },
        () => budget.onReturnNotSent?.(delivery),
      )
    }
    case 'discard': {
      const reason = reasonOf(decision)
      return untilSent(() => delivery.discard({ reason }), budget)
    }
  }
}

async function handOver(
  hop: 'retry' | 'deadLetter',
  decision: SettlementDecision,
  delivery: Delivery,
): Promise<HandoffResult> {
  if (!('copy' in decision)) return 'failed'
  const { handoff, heldUntil, mayDiscard = false } = decision
  const copy = hop === decision.act ? decision.copy : decision.parked?.()
  if (copy === undefined) return mayDiscard ? 'unpublishable' : 'failed'
  const result = await handoff.deliver(copy, heldUntil, {
    whenRefused: hop === 'retry' || mayDiscard ? 'answer' : 'hold',
    mayStrip: hop !== 'retry',
    ...(delivery.isLost === undefined ? {} : { isLost: delivery.isLost.bind(delivery) }),
  })
  // Only this delivery was revoked, and it keeps its slot until it is settled. This requeue frees the slot without
  // reaching the broker.
  if (result === 'cancelled' && delivery.isLost?.() === true) delivery.returnToQueue().catch(() => undefined)
  return result
}

/** The discard reason; for an unpublishable copy, the failure code in its headers. */
function reasonOf(decision: SettlementDecision): string {
  if (decision.act === 'discard') return decision.reason
  return 'copy' in decision ? (decision.copy.headers[hopHeaders.failureCode] ?? '') : ''
}

const firstRepeatMs = 50

/** Retries a settlement with backoff while it returns `notSent` and the budget lasts. */
async function untilSent(
  settle: () => Promise<SettlementResult>,
  { budgetMs, clock }: Pick<SettlementBudget, 'budgetMs' | 'clock'>,
  onNotSent?: () => void,
): Promise<SettlementResult> {
  const deadline = clock.monotonic() + budgetMs
  for (let waitMs = firstRepeatMs; ; waitMs *= 2) {
    // A call that times out may still reach the broker, so its result is `unknown`.
    const left = { clock, limitMs: deadline - clock.monotonic() }
    const result = await withTimeoutOr(settle(), left, 'unknown')
    if (result === 'notSent') onNotSent?.()
    if (result !== 'notSent' || clock.monotonic() + waitMs >= deadline) return result
    await sleep(clock, waitMs)
  }
}

/** Terminals of an ack: after successful handling, or after a confirmed copy. */
type AcceptTerminal = 'acked' | 'acked_retry' | 'acked_dead_letter'

/** The state of a settlement, named after its next action. */
export type SettlementState =
  | { readonly at: 'accept'; readonly as: AcceptTerminal }
  | { readonly at: 'handOff'; readonly hop: 'retry' | 'deadLetter' }
  | { readonly at: 'return' }
  | { readonly at: 'discard' }
  | { readonly at: 'ended'; readonly terminal: SettlementTerminal }

/** What can be decided about a delivery. */
export type SettlementAct = 'accept' | 'retry' | 'deadLetter' | 'return' | 'discard'

/** The result of a settlement call or handoff. */
export type SettlementEvent = SettlementResult | HandoffResult

type Answers = Readonly<Partial<Record<SettlementEvent, SettlementState>>>

const ended = (terminal: SettlementTerminal): SettlementState => ({ at: 'ended', terminal })
const accept = (as: AcceptTerminal): SettlementState => ({ at: 'accept', as })

const giveBack: SettlementState = { at: 'return' }
const unresolved = ended('unresolved')
const pendingRedelivery = ended('pending_redelivery')

/** The initial state for each decision. */
export const settlementStarts: Readonly<Record<SettlementAct, SettlementState>> = {
  accept: accept('acked'),
  retry: { at: 'handOff', hop: 'retry' },
  deadLetter: { at: 'handOff', hop: 'deadLetter' },
  return: giveBack,
  discard: { at: 'discard' },
}

const afterAccept: Readonly<Record<AcceptTerminal, Answers>> = {
  acked: { settled: ended('acked'), notSent: giveBack, revoked: pendingRedelivery },
  // `revoked` ends as `unresolved` here: the original is redelivered in addition to the confirmed copy.
  acked_retry: { settled: ended('acked_retry'), notSent: giveBack },
  acked_dead_letter: { settled: ended('acked_dead_letter'), notSent: giveBack },
}
const afterHandOff: Readonly<Record<'retry' | 'deadLetter', Answers>> = {
  // An unpublishable retry copy falls back to a dead-letter copy, then to the broker's own dead-lettering.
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
 * The pure, total transition function. An inconclusive event (`unknown`, `cancelled`, or one that is invalid in this
 * state) ends the settlement as `unresolved`, so that nothing more is sent.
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
 * Whether a `notSent` call is retried within the budget. A plain ack is not: falling back to a requeue is safe, since
 * the redelivery finds the persisted result. All other calls have no fallback or follow a confirmed copy, and an
 * unsettled delivery would hold its slot forever.
 */
export function isAskedAgain(state: SettlementState): boolean {
  return state.at === 'return' || state.at === 'discard' || (state.at === 'accept' && state.as !== 'acked')
}

/** Wraps a delivery to notify its lane when an ack or requeue is sent. */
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

/** The timeout for one settlement, and its clock. Shared by all deliveries of a source. */
export interface SettlementBudget {
  /** Milliseconds. */
  readonly budgetMs: number
  /** The clock. */
  readonly clock: Clock
  /** Called for each try of a requeue that answers `notSent`. */
  onReturnNotSent?(delivery: Delivery): void
  /** Awaits a settlement. Resolves with `unknown` after the budget, since the call may still reach the broker. */
  answerTo(settlement: Promise<SettlementResult>): Promise<SettlementResult>
  /** Callback form of `answerTo`; saves a promise. @defaultValue by `answerTo` */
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
      // Untyped code may return a non-promise.
      limit.tell<SettlementResult>(Promise.resolve(settlement), told)
    },
  }
}
