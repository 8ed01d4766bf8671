import {
  settleDelivery,
  type DeploymentWait,
  type QueueEnd,
  type SettlementBudget,
  type SettlementTerminal,
  type StoreOutage,
} from '@litebus/delivery'
import { isLiteBusError, type WriteItem } from '@litebus/core'
import {
  backoffDelayMs,
  classifyFailure,
  IngressAckPolicy,
  inTime,
  isNewerVersion,
  type BoundedLines,
  type Delivery,
} from '@litebus/core/adapter'
import type { Accepting, Acceptor } from './acceptor.ts'
import type { Discarder } from './discard.ts'
import type { ResolvedIngressOptions } from './ingress-options.ts'
import type { MapDelivery } from './map-delivery.ts'
import type { RequeueLog } from './requeue-log.ts'

/** What ingesting one delivery works with. */
export interface IngestContext {
  /** Options of the ingress. */
  readonly options: ResolvedIngressOptions
  /** Turns deliveries into what the inbox accepts. */
  readonly map: MapDelivery
  /** Writes into the inbox. */
  readonly acceptor: Acceptor<Ingesting>
  /** Takes off what can never be accepted. */
  readonly discarder: Discarder
  /** Keeps what only a newer deployment can take. */
  readonly deployment: DeploymentWait
  /** Gives back what failed in a way that may pass. */
  readonly end: Pick<QueueEnd, 'giveBack'>
  /** Tells what goes back. */
  readonly requeues: RequeueLog
  /** What is known about the store. */
  readonly outage: StoreOutage
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Bounds log lines. */
  readonly lines: BoundedLines
}

/** A delivery on its way into the inbox. */
export interface Ingesting extends Accepting {
  /** The delivery. */
  readonly delivery: Delivery
  /** It is stored, and this is its end. */
  ended(terminal: SettlementTerminal | Promise<SettlementTerminal>): void
}

/**
 * Maps one delivery, tries until the inbox has it, and only then accepts it at the broker; unless the policy decides
 * otherwise, the hold limit is over, or a stop is asked for. It may be held from `takenAtMs` of the monotonic clock on,
 * when it came. Where all goes well it costs one promise: thousands come in a second.
 */
export function ingestDelivery(
  delivery: Delivery,
  context: IngestContext,
  takenAtMs: number,
): Promise<SettlementTerminal> {
  const arrival: Arrival = { delivery, takenAtMs, givenUp: context.outage.givenUp }
  try {
    const mapped = context.map(delivery)
    return mapped instanceof Promise
      ? mappedInTime(mapped, context.options).then(
          (item) => acceptFirst(arrival, item, context),
          (error: unknown) => holdDelivery({ ...arrival, error }, context),
        )
      : acceptFirst(arrival, mapped, context)
  } catch (error) {
    return holdDelivery({ ...arrival, error }, context)
  }
}

/** A delivery as it came. */
interface Arrival {
  readonly delivery: Delivery
  readonly takenAtMs: number
  /** Aborts when what came with it must go back; a later subscription gets another one. */
  readonly givenUp: AbortSignal
}

function acceptFirst(arrival: Arrival, item: WriteItem, context: IngestContext): Promise<SettlementTerminal> {
  return new Promise((resolve) => {
    context.acceptor.accept(new FirstAttempt(arrival, item, resolve, context))
  })
}

/** A class, like all that is kept for each delivery: V8 may allocate a literal in the old generation. */
class FirstAttempt implements Ingesting {
  readonly delivery: Delivery
  readonly item: WriteItem
  readonly ended: Ingesting['ended']
  readonly #takenAtMs: number
  readonly #givenUp: AbortSignal
  readonly #context: IngestContext

  constructor(arrival: Arrival, item: WriteItem, ended: Ingesting['ended'], context: IngestContext) {
    this.delivery = arrival.delivery
    this.item = item
    this.ended = ended
    this.#takenAtMs = arrival.takenAtMs
    this.#givenUp = arrival.givenUp
    this.#context = context
  }

  failed(error: unknown): void {
    const { delivery, item } = this
    this.ended(
      holdDelivery(
        { delivery, item, error, takenAtMs: this.#takenAtMs, givenUp: this.#givenUp },
        this.#context,
      ),
    )
  }
}

/** A delivery whose first attempt has failed. */
interface Held extends Arrival {
  /** What the inbox accepts; undefined where mapping it has failed. */
  readonly item?: WriteItem
  /** What the attempt threw. */
  readonly error: unknown
}

/** Decides what follows from a failed attempt, and makes the other ones. */
async function holdDelivery(held: Held, context: IngestContext): Promise<SettlementTerminal> {
  const { delivery, takenAtMs, givenUp } = held
  const { options, outage, stopping, budget } = context
  const heldUntil = takenAtMs + options.holdLimitMs
  let { item, error } = held
  let unavailable = false
  for (let attempt = 1; ; attempt++) {
    const failure = IngressAckPolicy.unwrapException(error)
    const metOutage = unavailable
    unavailable = isLiteBusError(failure, 'STORE_UNAVAILABLE')
    // What was given up fails late: by then the store may be back, and nobody would be left to say so.
    if (unavailable && !givenUp.aborted) outage.began()
    // Whoever met the outage says that it is over, whatever the answer now is: nobody else might.
    else if (metOutage && !unavailable) outage.ended()
    const isHeld = unavailable || isLiteBusError(failure, 'DUPLICATE_IN_FLIGHT')
    if (!isHeld) return byPolicy(held, error, context)
    if (stopping.aborted || givenUp.aborted) return settleDelivery(delivery, { act: 'return' }, budget)
    const leftMs = heldUntil - options.clock.monotonic()
    if (leftMs <= 0) {
      if (!unavailable) return requeue(delivery, error, context)
      outage.giveUp()
      return settleDelivery(delivery, { act: 'return' }, budget)
    }
    await outage.wait({ attempt, leftMs, givenUp })
    if (isAborted(givenUp)) return settleDelivery(delivery, { act: 'return' }, budget)
    try {
      item ??= await mappedInTime(Promise.resolve(context.map(delivery)), options)
    } catch (again) {
      error = again
      continue
    }
    const answer = await acceptHeld(delivery, item, context)
    if ('ended' in answer) return answer.ended
    error = answer.failed
  }
}

type HeldAnswer =
  { readonly ended: SettlementTerminal | Promise<SettlementTerminal> } | { readonly failed: unknown }

/** One more attempt. */
function acceptHeld(delivery: Delivery, item: WriteItem, { acceptor }: IngestContext): Promise<HeldAnswer> {
  return new Promise((resolve) => {
    acceptor.accept({
      delivery,
      item,
      ended: (terminal) => {
        resolve({ ended: terminal })
      },
      failed: (error) => {
        resolve({ failed: error })
      },
    })
  })
}

/** Asked again after a wait, which type checking does not see. */
function isAborted(signal: AbortSignal): boolean {
  return signal.aborted
}

/** Callbacks and schemas are code of the application: one that never answers must not keep a delivery for ever. */
function mappedInTime(
  mapping: Promise<WriteItem>,
  { clock, executionBudgetMs: limitMs }: ResolvedIngressOptions,
): Promise<WriteItem> {
  const onLate = (): Error =>
    new DOMException(`expected a delivery to be mapped within ${String(limitMs)} ms`, 'TimeoutError')
  return inTime(mapping, { clock, limitMs, onLate })
}

/** Requeue or discard; see the ack policy. */
function byPolicy(
  { delivery, takenAtMs, givenUp }: Held,
  error: unknown,
  context: IngestContext,
): Promise<SettlementTerminal> {
  if (isNewerVersion(error)) return context.deployment.wait(delivery, { takenAtMs, givenUp })
  return IngressAckPolicy.shouldRequeue(error, context.options.requeueOnFailure)
    ? requeue(delivery, error, context)
    : context.discarder.discard(delivery, error, takenAtMs)
}

function requeue(
  delivery: Delivery,
  error: unknown,
  { options, end, requeues }: IngestContext,
): Promise<SettlementTerminal> {
  requeues.wentBack(delivery, error)
  // A broker that does not count deliveries carries what is counted here.
  const attempt = delivery.deliveryCount ?? (delivery.attempt ?? 0) + 1
  const delayMs = backoffDelayMs(attempt, options.requeueBackoff, options.random)
  return end.giveBack(delivery, { failure: classifyFailure(error), delayMs, attempt })
}
