import type { Failure } from '@litebus/core'
import type { Delivery, OutboundMessage } from '@litebus/core/adapter'
import { type SettlementTerminal, settleDelivery } from '@litebus/delivery'
import { type Attempt, type Hop, hopCopy, parkDelivery, reportGivenUp } from '@litebus/delivery/internal'
import { assumedCapabilities } from './assumed-capabilities.ts'
import type { ConsumeContext } from './consume-context.ts'
import { referringHandoff } from './reference-copy.ts'

/** A delivery that was not handled. */
export interface Failed extends Attempt {
  /** Id of its message. */
  readonly messageId: string
  /** Why it failed. */
  readonly failure: Failure
  /** Delay before another attempt. */
  readonly delayMs: number
  /** Its copy gets only the headers that LiteBus knows. */
  readonly sanitized?: boolean
}

type ParkContext = Pick<
  ConsumeContext,
  'options' | 'carries' | 'handoff' | 'budget' | 'takenAtMs' | 'givenUp' | 'missingPlace'
>

/** Dead-letters a delivery, or returns it where no dead-letter destination exists. See {@link parkDelivery}. */
export function park(
  delivery: Delivery,
  failed: Failed,
  context: ParkContext & { readonly nativeFirst?: boolean },
): Promise<SettlementTerminal> {
  const { options, budget, givenUp, missingPlace } = context
  const { source, holdLimitMs } = options
  const transport = assumedCapabilities(options)
  return parkDelivery(
    delivery,
    {
      ...failed,
      hop: deadLetterHop(failed, context),
      nativeFirst: context.nativeFirst === true,
      mayLose: false,
      heldUntil: context.takenAtMs + holdLimitMs,
    },
    {
      transport,
      source,
      handoff: referringHandoff(context.handoff, delivery),
      budget,
      givenUp,
      onMissingPlace: () => {
        missingPlace.met()
      },
    },
  )
}

/** A copy of a failed delivery to another destination. */
export interface HandoffRequest {
  /** Kind of the hop. */
  readonly kind: 'retry' | 'deadLetter'
  /** Where the copy goes. */
  readonly destination: string
  /** What failed. */
  readonly failed: Failed
}

/** Publishes a copy, and acks the original only after the copy is confirmed; otherwise requeues the original. */
export async function handOff(
  delivery: Delivery,
  request: HandoffRequest,
  context: ParkContext,
): Promise<SettlementTerminal> {
  const { options, handoff, budget, takenAtMs, givenUp } = context
  const { source, holdLimitMs } = options
  const transport = assumedCapabilities(options)
  const copyOf = (hop: Hop): OutboundMessage => hopCopy(delivery.message, request.failed.messageId, hop)
  const deadLetter = deadLetterHop(request.failed, context)
  const parksNatively = transport.capabilitiesOf(source).nativeDeadLetter
  const terminal = await settleDelivery(
    delivery,
    {
      act: request.kind,
      copy: copyOf(hopOf(request, context)),
      handoff: referringHandoff(handoff, delivery),
      heldUntil: takenAtMs + holdLimitMs,
      mayDiscard: parksNatively,
      parked: deadLetter && (() => copyOf(deadLetter)),
    },
    budget,
  )
  const destination = terminal === 'acked_dead_letter' ? deadLetter?.destination : request.destination
  reportGivenUp({ ...request.failed, terminal, place: source, destination, parksNatively }, givenUp)
  return terminal
}

function deadLetterHop(failed: Failed, context: ParkContext): Hop | undefined {
  const destination = context.options.retry.deadLetterDestination
  return destination === undefined ? undefined : hopOf({ kind: 'deadLetter', destination, failed }, context)
}

function hopOf({ kind, destination, failed }: HandoffRequest, { options, carries }: ParkContext): Hop {
  const { delayedDelivery, maxDelayMs } = options.transport.capabilitiesOf(destination)
  const now = new Date(options.clock.now())
  return {
    kind,
    destination,
    failure: failed.failure,
    attempt: failed.attempt,
    firstFailureAt: failed.firstFailureAt ?? now,
    lastFailureAt: now,
    sanitized: failed.sanitized === true,
    carries,
    ...(kind === 'retry' && delayedDelivery ? { delayMs: Math.min(failed.delayMs, maxDelayMs) } : {}),
  }
}
