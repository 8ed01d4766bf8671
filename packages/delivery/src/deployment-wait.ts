import { wireHeaders, type Clock, type Failure, type Logger, type Transport } from '@litebus/core'
import {
  backoffDelayMs,
  clampTimerMs,
  portRules,
  readLenientText,
  readOptions,
  sleep,
  type BoundedLines,
  type Delivery,
  type GivenUpLog,
  type OptionShape,
  type TransportCapabilities,
} from '@litebus/core/adapter'
import { messageIdOf } from './admission.ts'
import type { Attempt } from './attempt.ts'
import type { SettlementTerminal } from './ledger.ts'
import { createQueueEnd, movedAfter } from './queue-end.ts'
import { settleDelivery, type SettlementBudget } from './settle-delivery.ts'

/** Keeps deliveries whose version is newer than any known here until somebody knows it. */
export interface DeploymentWait {
  /**
   * Gives one back after a pause that grows, or holds it where the source would soon keep it no longer. No attempt is
   * spent.
   */
  wait(delivery: Delivery, arrival: AwaitedArrival): Promise<SettlementTerminal>
}

/** When and how an awaited delivery came. */
export interface AwaitedArrival {
  /** When it came, by the monotonic clock. */
  readonly takenAtMs: number
  /** Where its message stands in its attempts. @defaultValue at the first one */
  readonly attempt?: Pick<Attempt, 'copies' | 'firstFailureAt'>
  /** Aborts when what came with it must go back. @defaultValue only a stop does that */
  readonly givenUp?: AbortSignal
}

/** What it works with. */
export interface DeploymentWaitOptions {
  /** The broker. */
  readonly transport: Pick<Transport, 'capabilitiesOf' | 'publisher'>
  /** Queue, topic or subscription. */
  readonly source: string
  /** Most deliveries held at a time; half of them may wait here. */
  readonly maxInFlight: number
  /** How long one delivery may be held. */
  readonly holdLimitMs: number
  /** Deliveries after which a message is kept no longer, where the source has no limit of its own. */
  readonly maxDeliveries?: number
  /** How long the publish of a copy may take. */
  readonly publishTimeoutMs: number
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Says which signal aborts when what comes now is revoked. */
  readonly revoked: () => AbortSignal
  /** Settlement budget. */
  readonly budget: SettlementBudget
  /** Told what is left beside a copy. */
  readonly givenUp: GivenUpLog
  /** Where log lines go. */
  readonly logger: Logger
  /** Bounds them. */
  readonly lines: BoundedLines
  /** Time. */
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
/** Returns that are left over for what else may spend them: a crash, a lost channel. */
const spared = 2
const failure: Failure = { category: 'CONFIGURATION', code: 'CONTRACT_NOT_REGISTERED' }

/** Starts with nothing awaited. */
export function createDeploymentWait(given: DeploymentWaitOptions): DeploymentWait {
  const options = readOptions('deployment wait', given, { shape, open: true })
  const { transport, source, maxInFlight, stopping, budget, logger, clock, random } = options
  const room = Math.floor(maxInFlight / 2)
  let firstAt: number | undefined
  let waiting = 0
  /** Whether the last copy was not taken: a consumer need not have the right to publish to its source. */
  let isMoveRefused = false

  const tell = (delivery: Delivery): void => {
    // Registered here, so that it is no word of a publisher.
    const contract = readLenientText(delivery.message.headers, wireHeaders.contractName)
    options.lines.tell(`awaited ${contract ?? ''}`, (count) => {
      logger.warn(
        'messages wait for a deployment: their version is newer than any that is registered here; deploy the service that knows it',
        { source, contract, ...failure, messageId: messageIdOf(delivery), count },
      )
    })
  }
  /** Grows with time as well: copies, and brokers that do not count, would begin with the first pause each time. */
  const pauseMs = ({ deliveryCount = 1 }: Delivery): number => {
    firstAt ??= clock.monotonic()
    const waitedS = (clock.monotonic() - firstAt) / 1000
    const attempt = Math.max(deliveryCount, 1 + Math.floor(Math.log2(1 + waitedS)))
    return backoffDelayMs(attempt, pauses, random)
  }
  const returnsLeft = ({ deliveryCount = 1 }: Delivery): number => {
    const { undeclaredDeliveryLimit, deliveryLimit = undeclaredDeliveryLimit } =
      transport.capabilitiesOf(source)
    const limit = deliveryLimit ?? Number.POSITIVE_INFINITY
    // One that comes more often than `maxDeliveries` is parked before it is looked into.
    return Math.min(limit, (options.maxDeliveries ?? Number.POSITIVE_INFINITY) - 1) - (deliveryCount - 1)
  }
  const end = createQueueEnd(options)
  const moveToEnd = async (delivery: Delivery, { attempt }: AwaitedArrival): Promise<SettlementTerminal> => {
    const terminal = await end.move(delivery, {
      failure,
      delayMs: pauseMs(delivery),
      ...(attempt === undefined ? {} : { copies: attempt }),
    })
    isMoveRefused = terminal === 'returned'
    return terminal
  }
  /** A move that fails costs a delivery, so the last ones are not spent on it. */
  const isWorthMoving = (delivery: Delivery): boolean =>
    !isMoveRefused || !delivery.redelivered || returnsLeft(delivery) > spared
  return {
    async wait(delivery, arrival) {
      const { takenAtMs, givenUp } = arrival
      tell(delivery)
      const capabilities = transport.capabilitiesOf(source)
      const { perMessageAck, orderedStream, delayedDelivery, undeclaredDeliveryLimit } = capabilities
      const mayMove = takesCopies(capabilities)
      const mayMoveEarly = mayMove && !orderedStream && isWorthMoving(delivery)
      const revoked = options.revoked()
      const ends = AbortSignal.any([stopping, revoked, ...(givenUp === undefined ? [] : [givenUp])])
      const left = returnsLeft(delivery)
      if (waiting >= room && mayMoveEarly) {
        // Where the copy cannot be delayed, this keeps the source from going round as fast as it can.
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
        // Where a settlement is a place, going back would take everything behind it along: it waits where it is.
        if (left > spared && perMessageAck) {
          const delayMs = Math.min(pauseMs(delivery), options.holdLimitMs)
          return await settleDelivery(delivery, { act: 'return', options: { delayMs } }, budget)
        }
        await sleep(clock, clampTimerMs(takenAtMs + options.holdLimitMs - clock.monotonic()), ends)
        // One more return would be its last: rather out of order than gone.
        if (left <= 0 && mayMove && !revoked.aborted) return await moveToEnd(delivery, arrival)
        const delayMs = ends.aborted ? 0 : pauses.initialDelayMs
        return await settleDelivery(delivery, { act: 'return', options: { delayMs } }, budget)
      } finally {
        waiting -= 1
      }
    },
  }
}

/** Whether a copy at the end of a source can take the place of a delivery. */
function takesCopies({ perMessageAck, deduplication, receiveOnly = false }: TransportCapabilities): boolean {
  return perMessageAck && !deduplication && !receiveOnly
}
