import { loggableText } from '../../api/errors/error-type.ts'
import { OptionsError, TransportUnavailableError } from '../../api/errors/errors.ts'
import { isLiteBusError } from '../../api/errors/litebus-error.ts'
import { optional, type OptionShape } from '../../util/options/option-rules.ts'
import { resolveOptions } from '../../util/options/read-options.ts'
import {
  backoffDelayMs,
  backoffRule,
  reconnectDefaults,
  resolveReconnect,
  type BackoffOptions,
} from '../../policies/backoff.ts'
import type { Clock, Timer } from '../../ports/runtime/clock.ts'
import type { Delivery } from '../../ports/transport/delivery.ts'
import { isolateSubscriber } from '../../util/logging/isolate-subscriber.ts'
import type { LogFields, Logger } from '../../ports/runtime/logger.ts'
import type {
  StopReport,
  SubscribeOptions,
  Subscription,
  SubscriptionState,
} from '../../ports/transport/transport.ts'
import { createDeadline } from '../../util/time/deadline.ts'
import { sleep, untilAborted, withTimeout, withTimeoutOr } from '../../util/time/waits.ts'
import {
  createDeliveryLedger,
  ledgerShape,
  type DeliveryFacts,
  type DeliveryLedgerOptions,
  type SettlementDriver,
} from './delivery-ledger.ts'

/** The broker-specific part of a subscription; {@link createSubscription} manages the lifecycle. */
export interface SubscriptionDriver<Ref> extends SettlementDriver<Ref> {
  /**
   * Called before each `attach`; waits for an open connection, without a timeout. The returned signal aborts when that
   * connection is lost, which abandons the pending `attach` and waits for the next connection.
   * @defaultValue `attach` connects
   */
  connect?(signal: AbortSignal): Promise<AbortSignal> | AbortSignal
  /**
   * Starts consuming and resolves when the broker confirms; waits for a connection if necessary. Must be idempotent: it
   * is called again after each loss, cancel and pause, and with backoff after a failure. A `TopologyMismatchError`
   * means that the source is missing or differs from its declaration. The signal aborts when the subscription stops or
   * fails, or the attempt is abandoned.
   */
  attach(signal: AbortSignal): Promise<void> | void
  /** Stops consuming; in-flight deliveries can still be settled. */
  detach(): Promise<void> | void
  /**
   * Called first in a stop, unless the subscription is paused. Deliveries are still handed out until the promise
   * settles or the stop's deadline passes. For messages that the broker would not deliver again.
   */
  drain?(): Promise<void> | undefined
  /** Requeues unstarted deliveries immediately. */
  giveBack(refs: readonly Ref[]): void
  /** Ends the channel, session or client: nothing can be settled after it. */
  close?(): Promise<void> | void
  /** Liveness check, for clients that stop consuming silently. False, an error or a timeout triggers recovery. */
  isAlive?(): Promise<boolean> | boolean
  /** Classifies an `attach` error. @defaultValue `missing` for a `TopologyMismatchError`, otherwise retryable */
  explain?(error: unknown): AttachFailure
  /** Why consuming has ended, for health checks; without credentials. A failed `attach` takes precedence. */
  lossReason?(): string | undefined
  /** Called on each state change, before the subscriber is notified. */
  onState?(state: SubscriptionState): void
}

/** Why a subscription could not attach. */
export interface AttachFailure {
  /** For the caller of `subscribe`, or for `onFailure`. */
  readonly error: Error
  /** For the log, without credentials. @defaultValue none */
  readonly reason?: string
  /** The source does not exist; it may come back within `missingSourceGraceMs`. */
  readonly missing: boolean
  /** The failure is not retryable. @defaultValue false */
  readonly final?: boolean
}

/** Options of {@link createSubscription}. */
export interface ManagedSubscriptionOptions<Ref> extends Pick<
  DeliveryLedgerOptions<Ref>,
  'nativeReturnDelay' | 'maxWaitingReturns'
> {
  /** The subscriber's options. */
  readonly request: SubscribeOptions
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
  /** The broker-specific operations. */
  readonly driver: SubscriptionDriver<Ref>
  /** Called when the number of delayed requeues that use no slot changes. */
  readonly onWaitingReturns?: (count: number) => void
  /** Backoff between attempts to attach. @defaultValue 100 ms × 2, at most 30 s, full jitter */
  readonly reconnect?: BackoffOptions
  /** How long to retry a missing source before the subscription fails, in milliseconds. @defaultValue 0 */
  readonly missingSourceGraceMs?: number
  /** How long one `attach` may take, in milliseconds. @defaultValue 60 000 */
  readonly attachTimeoutMs?: number
  /** How long `detach`, `close` and `isAlive` may take, in milliseconds. @defaultValue 5000 */
  readonly answerTimeoutMs?: number
  /** Interval between `isAlive` checks, in milliseconds. @defaultValue 30 000 */
  readonly watchMs?: number
  /** Stays attached while paused, so that the broker does not fail over to another consumer. @defaultValue false */
  readonly keepsAttachedWhilePaused?: boolean
  /** Stays attached during a stop, until the last delivery is settled. @defaultValue `keepsAttachedWhilePaused` */
  readonly keepsAttachedWhileStopping?: boolean
  /**
   * The client resubscribes by itself after a loss. `attach` is called only once, and the adapter reports each recovery
   * with {@link ManagedSubscription.recovered}.
   * @defaultValue false
   */
  readonly recoversByItself?: boolean
  /** Where log lines go. @defaultValue warnings and errors go to the console */
  readonly logger?: Logger
  /** Fields added to each log line, besides the source. @defaultValue nothing */
  readonly logFields?: LogFields
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
  /** Random number source, uniform in [0, 1). @defaultValue Math.random */
  readonly random?: () => number
}

const shape: OptionShape<ManagedSubscriptionOptions<never>> = {
  request: 'object',
  // The ledger checks it.
  onDelivery: 'any?',
  driver: 'object',
  nativeReturnDelay: ledgerShape.nativeReturnDelay,
  maxWaitingReturns: ledgerShape.maxWaitingReturns,
  onWaitingReturns: 'function?',
  reconnect: backoffRule(reconnectDefaults),
  missingSourceGraceMs: optional.duration(0),
  attachTimeoutMs: optional.finite(60_000, 1),
  answerTimeoutMs: optional.duration(5000, { min: 1 }),
  watchMs: optional.duration(30_000, { min: 1 }),
  keepsAttachedWhilePaused: optional.kind('boolean?', false),
  keepsAttachedWhileStopping: optional.derived(
    optional.kind('boolean?', undefined),
    ({ keepsAttachedWhilePaused }: ManagedSubscriptionOptions<never>) => keepsAttachedWhilePaused,
  ),
  recoversByItself: optional.kind('boolean?', false),
  logger: optional.logger,
  logFields: optional.kind('object?', {}),
  clock: optional.clock,
  random: optional.random,
}

/** A subscription, plus the methods by which its adapter reports events. */
export interface ManagedSubscription<Ref> extends Subscription {
  /** Deliveries handed out and not settled. */
  readonly inFlight: number
  /** The limit for the next delivery, given the bodies that are held; see `maxInFlightIfSmall`. */
  readonly maxInFlight?: number | undefined
  /** In-flight deliveries that wait for a delayed requeue without using a slot. */
  readonly waitingReturns: number
  /** Aborts when the subscription begins to stop, or fails. */
  readonly ending: AbortSignal
  /** Aborts when the subscription has stopped or failed. */
  readonly ended: AbortSignal
  /**
   * Attaches for the first time.
   *
   * @throws what `attach` throws; the subscription is then closed.
   */
  start(): Promise<void>
  /** Adds a delivery received from the broker. */
  add(ref: Ref, facts: DeliveryFacts): void
  /** Removes and returns the buffered deliveries, in order. */
  takeUnstarted(): readonly Ref[]
  /** Reports a lost connection: revokes unsettled deliveries and starts recovery. Returns how many were in flight. */
  lost(): number
  /** Revokes unsettled deliveries without attaching again. Returns how many were in flight. */
  revoke(): number
  /** Reports that a client with `recoversByItself` is consuming again. */
  recovered(): void
  /** Reports that the broker cancelled the consumer; its deliveries can still be settled. */
  cancelled(): void
  /** Fails the subscription permanently. */
  fail(error: Error): void
}

/** Classifies an attach error when the driver has no `explain`. */
function defaultFailure(error: unknown): AttachFailure {
  const reason = loggableText(error)
  return {
    error: error as Error,
    missing: isLiteBusError(error, 'TOPOLOGY_MISMATCH'),
    ...(reason !== undefined && { reason }),
  }
}

/**
 * The subscription lifecycle shared by all brokers: state, pause and resume, recovery with backoff, a watchdog, and a
 * stop with one absolute deadline and a report. A ledger tracks deliveries, see `createDeliveryLedger`. Waits for
 * `attach`, `detach`, `close` and `isAlive` end with their connection or a timeout.
 *
 * @throws OptionsError naming every fault.
 */
export function createSubscription<Ref>(given: ManagedSubscriptionOptions<Ref>): ManagedSubscription<Ref> {
  const { options: setup, checks } = resolveOptions<typeof given, 'onWaitingReturns'>('subscription', given, {
    shape,
  })
  if (checks.faults.length > 0) throw new OptionsError('subscription', checks.faults)
  const { request, driver, clock, logger, random, missingSourceGraceMs, watchMs } = setup
  const reconnect = resolveReconnect(setup.reconnect)
  const { answerTimeoutMs: limitMs, attachTimeoutMs } = setup
  const { keepsAttachedWhilePaused, keepsAttachedWhileStopping, recoversByItself } = setup
  const place = { source: request.source, ...setup.logFields }
  const subscriber = isolateSubscriber(request, logger)
  const over = new AbortController()
  const ended = new AbortController()
  const deadline = createDeadline(clock)
  let state: SubscriptionState = 'recovering'
  let paused = false
  let attached = false
  /** True while attaching or retrying; prevents concurrent attach loops. */
  let maintaining = false
  /** Incremented on each detach, loss or cancel, so that stale results of `attach` and `isAlive` are ignored. */
  let generation = 0
  let transition: Promise<void> = Promise.resolve()
  let stopping: Promise<StopReport> | undefined
  let revokedWhileStopping = 0
  let watch: Timer | undefined
  let closed = false
  let attachReason: string | undefined

  const isOver = (): boolean => over.signal.aborted
  const isWanted = (): boolean => !isOver() && !paused && !attached
  const move = (next: SubscriptionState): void => {
    if (state === next || state === 'stopped' || state === 'failed') return
    state = next
    driver.onState?.(next)
    subscriber.onStateChange(next)
  }
  const ledger = createDeliveryLedger<Ref>({
    maxInFlight: request.maxInFlight,
    maxInFlightIfSmall: request.maxInFlightIfSmall,
    clock,
    nativeReturnDelay: setup.nativeReturnDelay,
    maxWaitingReturns: setup.maxWaitingReturns,
    onWaitingReturns: () => setup.onWaitingReturns?.(ledger.waitingReturns),
    onDelivery: setup.onDelivery,
    onRevoked: subscriber.onRevoked,
    onFault: () => {
      logger.error('the delivery callback threw; the delivery is requeued', place)
    },
    driver,
  })
  /** Runs `detach` or `close`, treating an error or a timeout as done. */
  const quietly = (work: () => Promise<void> | void): Promise<unknown> =>
    withTimeoutOr(Promise.resolve().then(work), { clock, limitMs }, undefined)

  /** One attach attempt; rejects on connection loss or timeout. */
  const askToAttach = async (lost: AbortSignal | undefined): Promise<void> => {
    const attempt = new AbortController()
    const onLate = (): Error =>
      new TransportUnavailableError(
        `Could not subscribe to ${request.source}: there was no answer within ${String(attachTimeoutMs)} ms`,
        { reason: 'unreachable' },
      )
    const asked = driver.attach(AbortSignal.any([over.signal, attempt.signal]))
    // Do not wait for a synchronous attach: it may have delivered already, and a connection loss may follow at once.
    if (!(asked instanceof Promise)) return
    try {
      await withTimeout(asked, { clock, limitMs: attachTimeoutMs, signal: lost, onLate })
    } catch (error) {
      attempt.abort(error)
      throw error
    }
  }
  const attach = async (lost: AbortSignal | undefined): Promise<void> => {
    const began = generation
    await askToAttach(lost)
    attachReason = undefined
    if (isOver()) {
      if (!keepsAttachedWhileStopping) await detach()
      // An earlier close() did not cover what this late attach opened: close again.
      if (closed) await quietly(() => driver.close?.())
      return
    }
    attached ||= generation === began
    if (paused && !keepsAttachedWhilePaused) await detach()
    else if (attached && !paused) move('consuming')
    if (attached) keepWatch()
  }
  const detach = async (): Promise<void> => {
    endIntake()
    await quietly(() => driver.detach())
  }
  const endIntake = (): void => {
    generation += 1
    attached = false
  }
  const maintain = async (): Promise<void> => {
    if (maintaining) return
    maintaining = true
    let missingSince: number | undefined
    for (let attempt = 1; isWanted(); attempt += 1) {
      move('recovering')
      let lost: AbortSignal | undefined
      try {
        lost = await driver.connect?.(over.signal)
        await attach(lost)
        if (!isWanted()) break
      } catch (error) {
        if (isOver()) break
        // An attach that failed because its connection was lost is retried without classifying the error.
        if (lost?.aborted !== true) {
          const { error: reported, reason, missing, final = false } = explain(error)
          attachReason = reason
          missingSince = missing ? (missingSince ?? clock.monotonic()) : undefined
          if (
            final ||
            (missingSince !== undefined && clock.monotonic() - missingSince >= missingSourceGraceMs)
          ) {
            fail(reported)
            break
          }
          const code = isLiteBusError(error) ? error.code : undefined
          logger.warn('a consumer cannot subscribe; trying again', { ...place, attempt, code, reason })
        }
      }
      await sleep(clock, backoffDelayMs(attempt, reconnect, random), over.signal)
    }
    maintaining = false
  }
  const explain = (error: unknown): AttachFailure => driver.explain?.(error) ?? defaultFailure(error)
  const keepWatch = (): void => {
    if (driver.isAlive === undefined || watch !== undefined) return
    watch = clock.schedule(watchMs, () => {
      watch = undefined
      if (!attached || isOver()) return
      const began = generation
      const asked = Promise.resolve().then(() => driver.isAlive?.() ?? true)
      void withTimeoutOr(asked, { clock, limitMs }, undefined).then((alive) => {
        if (!attached || isOver() || generation !== began) return
        if (alive === true) keepWatch()
        else {
          logger.warn('a consumer failed its liveness check; it subscribes again', place)
          lost()
        }
      })
    })
  }
  const revoke = (): number => {
    const revoked = ledger.revokeAll()
    if (stopping !== undefined) revokedWhileStopping += revoked
    return revoked
  }
  const recover = (): void => {
    if (isOver()) return
    if (!recoversByItself) void maintain()
    else if (!paused) move('recovering')
  }
  const lost = (): number => {
    endIntake()
    const revoked = revoke()
    recover()
    return revoked
  }
  const close = async (): Promise<void> => {
    watch?.cancel()
    closed = true
    await quietly(() => driver.close?.())
    ended.abort()
  }
  const fail = (error: Error): void => {
    if (isOver()) return
    over.abort()
    move('failed')
    logger.error('a consumer failed permanently', { ...place, reason: error.message })
    ledger.revokeAll()
    void close()
    subscriber.onFailure(error)
  }
  const stop = async (budgetMs: number): Promise<StopReport> => {
    over.abort()
    const draining = paused || closed || budgetMs <= 0 ? undefined : driver.drain?.()
    if (draining !== undefined) await untilAborted(draining, deadline.signal).catch(() => undefined)
    ledger.pause()
    if (!keepsAttachedWhileStopping) await detach()
    const unstarted = ledger.close()
    if (unstarted.length > 0) driver.giveBack(unstarted)
    await ledger.settled(deadline.signal)
    deadline.end()
    const unsettled = ledger.revokeAll() + revokedWhileStopping
    await close()
    move('stopped')
    return { unsettled }
  }
  /** Serializes pause and resume calls. */
  const inTurn = (work: () => Promise<void>): Promise<void> => (transition = transition.then(work))

  return {
    ending: over.signal,
    ended: ended.signal,
    get state() {
      return state
    },
    get reason() {
      return state === 'recovering' ? (attachReason ?? driver.lossReason?.()) : undefined
    },
    get maxInFlight() {
      return ledger.maxInFlight
    },
    get inFlight() {
      return ledger.inFlight
    },
    get waitingReturns() {
      return ledger.waitingReturns
    },
    async start() {
      maintaining = true
      try {
        await attach(await driver.connect?.(over.signal))
      } catch (error) {
        over.abort()
        await close()
        throw explain(error).error
      }
      maintaining = false
      if (isWanted()) recover()
    },
    add(ref, facts) {
      ledger.add(ref, facts)
    },
    takeUnstarted: () => ledger.takeUnstarted(),
    lost,
    revoke,
    recovered() {
      attached = true
      if (!paused) move('consuming')
      keepWatch()
    },
    cancelled() {
      endIntake()
      recover()
    },
    fail,
    pause: () =>
      inTurn(async () => {
        if (paused || isOver()) return
        paused = true
        ledger.pause()
        move('paused')
        if (!keepsAttachedWhilePaused) await detach()
      }),
    resume: () =>
      inTurn(async () => {
        if (!paused || isOver()) return
        paused = false
        ledger.resume()
        move(attached ? 'consuming' : 'recovering')
        if (!attached && !recoversByItself) await maintain()
      }),
    stop({ budgetMs }) {
      deadline.within(budgetMs)
      return (stopping ??= stop(budgetMs))
    },
  }
}
