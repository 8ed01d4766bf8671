import {
  wireHeaders,
  type Clock,
  type Failure,
  type Logger,
  type Telemetry,
  type Transport,
} from '@litebus/core'
import {
  backoffDelayMs,
  isolateTelemetry,
  maxTimerMs,
  publishFailures,
  sleep,
  hopHeaders,
  transportInstruments,
  type BoundedLines,
  type OptionShape,
  type OutboundMessage,
  type PublishOutcome,
  withTimeout,
} from '@litebus/core/adapter'
import { isolateLogger, portRules, readOptions, recordedPublisher } from '@litebus/core/internal'
import { createGivingUp } from './giving-up.ts'
import { untilProbed, type Intake } from './intake.ts'

/**
 * How a handoff ended.
 *
 * - `confirmed`: the broker has the copy, the original may be settled.
 * - `failed`: the hold limit was reached, a stop began or the original was lost; the original must be requeued.
 * - `cancelled`: interrupted by a stop or by the loss of the original, and the broker may have the copy; do not settle.
 * - `unpublishable`: the copy can never be published, not even without its headers, and no part of it was sent.
 */
export type HandoffResult = 'confirmed' | 'failed' | 'cancelled' | 'unpublishable'

/** Publishes a retry or dead-letter copy, retrying until it is confirmed or the original's hold limit is reached. */
export interface Handoff {
  /**
   * Every retry publishes the same copy, so that the destination can deduplicate it. If the copy can never be
   * published, `whenRefused: 'hold'` (the default) keeps holding the original, and `'answer'` returns `unpublishable`.
   *
   * A copy rejected for its size or headers is republished without application headers, unless `mayStrip` is false: a
   * retried handler must see the same headers as on its first attempt. Retries end once `isLost` reports that the
   * original is lost.
   */
  deliver(
    copy: OutboundMessage,
    heldUntil: number,
    options?: {
      readonly whenRefused?: 'hold' | 'answer'
      readonly mayStrip?: boolean
      readonly isLost?: () => boolean
    },
  ): Promise<HandoffResult>
}

/** Options of a handoff. */
interface HandoffOptions {
  /** The broker. */
  readonly transport: Transport
  /** Paused while a handoff is failing; suspended when the hold limit is reached. */
  readonly intake: Pick<Intake, 'pause' | 'resume' | 'suspend'>
  /** How long one publish may take. */
  readonly publishTimeoutMs: number
  /** Aborts when the consumer stops. */
  readonly stopping: AbortSignal
  /** Aborts when the grace period of a stop ends. */
  readonly forcing: AbortSignal
  /** Returns the signal that aborts when the current deliveries are revoked. @defaultValue they never are */
  readonly revoked?: () => AbortSignal
  /** Where log lines go. */
  readonly logger: Logger
  /** Rate-limits log lines. @defaultValue a line for each copy */
  readonly lines?: BoundedLines
  /** Where measurements go. */
  readonly telemetry: Telemetry
  /** The clock. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

const shape: OptionShape<HandoffOptions> = {
  transport: portRules.transport,
  intake: { members: ['pause', 'resume', 'suspend'] },
  publishTimeoutMs: 'any?',
  stopping: 'object',
  forcing: 'object',
  revoked: 'function?',
  logger: { ...portRules.logger, optional: false },
  lines: { members: ['tell'], optional: true },
  telemetry: { ...portRules.telemetry, optional: false },
  clock: { ...portRules.clock, optional: false },
  random: 'function',
}

/** Refusals of the message itself, before anything was sent. */
const refusals: ReadonlySet<string> = new Set(['HEADER_INVALID', 'MESSAGE_TOO_LARGE'])
const waits = { initialDelayMs: 200, multiplier: 2, maxDelayMs: 30_000, jitter: 'equal' } as const
/** Extra wait for a publish to return after its signal was aborted. */
const afterAbortMs = 5000
const unanswered: PublishOutcome = {
  status: 'ambiguous',
  failure: { category: 'UNKNOWN', code: 'PUBLISH_UNANSWERED' },
}

/** A handoff in progress. */
interface OpenHop {
  /** The copy to publish, possibly stripped. */
  copy: OutboundMessage
  /** Whether application headers may be stripped. */
  readonly mayStrip: boolean
  /** Whether application headers have been stripped. */
  stripped: boolean
  /** Monotonic time until which the original may be held. */
  readonly heldUntil: number
  /** Aborts when the original's subscription is given up; unaffected by later subscriptions. */
  readonly givenUp: AbortSignal
  /** Aborts when the original is revoked. The broker redelivers it, so another copy would be a duplicate. */
  readonly revoked: AbortSignal
  /** Whether this original was lost individually, for example because its lock expired. */
  readonly isLost: (() => boolean) | undefined
  /** Whether the caller has a fallback for an unpublishable copy. */
  readonly answersRefusal: boolean
}

type Unconfirmed = Exclude<PublishOutcome, { readonly status: 'confirmed' }>

/** Whether stripping the headers might avoid this rejection. */
function mayFitStripped(outcome: PublishOutcome): boolean {
  return outcome.status === 'rejected' && refusals.has(outcome.failure.code)
}

/** Whether the body is too large. Other rejections of a stripped copy are due to the destination name. */
function isUnpublishable(outcome: PublishOutcome): boolean {
  return outcome.status === 'rejected' && isTooLarge(outcome.failure)
}

function isRefusedForGood({ answersRefusal, mayStrip }: OpenHop, outcome: PublishOutcome): boolean {
  return answersRefusal && (mayStrip ? isUnpublishable(outcome) : mayFitStripped(outcome))
}

function isTooLarge({ code }: Failure): boolean {
  return code === publishFailures.messageTooLarge.code
}

/** Creates the `Handoff` of one source. */
export function createHandoff(given: HandoffOptions): Handoff {
  const read = readOptions('handoff', given, { shape, open: true })
  const options = {
    ...read,
    logger: isolateLogger(read.logger),
    telemetry: isolateTelemetry(read.telemetry),
  }
  const { transport, intake, stopping, forcing, logger, lines, telemetry, clock, random } = options
  const publisher = recordedPublisher(transport.publisher, { ...options, system: transport.system })
  let failing = 0
  const givingUp = createGivingUp(intake)

  const publish = async (copy: OutboundMessage): Promise<PublishOutcome> => {
    const controller = new AbortController()
    const abort = (): void => {
      controller.abort()
    }
    const timer = clock.schedule(options.publishTimeoutMs, abort)
    if (forcing.aborted) abort()
    forcing.addEventListener('abort', abort, { once: true })
    try {
      const publishing = publisher.publish([copy], { signal: controller.signal })
      const [outcome] = await withTimeout(publishing, {
        clock,
        limitMs: options.publishTimeoutMs + afterAbortMs,
      })
      return outcome ?? unanswered
    } catch {
      return unanswered
    } finally {
      timer.cancel()
      forcing.removeEventListener('abort', abort)
    }
  }
  const begin = (destination: string, failure: Failure): void => {
    failing += 1
    if (failing > 1) return
    intake.pause('handoff')
    const { category, code } = failure
    logger.error('handoff failed: intake is paused while the handoff is retried', {
      destination,
      category,
      code,
    })
  }
  const end = (): void => {
    failing -= 1
    if (failing > 0) return
    intake.resume('handoff')
    logger.info('no handoff is failing any more')
  }
  const giveUp = ({ destination, delayMs }: OutboundMessage, lastFailure: Failure): void => {
    if (isTooLarge(lastFailure)) {
      logger.error(
        'a copy can never be published: deliveries are requeued, and intake is suspended until the consumer restarts; raise the size limit of the destination, or give the source its own dead-letter queue',
        { destination, code: lastFailure.code },
      )
      // Do not resubscribe: redeliveries would exhaust the delivery limit, and the broker would drop the message.
      givingUp.giveUp((signal) => sleep(clock, maxTimerMs, signal))
      return
    }
    logger.error(
      'a retry or dead-letter copy was not confirmed within the hold limit: deliveries are requeued',
      { destination },
    )
    givingUp.giveUp(async (signal) => {
      const probe = (): Promise<void> =>
        transport.probe(destination, delayMs === undefined ? {} : { delayMs })
      await untilProbed({ probe, waits, clock, random }, signal)
    })
  }
  const tellStripped = ({ messageId, destination }: OutboundMessage): void => {
    const write = (count: number): void => {
      logger.warn(
        'a copy is published without the headers of the application: the broker rejected the full copy',
        {
          messageId,
          destination,
          count,
        },
      )
    }
    if (lines === undefined) write(1)
    else lines.tell(`stripped ${destination}`, write)
  }
  /** Publishes the copy; if it is rejected for its size or headers, strips it (if allowed) and publishes again. */
  const publishAnyForm = async (hop: OpenHop): Promise<PublishOutcome> => {
    const outcome = await publish(hop.copy)
    if (!hop.mayStrip || !mayFitStripped(outcome) || hop.stripped) return outcome
    // An unchanged copy would be rejected again, and holding the original would block later messages forever.
    hop.copy = bareCopy(hop.copy)
    hop.stripped = true
    tellStripped(hop.copy)
    return publish(hop.copy)
  }
  /** Retries until the copy is confirmed, the hold limit is reached, the original is lost, or the consumer stops. */
  const goOn = async (hop: OpenHop, first: Unconfirmed): Promise<HandoffResult> => {
    let last = first
    let mayBeTaken = first.status === 'ambiguous'
    const ended = (): HandoffResult | undefined => {
      if (forcing.aborted) return mayBeTaken ? 'cancelled' : 'failed'
      return hop.givenUp.aborted || (stopping.aborted && !mayBeTaken) ? 'failed' : undefined
    }
    for (let attempt = 1; ended() === undefined; attempt++) {
      if (isRefusedForGood(hop, last) && !mayBeTaken) return 'unpublishable'
      const left = hop.heldUntil - clock.monotonic()
      if (left <= 0) {
        giveUp(hop.copy, last.failure)
        break
      }
      const wakers = [stopping.aborted ? forcing : stopping, hop.givenUp, hop.revoked]
      const delayMs = Math.min(left, backoffDelayMs(attempt, waits, random))
      await sleep(clock, delayMs, AbortSignal.any(wakers))
      if (ended() !== undefined) break
      if (hop.revoked.aborted || hop.isLost?.() === true) return mayBeTaken ? 'cancelled' : 'failed'
      const outcome = await publishAnyForm(hop)
      if (outcome.status === 'confirmed') return 'confirmed'
      mayBeTaken ||= outcome.status === 'ambiguous'
      last = outcome
    }
    return ended() ?? 'failed'
  }
  const handOff = async (hop: OpenHop): Promise<HandoffResult> => {
    const first = await publishAnyForm(hop)
    if (first.status === 'confirmed') return 'confirmed'
    if (isRefusedForGood(hop, first)) return 'unpublishable'
    begin(hop.copy.destination, first.failure)
    try {
      return await goOn(hop, first)
    } finally {
      end()
    }
  }
  const tellRefusal = ({ copy }: OpenHop): void => {
    const { destination, body } = copy
    logger.error(
      'a copy can never be published: its original is dead-lettered if possible, and otherwise discarded',
      {
        destination,
        bytes: body.byteLength,
      },
    )
  }
  return {
    async deliver(copy, heldUntil, { whenRefused = 'hold', mayStrip = true, isLost } = {}) {
      const startedAt = clock.monotonic()
      const answersRefusal = whenRefused === 'answer'
      const signals = { givenUp: givingUp.signal, revoked: options.revoked?.() ?? forcing }
      const hop = { copy, heldUntil, ...signals, isLost, answersRefusal, mayStrip, stripped: false }
      const result = await handOff(hop)
      if (result === 'unpublishable') tellRefusal(hop)
      telemetry.record(transportInstruments.handoffDuration, clock.monotonic() - startedAt, {
        outcome: result,
      })
      return result
    },
  }
}

/** Longest id and header value that every broker takes, in bytes. */
const maxBytes = 255
const kept: ReadonlySet<string> = new Set([
  ...Object.values(hopHeaders),
  wireHeaders.contractName,
  wireHeaders.contractVersion,
  wireHeaders.messageId,
])

/**
 * Strips a copy that the broker rejects down to its body and its hop, contract and id headers. An overlong message id
 * is replaced by the hop's deduplication id, so that duplicates are still recognised.
 */
export function bareCopy(copy: OutboundMessage): OutboundMessage {
  const headers = Object.fromEntries(
    Object.entries(copy.headers).filter(
      ([name, value]) => kept.has(name) && Buffer.byteLength(value) <= maxBytes,
    ),
  )
  const messageId =
    Buffer.byteLength(copy.messageId) <= maxBytes
      ? copy.messageId
      : (copy.deduplicationId ?? crypto.randomUUID())
  return { ...copy, messageId, headers }
}
