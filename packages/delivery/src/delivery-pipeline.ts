import type { Clock, ContractOf, Logger, Telemetry, Transport } from '@litebus/core'
import {
  createBoundedLines,
  createLinkedList,
  errorFields,
  isolateTelemetry,
  maxTimerMs,
  sleep,
  transportInstruments,
  type BoundedLines,
  type Delivery,
  type GivenUpLog,
  type OptionShape,
  type ReturnOptions,
  inFreshContext,
} from '@litebus/core/adapter'
import {
  createDeadline,
  createGivenUpLog,
  isolateLogger,
  portRules,
  readOptions,
} from '@litebus/core/internal'
import { nameOf } from './admission.ts'
import { createDeliveryLanes } from './delivery-lanes.ts'
import { createDeliveryRecorder, type RecordedDelivery } from './delivery-recorder.ts'
import { createIntake, answerMs, type Intake, type PauseReason } from './intake.ts'
import { orderingKeysBy, strictLaneOf, type LaneOf } from './lanes.ts'
import {
  createLedger,
  type SettlementCounts,
  type SettlementTerminal,
  type DeliveryStopReport,
  type StopOptions,
} from './ledger.ts'
import { createPositions, type KeyPosition } from './key-position.ts'
import { reportLastReturn } from './report-given-up.ts'
import {
  settleDelivery,
  createSettlementBudget,
  tellingSettlements,
  type SettlementBudget,
} from './settle-delivery.ts'

/** Receives deliveries from a source, handles them in order per key, and counts their outcomes. */
export interface DeliveryPipeline {
  /** The subscription. */
  readonly intake: Intake
  /** Aborts as soon as a stop is asked for. */
  readonly stopping: AbortSignal
  /** Aborts when the grace period of a stop ends: running handlers must end now, but may still settle. */
  readonly forcing: AbortSignal
  /** Aborts when the current deliveries are revoked and will be redelivered. Later deliveries get a new signal. */
  readonly revoked: AbortSignal
  /** The time limit to pass to `settleDelivery`. */
  readonly budget: SettlementBudget
  /** Logs dead-lettered, discarded and unresolved messages; flushed when the pipeline stops. */
  readonly givenUp: GivenUpLog
  /** Rate-limits other per-delivery log lines: one per kind every ten seconds, plus a summary of the rest. */
  readonly lines: BoundedLines
  /** Counts by terminal. */
  counts(): SettlementCounts
  /** Subscribes; see {@link Intake.start}. */
  start(): Promise<void>
  /** Stops within one absolute deadline. Idempotent. */
  stop(options?: StopOptions): Promise<DeliveryStopReport>
}

/** Options of a pipeline. */
export interface DeliveryPipelineOptions {
  /** The broker. */
  readonly transport: Transport
  /** Queue, topic or subscription. */
  readonly source: string
  /** Most deliveries handled at a time. */
  readonly maxInFlight: number
  /** Deliveries that the broker may send in advance. */
  readonly prefetch: number
  /** A higher limit for both, while bodies are small. @defaultValue none */
  readonly maxInFlightIfSmall?: number | undefined
  /**
   * Handles each partition sequentially; without partitions, deliveries with no ordering key share one lane.
   * @defaultValue false: sequential per ordering key, concurrent without a key
   */
  readonly preserveOrder?: boolean
  /** Supplies the ordering keys of foreign messages. @defaultValue key, group or session of the broker */
  readonly contractOf?: ContractOf
  /** Largest body in bytes that is passed to `contractOf`. @defaultValue 0, no limit */
  readonly maxMessageBytes?: number
  /** How long one settlement may take, in milliseconds. */
  readonly settlementBudgetMs: number
  /** Delay before resubscribing after a lost subscription, in milliseconds. */
  readonly restartDelayMs: number
  /**
   * Handles and settles one delivery, received at monotonic time `takenAtMs`. A throw is treated as a bug and requeues
   * the delivery. Deliveries with the same ordering key are handled sequentially.
   */
  readonly handle: (
    delivery: Delivery,
    takenAtMs: number,
    position?: KeyPosition,
  ) => Promise<SettlementTerminal>
  /** Where log lines go. */
  readonly logger: Logger
  /** Where measurements go. */
  readonly telemetry: Telemetry
  /** The clock. */
  readonly clock: Clock
}

const shape: OptionShape<DeliveryPipelineOptions> = {
  transport: portRules.transport,
  source: 'text',
  maxInFlight: 'any?',
  prefetch: 'any?',
  maxInFlightIfSmall: 'any?',
  preserveOrder: 'any?',
  contractOf: 'function?',
  maxMessageBytes: 'any?',
  settlementBudgetMs: 'any?',
  restartDelayMs: 'any?',
  handle: 'function',
  logger: { ...portRules.logger, optional: false },
  telemetry: { ...portRules.telemetry, optional: false },
  clock: { ...portRules.clock, optional: false },
}

class OpenDelivery {
  readonly delivery: Delivery
  /** Resolves when handling has ended. */
  handled: Promise<void> | undefined

  constructor(delivery: Delivery) {
    this.delivery = delivery
  }
}

const scope = 'LiteBus.Transport'
/** Delays the return, to avoid a tight redelivery loop. */
const delayedReturn: ReturnOptions = { delayMs: 1000 }

const defaultBudgetMs = 30_000

const pauseReasons: readonly PauseReason[] = ['store', 'backlog', 'handoff', 'discards', 'operator']

/** Builds a pipeline that is not subscribed yet. */
export function createDeliveryPipeline(given: DeliveryPipelineOptions): DeliveryPipeline {
  const read = readOptions('delivery pipeline', given, { shape, open: true })
  const options = {
    ...read,
    logger: isolateLogger(read.logger),
    telemetry: isolateTelemetry(read.telemetry),
  }
  const { transport, source, logger, telemetry, clock } = options
  const stopping = new AbortController()
  const forcing = new AbortController()
  const keyOf = orderingKeysBy(options.contractOf, options.maxMessageBytes)
  const laneOf: LaneOf = options.preserveOrder === true ? strictLaneOf : keyOf
  const budget: SettlementBudget = {
    ...createSettlementBudget(options.settlementBudgetMs, clock),
    onReturnNotSent(delivery) {
      if (laneOf(delivery) !== undefined && transport.capabilitiesOf(source).orderedStream)
        restoreOrder(delivery)
    },
  }
  const attributes = { 'messaging.system': transport.system, 'messaging.destination.name': source }
  /** Cached per outcome, to avoid an allocation per delivery. */
  const byOutcome = new Map<SettlementTerminal, Readonly<Record<string, string>>>()
  const attributesOf = (outcome: SettlementTerminal): Readonly<Record<string, string>> => {
    const known = byOutcome.get(outcome) ?? { ...attributes, outcome }
    byOutcome.set(outcome, known)
    return known
  }
  const ledger = createLedger((outcome) => {
    telemetry.count(transportInstruments.settlements, 1, attributesOf(outcome))
  })
  /** Deliveries that have no outcome yet. */
  const open = createLinkedList<OpenDelivery>()
  const lanes = createDeliveryLanes({ ...options, capabilities: transport.capabilitiesOf(source) })
  const withPosition = createPositions()
  let held = new AbortController()
  const givenUp = createGivenUpLog({ logger, telemetry, scope, clock })
  const lines = createBoundedLines({ clock, lines: 1 })
  /** Names of deliveries that ended unresolved since a stop was asked for. */
  const unresolved: string[] = []

  /** True until the subscription in which order was lost has ended. */
  let isOutOfOrder = false

  /**
   * Until a requeue is sent, the broker delivers later messages of its key ahead of the requeued one. So return all
   * deliveries and resubscribe, to receive them in source order.
   */
  const restoreOrder = (delivery: Delivery): void => {
    if (isOutOfOrder) return
    isOutOfOrder = true
    lines.tell('return not sent', (count) => {
      logger.warn('a requeue was not sent: subscribing again to keep the order of its key', {
        source,
        messageId: nameOf(delivery),
        count,
      })
    })
    intake.suspend(() => {
      isOutOfOrder = false
      return Promise.resolve()
    })
    lanes.cut()
  }
  const giveBack = (delivery: Delivery, how: ReturnOptions = {}): Promise<SettlementTerminal> =>
    settleDelivery(delivery, { act: 'return', options: how }, budget)
  const onBug = (delivery: Delivery, error: unknown): Promise<SettlementTerminal> => {
    logger.error('handling a delivery failed unexpectedly; requeuing it', { source, ...errorFields(error) })
    return giveBack(delivery, delayedReturn)
  }
  /** Runs `work`, requeues if it fails, and passes the terminal to `ended`. Not async, since this is a hot path. */
  const guarded = <T>(
    delivery: Delivery,
    work: () => Promise<SettlementTerminal>,
    ended: (terminal: SettlementTerminal) => T,
  ): Promise<T> => {
    const failed = (error: unknown): Promise<T> => onBug(delivery, error).then(ended)
    try {
      // Untyped code may return a non-promise.
      return Promise.resolve(work()).then(ended, failed)
    } catch (error) {
      return failed(error)
    }
  }
  const record = createDeliveryRecorder(options)
  const inTurn = (
    delivery: Delivery,
    recorded: RecordedDelivery | undefined,
  ): Promise<SettlementTerminal> => {
    const handle: DeliveryPipelineOptions['handle'] = (taken, takenMs, position) => {
      const work = (): Promise<SettlementTerminal> => options.handle(taken, takenMs, position)
      return inFreshContext(recorded === undefined ? work : () => recorded.run(work))
    }
    const takenAtMs = clock.monotonic()
    const key = laneOf(delivery)
    if (key === undefined) return handle(delivery, takenAtMs)
    // Defer the requeue until the subscription is closing, or the message would be redelivered immediately.
    if (isOutOfOrder) return sleep(clock, 0).then(() => giveBack(delivery))
    return withPosition(key, delivery, (position) =>
      lanes.run(key, delivery, {
        handle: (events) =>
          guarded(
            delivery,
            () => handle(tellingSettlements(delivery, events), takenAtMs, position),
            (terminal) => terminal,
          ),
        giveBack: (onSent) => giveBack(delivery, { onSent }),
      }),
    )
  }
  const take = (delivery: Delivery, isStray: boolean): void => {
    const close = ledger.open()
    const recorded = record?.(delivery)
    const taken = new OpenDelivery(delivery)
    const listed = open.add(taken)
    taken.handled = guarded(
      delivery,
      () => (isStray ? giveBack(delivery, delayedReturn) : inTurn(delivery, recorded)),
      (terminal) => {
        close(terminal)
        recorded?.end(terminal)
        listed.remove()
        reportLastReturn(delivery, terminal, { transport, source, givenUp })
        if (terminal === 'unresolved' && stopping.signal.aborted) unresolved.push(nameOf(delivery))
      },
    )
  }
  const intake = createIntake({
    ...options,
    orderOf: options.preserveOrder === true ? undefined : keyOf,
    suspendBudgetMs: options.settlementBudgetMs,
    onLost: () => {
      const past = held
      held = new AbortController()
      past.abort()
      lanes.lost()
    },
    onDelivery: take,
  })
  const unobserve = [
    telemetry.observe(transportInstruments.inFlight, () => ledger.counts().inFlight, attributes),
    ...pauseReasons.map((reason) =>
      telemetry.observe(transportInstruments.intakePaused, () => (intake.reasons.includes(reason) ? 1 : 0), {
        ...attributes,
        reason,
      }),
    ),
  ]
  const deadline = createDeadline(clock)
  /** Waits until the deadline for all handlers, including those whose deliveries were revoked. */
  const joined = (): Promise<unknown> =>
    Promise.race([
      Promise.all(open.values().flatMap(({ handled }) => handled ?? [])),
      sleep(clock, maxTimerMs, deadline.signal),
    ])
  const stopIntake = async (budgetMs: number): Promise<{ readonly unsettled: number } | undefined> => {
    const answered = new AbortController()
    /** Closing may overrun the deadline by at most `answerMs`. */
    const overdue = async (): Promise<never> => {
      await sleep(clock, maxTimerMs, AbortSignal.any([deadline.signal, answered.signal]))
      await sleep(clock, answerMs, answered.signal)
      throw new Error('The subscription did not stop in time')
    }
    try {
      return await Promise.race([intake.stop(budgetMs), overdue()])
    } catch (error) {
      logger.error('the subscription could not be stopped', { source, ...errorFields(error) })
      return undefined
    } finally {
      answered.abort()
    }
  }
  let stopped: Promise<DeliveryStopReport> | undefined
  const forced = { any: false }
  const grace = createDeadline(clock)
  const force = (): void => {
    if (deadline.signal.aborted) return
    forced.any = open.size > 0
    forcing.abort()
    lanes.cut()
  }
  grace.signal.addEventListener('abort', force, { once: true })
  const stop = async (budgetMs: number): Promise<DeliveryStopReport> => {
    const startedAt = clock.monotonic()
    stopping.abort()
    const report = await stopIntake(budgetMs)
    await joined()
    deadline.end()
    grace.end()
    // All deliveries are revoked by now: abort any handlers that still run.
    forcing.abort()
    for (const stopObserving of unobserve) stopObserving()
    givenUp.close()
    lines.close()
    const unsettled = report?.unsettled ?? 0
    const left = report === undefined ? 'failed' : open.size + unsettled > 0 ? 'incomplete' : undefined
    const outcome = left ?? (forced.any ? 'forced' : 'graceful')
    return {
      outcome,
      graceful: outcome === 'graceful',
      elapsedMs: clock.monotonic() - startedAt,
      settlements: ledger.counts(),
      unsettled,
      unresolved: [...unresolved, ...open.values().map(({ delivery }) => nameOf(delivery))],
    }
  }
  return {
    intake,
    stopping: stopping.signal,
    forcing: forcing.signal,
    get revoked() {
      return held.signal
    },
    budget,
    givenUp,
    lines,
    counts: ledger.counts,
    start: () => intake.start(),
    stop({ budgetMs = defaultBudgetMs, graceMs = budgetMs * 0.8 } = {}) {
      // A second call can shorten the grace period, the deadline and the subscription's stop budget.
      grace.within(Math.min(graceMs, budgetMs))
      deadline.within(budgetMs)
      if (stopped === undefined) stopped = stop(budgetMs)
      else void stopIntake(budgetMs)
      return stopped
    },
  }
}
