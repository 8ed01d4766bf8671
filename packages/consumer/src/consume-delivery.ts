import { createHash } from 'node:crypto'
import type { ErrorContext, Failure, InboundMessage } from '@litebus/core'
import {
  backoffDelayMs,
  clampTimerMs,
  classifyFailure,
  decideRetry,
  readHeaders,
  recognize,
  sleep,
  type Delivery,
  type ReturnOptions,
  type WireMetadata,
} from '@litebus/core/adapter'
import {
  admit,
  headerBoundsHold,
  isOversize,
  attemptOf,
  type Attempt,
  type SettlementTerminal,
  messageIdOf,
  settleDelivery,
} from '@litebus/delivery'
import type { ConsumeContext } from './consume-context.ts'
import type { ResolvedConsumerOptions } from './consumer-options.ts'
import { handOff, park, type Failed } from './park-delivery.ts'
import { runHandler } from './run-handler.ts'

interface Admitted {
  /** As it is handled; copies are made of what was delivered. */
  readonly message: InboundMessage
  readonly metadata: WireMetadata
  readonly attempt: Attempt
}

const unhandled = { attempt: 1, copies: 0, delayMs: 0 } as const
const overLimit: Failure = { category: 'UNKNOWN', code: 'DELIVERY_LIMIT_EXCEEDED' }

/** Pause before a delivery comes again for which `contractOf` threw. */
const faultDelayMs = 1000

/** Admits, handles and settles one delivery. */
export async function consumeDelivery(
  delivery: Delivery,
  context: ConsumeContext,
): Promise<SettlementTerminal> {
  const { options } = context
  const isOverLimit = (delivery.deliveryCount ?? 1) > options.maxDeliveries
  const oversize = isOversize(delivery.message, options.maxMessageBytes)
  let message: InboundMessage
  try {
    message = oversize ? delivery.message : recognize(delivery.message, options.contractOf)
  } catch (error) {
    // What this callback throws says nothing about the delivery: it goes back, as often as after any fault here.
    const faults = context.countContractFault(delivery, error)
    if (!isOverLimit && faults <= options.maxDeliveries)
      return settleDelivery(delivery, { act: 'return', options: { delayMs: faultDelayMs } }, context.budget)
    return park(delivery, { ...unhandled, messageId: messageIdOf(delivery), failure: overLimit }, context)
  }
  const messageId = idOf(delivery, message)
  const admitted = readDelivery(delivery, message, options)
  if ('refused' in admitted) {
    const sanitized = !oversize || !headerBoundsHold(message.headers)
    const refused = { ...unhandled, messageId, failure: admitted.refused, sanitized }
    return park(delivery, refused, { ...context, nativeFirst: oversize })
  }
  const { attempt, metadata } = admitted
  context.tellOmitted(metadata, messageId)
  if (isOverLimit) return park(delivery, { ...attempt, messageId, failure: overLimit, delayMs: 0 }, context)
  const { suspects, stopping } = context
  const revoked = context.revoked()
  const endTurn = suspects.includes(delivery)
    ? await suspects.turn(delivery, AbortSignal.any([stopping, revoked]))
    : undefined
  try {
    // A stop ends the wait of all suspects at once.
    if (endTurn !== undefined && stopping.aborted)
      return await settleDelivery(delivery, { act: 'return' }, context.budget)
    return await handleUntilSettled(delivery, { ...admitted, messageId, revoked, endTurn }, context)
  } finally {
    endTurn?.()
    context.outage?.release(delivery)
  }
}

/** Longest id that every broker takes, in bytes. */
const maxIdBytes = 255

/** Copies carry the id that `contractOf` names, so one that a broker might refuse is replaced by its hash. */
function idOf(delivery: Delivery, message: InboundMessage): string {
  const { messageId: named = '' } = message
  const isTooLong = message.messageId !== delivery.message.messageId && Buffer.byteLength(named) > maxIdBytes
  return isTooLong
    ? `sha256:${createHash('sha256').update(named).digest('hex')}`
    : messageIdOf({ ...delivery, message })
}

/** What the headers say, or why they are refused; any refusal is the fault of the delivery. */
function readDelivery(
  delivery: Delivery,
  message: InboundMessage,
  { maxMessageBytes, trustApplicationHeaders, clock }: ResolvedConsumerOptions,
): Admitted | { readonly refused: Failure } {
  try {
    admit(delivery.message, maxMessageBytes)
    const metadata = readHeaders(message, { trustApplicationHeaders, nowMs: clock.now() })
    return { message, metadata, attempt: attemptOf(delivery) }
  } catch (error) {
    return { refused: { ...classifyFailure(error), category: 'VALIDATION' } }
  }
}

interface Handling extends Admitted {
  readonly messageId: string
  /** Aborts when this delivery is lost. */
  readonly revoked: AbortSignal
  /** Lets the next suspect run, where this delivery is one. */
  readonly endTurn: (() => void) | undefined
}

async function handleUntilSettled(
  delivery: Delivery,
  { message, messageId, metadata, attempt: first, revoked, endTurn }: Handling,
  context: ConsumeContext,
): Promise<SettlementTerminal> {
  const { options, stopping, forcing, underWay } = context
  const name = JSON.stringify([delivery.deliveryId ?? messageId, metadata.contractName])
  for (let attempt = first; ;) {
    const formerId = messageId === delivery.identity ? delivery.formerIdentity : undefined
    const run = {
      message,
      metadata,
      messageId,
      formerId,
      attempt: attempt.attempt,
      stopping,
      forcing,
      revoked,
      delivery,
    }
    const outcome = await (context.dedup === undefined
      ? underWay.run(name, run, () => runHandler(run, context.handlers, options))
      : context.dedup.run(run, context.takenAtMs + options.holdLimitMs))
    if (outcome.kind === 'succeeded') context.timeouts?.succeeded()
    if (outcome.kind === 'succeeded' || outcome.kind === 'duplicate') {
      return settleDelivery(delivery, { act: 'accept' }, context.budget)
    }
    // A success keeps its turn until it is acked, since the next suspect may end the process. Nothing else does.
    endTurn?.()
    if (outcome.kind === 'awaited') {
      return context.deployment.wait(delivery, { takenAtMs: context.takenAtMs, attempt })
    }
    // What was lost comes again: a copy of it would be one too many.
    if (outcome.kind !== 'failed' || revoked.aborted) {
      const delayMs = outcome.kind === 'heldTooLong' ? heldTooLongDelayMs : 0
      return settleDelivery(delivery, { act: 'return', options: { delayMs } }, context.budget)
    }
    attempt = { ...attempt, firstFailureAt: attempt.firstFailureAt ?? new Date(options.clock.now()) }
    const delayMs = clampTimerMs(
      outcome.retryAfterMs ?? backoffDelayMs(attempt.attempt, context.retry.backoff, options.random),
    )
    const failed: Failed = { ...attempt, messageId, failure: outcome.failure, delayMs }
    const { error, failure } = outcome
    const contract = { name: metadata.contractName, version: metadata.contractVersion }
    const { tenantId, correlationId } = metadata
    const about = {
      messageId,
      contract,
      attempt: attempt.attempt,
      failure,
      ...(tenantId === undefined ? {} : { tenantId }),
      ...(correlationId === undefined ? {} : { correlationId }),
    }
    const terminal = await meet(delivery, failed, context, (next) => {
      if (error !== undefined) options.onError(error, { ...about, next })
    })
    if (terminal === 'nextAttempt') attempt = { ...attempt, attempt: attempt.attempt + 1 }
    else if (terminal !== 'sameAttempt') return terminal
  }
}

function isLost(delivery: Delivery): boolean {
  return delivery.isLost?.() === true
}

/**
 * Does what the decision engine says. `nextAttempt` runs the handler once more here; so does `sameAttempt`, after an
 * attempt that an outage of a dependency took, which is given back.
 */
async function meet(
  delivery: Delivery,
  failed: Failed,
  context: ConsumeContext,
  decided: (next: ErrorContext['next']) => void,
): Promise<SettlementTerminal | 'nextAttempt' | 'sameAttempt'> {
  const { options, retry, budget } = context
  if (isLost(delivery)) {
    decided('retry')
    return settleDelivery(delivery, { act: 'return' }, budget)
  }
  const { orderedStream, pausable } = options.transport.capabilitiesOf(options.source)
  const copies = retry.retryDestination ?? options.source
  const { delayedDelivery, maxDelayMs } = options.transport.capabilitiesOf(copies)
  const { action, step } = decideRetry({
    category: failed.failure.category,
    attempt: failed.attempt,
    profile: retry,
    capabilities: { orderedStream, delayedDelivery },
  })
  // What is permanent by its category parks in any case: waiting does not change it.
  const waits = action === 'deadLetter' && step !== 1 && standsStill(failed, context)
  decided((action === 'deadLetter' && !waits) || action === 'reject' ? 'deadLetter' : 'retry')
  switch (action) {
    case 'deadLetter':
      return waits ? waitOutOutage(delivery, failed, context) : park(delivery, failed, context)
    case 'reject':
      return park(delivery, failed, { ...context, nativeFirst: true })
    case 'pauseAndRetry':
      return pausable
        ? settleDelivery(delivery, { act: 'return', options: carried(failed) }, budget)
        : retryHere(delivery, failed, context)
    case 'publishToRetryDestination': {
      // What the broker cannot delay, all of it where it delays nothing, is waited for here: no copy is early.
      const restMs = failed.delayMs - (delayedDelivery ? maxDelayMs : 0)
      if (restMs > 0 && ((await waitHere(restMs, context)) === 'interrupted' || isLost(delivery)))
        return settleDelivery(delivery, { act: 'return' }, budget)
      return handOff(delivery, { kind: 'retry', destination: copies, failed }, context)
    }
    case 'retryInline':
      return retryHere(delivery, failed, context)
  }
}

/** Pause before the broker may deliver again what was held for as long as it may. */
const heldTooLongDelayMs = 1000

/** Waits here, with what comes behind it in its lane. What may not be held for so long goes back once. */
async function retryHere(
  delivery: Delivery,
  failed: Failed,
  context: ConsumeContext,
): Promise<SettlementTerminal | 'nextAttempt'> {
  const waited = await waitHere(failed.delayMs, context)
  if (waited === 'inFull') return 'nextAttempt'
  const delayMs = waited === 'interrupted' ? 0 : heldTooLongDelayMs
  return settleDelivery(delivery, { act: 'return', options: carried({ ...failed, delayMs }) }, context.budget)
}

/** Waits as long as it may hold the delivery, unless a stop or the loss of the delivery interrupts it. */
async function waitHere(
  delayMs: number,
  { options: { clock, holdLimitMs }, stopping, revoked, takenAtMs }: ConsumeContext,
): Promise<'inFull' | 'toHoldLimit' | 'interrupted'> {
  const leftMs = Math.max(0, takenAtMs + holdLimitMs - clock.monotonic())
  const interrupted = AbortSignal.any([stopping, revoked()])
  await sleep(clock, Math.min(delayMs, leftMs), interrupted)
  if (interrupted.aborted) return 'interrupted'
  return delayMs <= leftMs ? 'inFull' : 'toHoldLimit'
}

/** What the transport carries across a return. */
function carried({ delayMs, attempt, copies, firstFailureAt }: Failed): ReturnOptions {
  return {
    delayMs,
    // What copies made is in the header of the message and must not be counted twice.
    attempt: attempt - copies,
    ...(firstFailureAt === undefined ? {} : { firstFailureAt }),
  }
}

/** Whether a message may not be parked now, because others were for want of an answer. */
function standsStill({ failure }: Failed, { timeouts }: ConsumeContext): boolean {
  return timeouts !== undefined && timeouts.applies(failure.category) && !timeouts.take()
}

async function waitOutOutage(
  delivery: Delivery,
  { failure }: Failed,
  { options, outage, takenAtMs, budget }: ConsumeContext,
): Promise<SettlementTerminal | 'sameAttempt'> {
  const answer = await outage?.hold(delivery, failure, takenAtMs + options.holdLimitMs)
  return answer === 'again' ? 'sameAttempt' : settleDelivery(delivery, { act: 'return' }, budget)
}
