import { isLiteBusError, type WriteItem } from '@litebus/core'
import {
  backoffDelayMs,
  errorFields,
  transportInstruments,
  type BoundedLines,
  type Delivery,
  withTimeout,
} from '@litebus/core/adapter'
import { classifyFailure, isStoreOutage, missingKeyOf, unreadableContract } from '@litebus/core/internal'
import {
  settleDelivery,
  type KeyPosition,
  type SettlementBudget,
  type SettlementTerminal,
} from '@litebus/delivery'
import { isOversize, type DeploymentWait, type QueueEnd, type StoreOutage } from '@litebus/delivery/internal'
import { isNewerVersion } from '@litebus/processing/internal'
import { IngressAckPolicy } from './ingress-ack-policy.ts'
import type { Accepting, Acceptor } from './accepting.ts'
import { acknowledge, type Acknowledging } from './acknowledge.ts'
import type { Discarder } from './discard.ts'
import type { ResolvedIngressOptions } from './ingress-options.ts'
import { authorize, type MapDelivery, type Mapped } from './map-delivery.ts'
import type { RequeueLog } from './requeue-log.ts'
import { unreadableItem } from './unreadable.ts'
import type { Successor, WriteAhead } from './write-ahead.ts'

/** Dependencies for ingesting one delivery. */
export interface IngestContext {
  /** Options of the ingress. */
  readonly options: ResolvedIngressOptions
  /** Turns deliveries into what the inbox accepts. */
  readonly map: MapDelivery
  /** Maps deliveries before their turn. */
  readonly ahead: WriteAhead
  /** Writes into the inbox. */
  readonly acceptor: Acceptor<Ingesting>
  /** Discards deliveries that can never be accepted. */
  readonly discarder: Discarder
  /** Defers messages that only a newer deployment can accept. */
  readonly deployment: DeploymentWait
  /** Requeues deliveries after a transient failure. */
  readonly end: Pick<QueueEnd, 'giveBack' | 'unlessNearLimit'>
  /** Logs requeues. */
  readonly requeues: RequeueLog
  /** Outage state of the store. */
  readonly outage: StoreOutage
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Rate-limits log lines. */
  readonly lines: BoundedLines
}

/** A delivery on its way into the inbox. */
export interface Ingesting extends Accepting, Acknowledging {}

/**
 * Maps one delivery, retries until the inbox has stored it, and only then acks it. The ack policy, the hold limit or a
 * stop can end this earlier. The hold limit counts from `takenAtMs`, the monotonic time of receipt. The success path
 * costs one promise, since thousands of deliveries arrive per second.
 */
export function ingestDelivery(
  delivery: Delivery,
  context: IngestContext,
  takenAtMs: number,
  position?: KeyPosition,
): Promise<SettlementTerminal> {
  const arrival: Arrival = { delivery, position, takenAtMs, givenUp: context.outage.givenUp }
  try {
    const mapped = (position && context.ahead.resultOf(position)) ?? context.map(delivery)
    if (mapped === 'stored')
      return new Promise((ended) => {
        acknowledge([{ delivery, ended }], context)
      })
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

/** A received delivery, before it is mapped. */
interface Arrival {
  readonly position?: KeyPosition | undefined
  readonly delivery: Delivery
  readonly takenAtMs: number
  /** Aborts when the deliveries of its subscription must be requeued. A later subscription gets a new signal. */
  readonly givenUp: AbortSignal
}

function acceptFirst(arrival: Arrival, item: Mapped, context: IngestContext): Promise<SettlementTerminal> {
  if (item === 'ignored') return ignore(arrival.delivery, context)
  return new Promise((resolve) => {
    context.acceptor.accept(new FirstAttempt(arrival, item, resolve, context))
  })
}

function ignore(delivery: Delivery, { options, budget }: IngestContext): Promise<SettlementTerminal> {
  options.telemetry.count(transportInstruments.ignored, 1, { 'messaging.destination.name': options.source })
  return settleDelivery(delivery, { act: 'accept' }, budget)
}

/** A class, like all per-delivery state: V8 may allocate an object literal in the old generation. */
class FirstAttempt implements Ingesting {
  readonly delivery: Delivery
  readonly item: WriteItem
  readonly ended: Ingesting['ended']
  readonly #position: KeyPosition | undefined
  readonly #takenAtMs: number
  readonly #givenUp: AbortSignal
  readonly #context: IngestContext

  constructor(arrival: Arrival, item: WriteItem, ended: Ingesting['ended'], context: IngestContext) {
    this.delivery = arrival.delivery
    this.item = item
    this.ended = ended
    this.#position = arrival.position
    this.#takenAtMs = arrival.takenAtMs
    this.#givenUp = arrival.givenUp
    this.#context = context
  }

  successors(): Iterable<Successor> {
    return this.#position?.next === undefined ? [] : this.#context.ahead.successorsOf(this.#position)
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

/** Handles a failed first attempt: holds and retries the delivery, or applies the ack policy. */
async function holdDelivery(held: Held, context: IngestContext): Promise<SettlementTerminal> {
  const { delivery, takenAtMs, givenUp } = held
  const { options, outage, stopping, budget } = context
  const heldUntil = takenAtMs + options.holdLimitMs
  let item: Mapped | undefined = held.item
  let { error } = held
  let unavailable = false
  for (let attempt = 1; ; attempt++) {
    const failure = IngressAckPolicy.unwrapException(error)
    const metOutage = unavailable
    unavailable = isStoreOutage(failure)
    // Ignore a late failure of an abandoned delivery: the store may be back, and no delivery would be left to end the
    // outage.
    if (unavailable && !givenUp.aborted) outage.began()
    // A delivery that saw the outage ends it on any other result, since no other delivery may be left to do so.
    else if (metOutage && !unavailable) outage.ended()
    const isHeld = isLiteBusError(failure, 'STORE_UNAVAILABLE', 'DUPLICATE_IN_FLIGHT')
    if (!isHeld) return byPolicy(held, error, context)
    if (missingKeyOf(failure) !== undefined)
      context.lines.tell('missing key', (count) => {
        options.logger.warn('messages wait for an encryption key', {
          source: options.source,
          count,
          ...errorFields(failure),
        })
      })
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
    if (item === 'ignored') return ignore(delivery, context)
    const answer = await acceptHeld(delivery, item, context)
    if ('ended' in answer) return answer.ended
    error = answer.failed
  }
}

type HeldAnswer =
  { readonly ended: SettlementTerminal | Promise<SettlementTerminal> } | { readonly failed: unknown }

/** Retries the accept of a held delivery. */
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

/** A function, so that TypeScript does not narrow a value that changes across awaits. */
function isAborted(signal: AbortSignal): boolean {
  return signal.aborted
}

/** Callbacks and schemas are application code: a hung call must not hold a delivery forever. */
function mappedInTime<T>(
  mapping: Promise<T>,
  { clock, executionBudgetMs: limitMs }: ResolvedIngressOptions,
): Promise<T> {
  const onLate = (): Error =>
    new DOMException(`Reading the delivery did not finish within ${String(limitMs)} ms`, 'TimeoutError')
  return withTimeout(mapping, { clock, limitMs, onLate })
}

/** Requeues or discards as the ack policy says; with `storeEverything`, stores instead of discarding. */
function byPolicy(held: Held, error: unknown, context: IngestContext): Promise<SettlementTerminal> {
  const { delivery, takenAtMs, givenUp } = held
  if (isNewerVersion(error)) return context.deployment.wait(delivery, { takenAtMs, givenUp })
  const isKept = held.item?.contract === unreadableContract
  if (isKept || IngressAckPolicy.shouldRequeue(error, context.options.requeueOnFailure))
    return requeue(delivery, error, context)
  return belongsInInbox(delivery, error, context.options)
    ? keepUnreadable({ delivery, takenAtMs, givenUp }, context)
    : context.discarder.discard(delivery, error, takenAtMs)
}

/** An oversized body goes to the broker's dead-letter queue if there is one, so that the limit protects the store. */
function belongsInInbox({ message }: Delivery, error: unknown, options: ResolvedIngressOptions): boolean {
  if (!options.storeEverything) return false
  if (isLiteBusError(error) && error.deliveryFault?.part === 'authorization') return false
  return (
    !isOversize(message, options.maxMessageBytes) ||
    !options.transport.capabilitiesOf(options.source).nativeDeadLetter
  )
}

async function keepUnreadable(arrival: Arrival, context: IngestContext): Promise<SettlementTerminal> {
  const { delivery, takenAtMs } = arrival
  const { options } = context
  try {
    // Mapping may have failed before the delivery was authorized.
    await mappedInTime(authorize(delivery, options), options)
  } catch (error) {
    return IngressAckPolicy.shouldRequeue(error, true)
      ? requeue(delivery, error, context)
      : context.discarder.discard(delivery, error, takenAtMs)
  }
  return unreadableItem(delivery, options).then(
    (item) => acceptFirst(arrival, item, context),
    (error: unknown) => requeue(delivery, error, context),
  )
}

function requeue(
  delivery: Delivery,
  error: unknown,
  { options, end, requeues }: IngestContext,
): Promise<SettlementTerminal> {
  requeues.wentBack(delivery, error)
  // If the broker has no delivery count, the transport carries this attempt count across the requeue.
  const attempt = delivery.deliveryCount ?? (delivery.attempt ?? 0) + 1
  const delayMs = backoffDelayMs(attempt, options.requeueBackoff, options.random)
  return end.giveBack(delivery, { failure: classifyFailure(error), delayMs, attempt })
}
