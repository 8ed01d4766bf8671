import type { Clock, Logger, Telemetry } from '@litebus/core'
import {
  publishFailures,
  type OutboundMessage,
  type PublishOutcome,
  type TransportPublisher,
  createLogThrottle,
  withTimeoutOr,
} from '@litebus/core/adapter'
import { unroutedInstrument } from '@litebus/core/internal'
import { recountMs, type PublishedStream } from './published-stream.ts'

interface Guard {
  /** By destination. */
  readonly streams: ReadonlyMap<string, PublishedStream>
  /** Brings the streams up to date. */
  readonly inspect: () => Promise<void>
  /** The same, but only if one of these streams has lost its mark, or another instance has recorded a loss. */
  readonly checkRecently: (names: readonly string[]) => Promise<unknown>
  /** Whether the broker may have been replaced since then. */
  readonly hasReconnected: () => boolean
  readonly clock: Clock
  readonly logger: Logger
  readonly telemetry: Telemetry
}

/** The longest time that a publish waits for an inspection. */
const limitMs = 5000
const remindMs = 600_000

const uninspected: PublishOutcome = { status: 'unavailable', failure: publishFailures.connectionLost }

function held(retryAfterMs: number): PublishOutcome {
  return { status: 'unavailable', failure: { category: 'DEPENDENCY', code: 'STREAM_HELD' }, retryAfterMs }
}

/** Wraps a publisher so that the events of a lost stream stay in the outbox. Other messages pass. */
export function guardedPublisher(
  publisher: TransportPublisher,
  { streams, inspect, checkRecently, hasReconnected, clock, logger, telemetry }: Guard,
): TransportPublisher {
  const throttle = createLogThrottle(clock, remindMs)
  let hadOutage = false

  const isInDoubt = (stream: PublishedStream): boolean => stream.symptom !== undefined || hasReconnected()
  const refusalOf = ({ destination }: OutboundMessage): PublishOutcome | undefined => {
    const stream = streams.get(destination)
    if (stream === undefined) return undefined
    if (isInDoubt(stream)) return uninspected
    const { waitMs } = stream
    return waitMs > 0 ? held(waitMs) : undefined
  }
  const review = (
    { destination, messageId }: OutboundMessage,
    outcome: PublishOutcome,
    hadSubscribers: readonly PublishedStream[],
  ): PublishOutcome => {
    const stream = streams.get(destination)
    if (stream === undefined) return outcome
    if (outcome.status !== 'confirmed') {
      if (outcome.failure.code === publishFailures.destinationMissing.code) stream.symptom ??= 'missing'
      hadOutage ||= outcome.status !== 'rejected' && stream.state?.keepsEvents !== true
    } else if (outcome.unrouted !== true) {
      // A failed write is repeated after the notes have been read again.
      if (!stream.isRouted && stream.state?.subscribers !== 0) stream.note('routed', 1).catch(() => undefined)
    } else if (hadSubscribers.includes(stream)) {
      stream.symptom = 'unrouted'
      return held(recountMs)
    } else {
      telemetry.count(unroutedInstrument, 1, { 'messaging.destination.name': destination })
      const count = stream.countUnrouted() ? throttle(destination) : 0
      if (count > 0)
        logger.error(
          'events of a stream that had subscribers reach none: start them, and run litebus replay',
          {
            stream: stream.name,
            messageId,
            count,
          },
        )
    }
    return outcome
  }
  return {
    async publish(messages, options) {
      const all = [...streams.values()]
      const bounded = (work: Promise<unknown>): Promise<unknown> =>
        withTimeoutOr(work, { clock, limitMs, signal: options?.signal }, undefined)
      if (hadOutage || all.some(isInDoubt)) {
        await bounded(inspect())
        hadOutage = false
      } else {
        const names = new Set(messages.flatMap(({ destination }) => streams.get(destination)?.name ?? []))
        if (names.size > 0) await bounded(checkRecently([...names]))
      }
      // Read before the publish: an event that was sent before the first subscriber came is no sign of a loss.
      const hadSubscribers = all.filter(({ isRouted, state }) => isRouted || (state?.subscribers ?? 0) > 0)
      const refusals = messages.map(refusalOf)
      const admitted = messages.filter((_, index) => refusals[index] === undefined)
      const outcomes = (await publisher.publish(admitted, options)).values()
      const reviewed = messages.map(
        (message, index) =>
          refusals[index] ?? review(message, outcomes.next().value ?? uninspected, hadSubscribers),
      )
      // The loss is recorded before its events return to the outbox, where another instance can lease them.
      if (admitted.length > 0 && all.some(({ symptom }) => symptom !== undefined)) await bounded(inspect())
      return reviewed
    },
  }
}
