import {
  InvalidOperationError,
  isLiteBusError,
  TransportUnavailableError,
  type Clock,
  type LogFields,
  type Logger,
  type Telemetry,
  type Transport,
  type BackoffOptions,
} from '@litebus/core'
import {
  absenceOf,
  errorFields,
  sleep,
  backoffDelayMs,
  type Delivery,
  type StopReport,
  type Subscription,
  type SubscribeOptions,
  withTimeout,
} from '@litebus/core/adapter'
import { reportMissingBroker, loggableText } from '@litebus/core/internal'
import { recordedConsumer } from './recorded-consumer.ts'

/** Why intake is paused. */
export type PauseReason = 'store' | 'backlog' | 'handoff' | 'discards' | 'operator'

/** State of an intake. */
export type IntakeState = 'idle' | 'consuming' | 'paused' | 'suspended' | 'recovering' | 'stopped'

/** One subscription that is kept alive, paused and suspended. */
export interface Intake {
  /** Current state. */
  readonly state: IntakeState
  /** Current pause reasons. */
  readonly reasons: readonly PauseReason[]
  /** Why it is recovering, if that is known. */
  readonly fault?: string | undefined
  /**
   * Subscribes. Resolves when the broker confirms, or when it is unreachable; then retries continue in the background.
   *
   * @throws the transport's error if the source is missing or misconfigured.
   */
  start(): Promise<void>
  /** Pauses until `resume` is called with the same reason. */
  pause(reason: PauseReason): void
  /** Clears a pause reason; intake resumes when none is left. */
  resume(reason: PauseReason): void
  /** Cancels the subscription and subscribes again when `until` has resolved. Before `start`, defers the first subscription. */
  suspend(until: (signal: AbortSignal) => Promise<void>): void
  /** Stops permanently; see `Subscription.stop` of the transport. */
  stop(budgetMs: number): Promise<StopReport>
}

/** Options of an intake. */
export interface IntakeOptions {
  /** The broker. */
  readonly transport: Transport
  /** Queue, topic or subscription. */
  readonly source: string
  /** Most deliveries handed out and not settled. */
  readonly maxInFlight: number
  /** Deliveries that the broker may send in advance. */
  readonly prefetch: number
  /** A higher limit for both, while bodies are small. @defaultValue none */
  readonly maxInFlightIfSmall?: number | undefined
  /** Returns the key within which order is preserved; undefined: preserve the source's full order. */
  readonly orderOf?: SubscribeOptions['orderOf']
  /** Receives each delivery. `isStray`: the stop began while subscribing, so it would not wait for a handler. */
  readonly onDelivery: (delivery: Delivery, isStray: boolean) => void
  /** Called when all unsettled deliveries are revoked and will be redelivered. */
  readonly onLost: () => void
  /** Delay before resubscribing after a lost subscription, in milliseconds. */
  readonly restartDelayMs: number
  /** How long a suspended subscription may take to settle what it handed out. */
  readonly suspendBudgetMs: number
  /** Where log lines go. */
  readonly logger: Logger
  /** Telemetry that records a span per delivery. */
  readonly telemetry: Telemetry
  /** The clock. */
  readonly clock: Clock
}

/** Timeout for subscribing, including connecting and joining a group. */
const subscribeMs = 5 * 60_000

/**
 * If the first subscribe takes this long, a probe distinguishes an unreachable broker from a slow consumer group join.
 */
const probeAfterMs = 1000

/** Log event: resubscribing after a lost subscription. */
const eventRestarting = 3002

/** Creates an intake that is not subscribed yet. */
export function createIntake(options: IntakeOptions): Intake {
  const { source, logger, clock } = options
  const consumer = recordedConsumer(options.transport.consumer, options.telemetry)
  const absence = absenceOf(options.transport, options)
  const stopping = new AbortController()
  const reasons = new Set<PauseReason>()
  let phase: 'idle' | 'subscribed' | 'suspended' | 'recovering' = 'idle'
  let subscription: Subscription | undefined
  let fault: string | undefined
  let end: (() => void) | undefined
  /** Conditions that must all resolve before resubscribing. */
  const conditions = new Set<SuspendedUntil>()
  let starting: Promise<void> | undefined
  let running: Promise<void> | undefined
  let stopped: Promise<StopReport> | undefined

  /** A function, so that TypeScript does not narrow a value that changes across awaits. */
  const isStopping = (): boolean => stopping.signal.aborted

  /** Subscribes with a timeout. A subscription that arrives late is stopped, so that two never run at once. */
  const subscribedInTime = async (subscribing: Promise<Subscription>): Promise<Subscription> => {
    const onLate = (): Error => {
      void subscribing.then((late) => late.stop({ budgetMs: 0 })).catch(() => undefined)
      return new TransportUnavailableError(`Could not subscribe to ${source} in time`)
    }
    return withTimeout(subscribing, { clock, limitMs: subscribeMs, onLate })
  }
  const subscribe = async (): Promise<Subscribed> => {
    const { promise, resolve } = Promise.withResolvers<undefined>()
    const progress = { made: false }
    const made = await subscribedInTime(
      consumer.subscribe(
        {
          source,
          maxInFlight: options.maxInFlight,
          prefetch: options.prefetch,
          maxInFlightIfSmall: options.maxInFlightIfSmall,
          orderOf: options.orderOf,
          onFailure: (error) => {
            fault = loggableText(error)
            resolve(undefined)
          },
          onRevoked: options.onLost,
        },
        (delivery) => {
          options.onDelivery(delivery, isStopping() && !progress.made)
        },
      ),
    )
    // A stop that began while subscribing has missed this subscription.
    if (stopping.signal.aborted) await quietly('stop', () => made.stop({ budgetMs: 0 }))
    else progress.made = true
    absence.end()
    subscription = made
    end = () => {
      resolve(undefined)
    }
    phase = 'subscribed'
    // A suspension requested while subscribing also missed this subscription: end it, or the suspension's condition
    // would never run.
    if (conditions.size > 0) end()
    if (reasons.size > 0)
      await quietly('pause', () => withTimeout(made.pause(), { clock, limitMs: answerMs }))
    return { ended: promise }
  }
  /** Only logs a failed call: the subscription is then lost or ended, which it reports separately. */
  const quietly = async (what: string, work: () => Promise<unknown> | undefined): Promise<void> => {
    try {
      await work()
    } catch (error) {
      logger.warn('a subscription operation failed', { source, what, ...errorFields(error) })
    }
  }
  const recover = (message: string, fields: LogFields = {}): void => {
    phase = 'recovering'
    logger.warn(message, { ...fields, eventId: eventRestarting, source })
  }
  const recoverFrom = (error: unknown, message: string): void => {
    fault = loggableText(error)
    if (absence.isNews(error)) recover(message, errorFields(error))
    else phase = 'recovering'
  }
  const beforeRestart = (): Promise<void> => sleep(clock, options.restartDelayMs, stopping.signal)
  const untilMaySubscribe = async (): Promise<void> => {
    for (const until of conditions) {
      if (stopping.signal.aborted) return
      phase = 'suspended'
      await quietly('suspend', () => until(stopping.signal))
      conditions.delete(until)
    }
  }
  const afterEnd = async (): Promise<void> => {
    if (stopping.signal.aborted) return
    if (conditions.size === 0) {
      recover('subscription lost, restarting')
      await beforeRestart()
    } else {
      phase = 'suspended'
      const ending = subscription
      await quietly('stop', () =>
        ending === undefined
          ? undefined
          : withTimeout(ending.stop({ budgetMs: options.suspendBudgetMs }), {
              clock,
              limitMs: options.suspendBudgetMs + answerMs,
            }),
      )
      subscription = undefined
    }
  }
  const keepSubscribed = async (first: Subscribed | undefined): Promise<void> => {
    let subscribed = first
    if (subscribed === undefined && conditions.size === 0) await beforeRestart()
    while (!stopping.signal.aborted) {
      try {
        if (subscribed === undefined) await untilMaySubscribe()
        if (isStopping()) return
        subscribed ??= await subscribe()
      } catch (error) {
        recoverFrom(error, 'subscribing failed, trying again')
        await beforeRestart()
        continue
      }
      await subscribed.ended
      subscribed = undefined
      await afterEnd()
    }
  }
  const start = async (): Promise<void> => {
    if (conditions.size > 0) {
      void reportMissingBroker(options, stopping.signal)
      running = keepSubscribed(undefined)
      return
    }
    let first: Subscribed | undefined
    const answered = new AbortController()
    const slow = clock.schedule(probeAfterMs, () => {
      void reportMissingBroker(options, AbortSignal.any([answered.signal, stopping.signal]))
    })
    try {
      first = await subscribe()
    } catch (error) {
      if (!isLiteBusError(error, 'TRANSPORT_UNAVAILABLE')) throw error
      recoverFrom(error, 'subscribing failed at start, trying again')
    } finally {
      slow.cancel()
      answered.abort()
    }
    running = keepSubscribed(first)
  }
  const stop = async (budgetMs: number): Promise<StopReport> => {
    stopping.abort()
    end?.()
    return (await subscription?.stop({ budgetMs })) ?? { unsettled: 0 }
  }
  return {
    get state() {
      if (stopped !== undefined) return 'stopped'
      if (phase !== 'subscribed') return phase
      // A transport that is closed stops its subscriptions without a failure.
      if (subscription?.state === 'stopped') return 'stopped'
      if (reasons.size > 0) return 'paused'
      // The subscription exists, but may be reconnecting or waiting for a missing source.
      return subscription?.state === 'recovering' ? 'recovering' : 'consuming'
    },
    get fault() {
      return phase === 'recovering' ? fault : subscription?.reason
    },
    get reasons() {
      return [...reasons]
    },
    async start() {
      if (stopped !== undefined)
        throw new InvalidOperationError(`consumption of ${source} was stopped; create a new one`)
      if (starting !== undefined || running !== undefined)
        throw new InvalidOperationError(`consumption of ${source} is already started`)
      starting = start()
      try {
        await starting
      } finally {
        starting = undefined
      }
    },
    pause(reason) {
      reasons.add(reason)
      if (reasons.size === 1) void quietly('pause', () => subscription?.pause())
    },
    resume(reason) {
      if (reasons.delete(reason) && reasons.size === 0) void quietly('resume', () => subscription?.resume())
    },
    suspend(until) {
      conditions.add(until)
      end?.()
    },
    stop(budgetMs) {
      if (stopped === undefined) stopped = stop(budgetMs)
      else void quietly('stop', () => subscription?.stop({ budgetMs }))
      return stopped
    },
  }
}

type SuspendedUntil = (signal: AbortSignal) => Promise<void>

/** Wraps the promise, which would be flattened if an async function returned it directly. */
interface Subscribed {
  readonly ended: Promise<undefined>
}

/**
 * Health check: resolves if intake is consuming, or paused only by an operator.
 *
 * @throws TransportUnavailableError when intake is paused for another reason, or there is no subscription.
 */
export function probeIntake(
  { state, reasons, fault }: Pick<Intake, 'state' | 'reasons' | 'fault'>,
  source: string,
): Promise<void> {
  const unwanted = reasons.filter((reason) => reason !== 'operator')
  const isFine = state === 'consuming' || (state === 'paused' && unwanted.length === 0)
  if (isFine) return Promise.resolve()
  const why = state === 'paused' ? `paused by ${unwanted.join(', ')}` : state
  const cause = fault === undefined ? '' : `: ${fault}`
  return Promise.reject(
    new TransportUnavailableError(
      `No deliveries are taken from ${source}, because the intake is ${why}${cause}`,
    ),
  )
}

/** How to poll a dependency for availability. */
export interface Probing {
  /** Resolves if the dependency is available. */
  readonly probe: () => Promise<void> | undefined
  /** Backoff between probes. */
  readonly waits: BackoffOptions
  /** The clock. */
  readonly clock: Clock
  /** Uniform in [0, 1). */
  readonly random: () => number
}

/** Timeout for store and broker calls such as probes, and the extra time of a stop beyond its budget. */
export const answerMs = 30_000

/** Probes with backoff until a probe succeeds. Returns false if the signal aborts first. */
export async function untilProbed(
  { probe, waits, clock, random }: Probing,
  signal: AbortSignal,
): Promise<boolean> {
  for (let attempt = 1; !signal.aborted; attempt++) {
    await sleep(clock, backoffDelayMs(attempt, waits, random), signal)
    try {
      await withTimeout(Promise.resolve(probe()), { clock, limitMs: answerMs })
      return true
    } catch {
      // Still unavailable; the start of the outage was already logged.
    }
  }
  return false
}
