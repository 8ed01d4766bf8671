import { wireHeaders, type Clock, type Failure, type Logger, type Transport } from '@litebus/core'
import {
  backoffDelayMs,
  errorFields,
  readLenientText,
  sleep,
  type BoundedLines,
  type Delivery,
  type GivenUpLog,
  type OptionShape,
  type TransportCapabilities,
} from '@litebus/core/adapter'
import { clampTimerMs, portRules, readOptions } from '@litebus/core/internal'
import { messageIdOf } from './admission.ts'
import type { Attempt } from './attempt.ts'
import type { SettlementTerminal } from './ledger.ts'
import { createQueueEnd, movedAfter } from './queue-end.ts'
import { settleDelivery, type SettlementBudget } from './settle-delivery.ts'

/** Defers deliveries whose contract version is too new, until a deployment supports it. */
export interface DeploymentWait {
  /** Requeues a delivery with backoff, or holds it if it is close to the delivery limit. Uses no attempt. */
  wait(delivery: Delivery, arrival: AwaitedArrival): Promise<SettlementTerminal>
}

/** The context in which a deferred delivery was received. */
interface AwaitedArrival {
  /** Monotonic time of receipt. */
  readonly takenAtMs: number
  /** The retry state of the message. @defaultValue first attempt */
  readonly attempt?: Pick<Attempt, 'copies' | 'firstFailureAt'>
  /** Aborts when the held deliveries of its subscription must be requeued. @defaultValue only a stop requeues them */
  readonly givenUp?: AbortSignal
  /** The error of an unavailable encryption key, if the delivery waits for that instead. */
  readonly keyError?: unknown
}

/** Options of {@link createDeploymentWait}. */
interface DeploymentWaitOptions {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf' | 'publisher'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Most deliveries held at a time; half of them may wait here. */
  readonly maxInFlight: number
  /** How long one delivery may be held. */
  readonly holdLimitMs: number
  /** Delivery limit to apply if the source has none of its own. */
  readonly maxDeliveries?: number
  /** How long the publish of a copy may take. */
  readonly publishTimeoutMs: number
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Returns the signal that aborts when the current deliveries are revoked. */
  readonly revoked: () => AbortSignal
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Logs originals that remain unresolved after their copy was published. */
  readonly givenUp: GivenUpLog
  /** Where log lines go. */
  readonly logger: Logger
  /** Rate-limits log lines. */
  readonly lines: BoundedLines
  /** The clock. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

const shape: OptionShape<DeploymentWaitOptions> = {
  transport: { members: ['capabilitiesOf', 'publisher'] },
  source: 'text',
  maxInFlight: 'any?',
  holdLimitMs: 'any?',
  maxDeliveries: 'any?',
  publishTimeoutMs: 'any?',
  stopping: 'object',
  revoked: 'function',
  budget: 'object',
  givenUp: { members: ['report', 'close'] },
  logger: { ...portRules.logger, optional: false },
  lines: { members: ['tell'] },
  clock: { ...portRules.clock, optional: false },
  random: 'function',
}

const pauses = { initialDelayMs: 1000, multiplier: 2, maxDelayMs: 5 * 60_000, jitter: 'equal' } as const
/** Redeliveries kept in reserve for crashes and lost channels. */
const spared = 2
const failure: Failure = { category: 'CONFIGURATION', code: 'CONTRACT_NOT_REGISTERED' }

/** Creates the {@link DeploymentWait} of one source. */
export function createDeploymentWait(given: DeploymentWaitOptions): DeploymentWait {
  const options = readOptions('deployment wait', given, { shape, open: true })
  const { transport, source, maxInFlight, stopping, budget, logger, clock, random } = options
  const room = Math.floor(maxInFlight / 2)
  let firstAt: number | undefined
  let waiting = 0
  /** Whether the last copy was not confirmed: a consumer may lack permission to publish to its source. */
  let isMoveRefused = false

  const tell = (delivery: Delivery): void => {
    // Safe to log: the contract name is a registered one, not arbitrary text from a publisher.
    const contract = readLenientText(delivery.message.headers, wireHeaders.contractName)
    options.lines.tell(`awaited ${contract ?? ''}`, (count) => {
      logger.warn(
        'messages wait for a deployment: their contract version is newer than any registered here; deploy a version of the service that supports it',
        { source, contract, ...failure, messageId: messageIdOf(delivery), count },
      )
    })
  }
  const tellOvertaken = (delivery: Delivery): void => {
    options.lines.tell('overtaken', (count) => {
      logger.error(
        'a message that waits for a deployment has reached the delivery limit: it was republished to the end of its ordered source, and later ones of its key overtake it',
        { source, ...failure, messageId: messageIdOf(delivery), count },
      )
    })
  }
  /** The backoff also grows with elapsed time, since copies reset the delivery count and some brokers have none. */
  const pauseMs = ({ deliveryCount = 1 }: Delivery): number => {
    firstAt ??= clock.monotonic()
    const waitedS = (clock.monotonic() - firstAt) / 1000
    const attempt = Math.max(deliveryCount, 1 + Math.floor(Math.log2(1 + waitedS)))
    return backoffDelayMs(attempt, pauses, random)
  }
  const returnsLeft = ({ deliveryCount = 1 }: Delivery, maxDeliveries = options.maxDeliveries): number => {
    const { undeclaredDeliveryLimit, deliveryLimit = undeclaredDeliveryLimit } =
      transport.capabilitiesOf(source)
    const limit = deliveryLimit ?? Number.POSITIVE_INFINITY
    // A message delivered more than `maxDeliveries` times is dead-lettered before it is parsed.
    return Math.min(limit, (maxDeliveries ?? Number.POSITIVE_INFINITY) - 1) - (deliveryCount - 1)
  }
  const end = createQueueEnd(options)
  const moveToEnd = async (delivery: Delivery, { attempt }: AwaitedArrival): Promise<SettlementTerminal> => {
    const terminal = await end.move(delivery, {
      failure,
      delayMs: pauseMs(delivery),
      ...(attempt === undefined ? {} : { copies: attempt }),
    })
    isMoveRefused = terminal === 'returned'
    if (terminal === 'acked_retry' && transport.capabilitiesOf(source).orderedStream) tellOvertaken(delivery)
    return terminal
  }
  /** A failed move counts towards the delivery limit, so do not use the last redeliveries on another try. */
  const isWorthMoving = (delivery: Delivery): boolean =>
    !isMoveRefused || !delivery.redelivered || returnsLeft(delivery) > spared
  /** A copy would be overtaken by the later messages of its key, which on an ordered source is better only than a loss. */
  const isMovedAtLimit = (delivery: Delivery, capabilities: TransportCapabilities): boolean => {
    const { orderedStream, nativeDeadLetter, parksBeyondLimit = nativeDeadLetter } = capabilities
    if (!orderedStream) return returnsLeft(delivery) <= 0
    return !parksBeyondLimit && returnsLeft(delivery, Number.POSITIVE_INFINITY) <= 0
  }
  return {
    async wait(delivery, arrival) {
      const { takenAtMs, givenUp } = arrival
      if (arrival.keyError === undefined) tell(delivery)
      else
        options.lines.tell('missing key', (count) => {
          logger.warn('messages wait for an encryption key', {
            source,
            count,
            ...errorFields(arrival.keyError),
          })
        })
      const capabilities = transport.capabilitiesOf(source)
      const { perMessageAck, orderedStream, delayedDelivery, undeclaredDeliveryLimit } = capabilities
      const mayMove = takesCopies(capabilities)
      const mayMoveEarly = mayMove && !orderedStream && isWorthMoving(delivery)
      const revoked = options.revoked()
      const ends = AbortSignal.any([stopping, revoked, ...(givenUp === undefined ? [] : [givenUp])])
      const left = returnsLeft(delivery)
      if (waiting >= room && mayMoveEarly) {
        // If the broker cannot delay the copy, wait here to avoid a tight republish loop.
        if (!delayedDelivery) await sleep(clock, pauses.initialDelayMs, ends)
        return ends.aborted
          ? settleDelivery(delivery, { act: 'return' }, budget)
          : moveToEnd(delivery, arrival)
      }
      const { deliveryCount = 1 } = delivery
      const mayBeDropped =
        undeclaredDeliveryLimit !== undefined && deliveryCount >= undeclaredDeliveryLimit * movedAfter
      if (mayBeDropped && mayMoveEarly) return moveToEnd(delivery, arrival)
      waiting += 1
      try {
        // With offset commits (no per-message ack), a return would redeliver all later messages too: hold it instead.
        if (left > spared && perMessageAck) {
          const delayMs = Math.min(pauseMs(delivery), options.holdLimitMs)
          return await settleDelivery(delivery, { act: 'return', options: { delayMs } }, budget)
        }
        // A message that cannot be moved has to make its last deliveries last, so it is held as long as the broker allows.
        const { maxHoldMs = options.holdLimitMs } = capabilities
        const holdMs = orderedStream && perMessageAck ? maxHoldMs : options.holdLimitMs
        await sleep(clock, clampTimerMs(takenAtMs + holdMs - clock.monotonic()), ends)
        if (mayMove && !revoked.aborted && isMovedAtLimit(delivery, capabilities))
          return await moveToEnd(delivery, arrival)
        const delayMs = ends.aborted ? 0 : pauses.initialDelayMs
        return await settleDelivery(delivery, { act: 'return', options: { delayMs } }, budget)
      } finally {
        waiting -= 1
      }
    },
  }
}

/** Whether a delivery can be replaced by a copy published to the tail of its source. */
function takesCopies({ perMessageAck, deduplication, receiveOnly = false }: TransportCapabilities): boolean {
  return perMessageAck && !deduplication && !receiveOnly
}
