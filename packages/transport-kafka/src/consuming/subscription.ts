import type { Telemetry } from '@litebus/core'
import {
  createSubscription,
  type Delivery,
  type ManagedSubscription,
  type ReturnOptions,
  type SubscribeRequest,
  type Timer,
  transportInstruments,
} from '@litebus/core/adapter'
import { boundDriver } from '../bounded-driver.ts'
import type { GroupTopic, KafkaDriver } from '../driver.ts'
import { joinWaitMs } from '../join-wait.ts'
import type { ResolvedKafkaOptions } from '../options.ts'
import type { Assignment, RecordRef } from './assignment.ts'
import { createFlowControl } from './flow-control.ts'
import { createGroupMember } from './group-member.ts'

/** A warning is logged on every nth requeue of a record. */
const returnsInLine = 5

/** Dependencies and settings of a subscription. */
export interface SubscriptionSetup {
  /** Options of the transport. */
  readonly options: ResolvedKafkaOptions
  /** The Kafka driver. */
  readonly driver: KafkaDriver
  /** Options of this subscription. */
  readonly request: SubscribeRequest
  /** Consumer group. */
  readonly group: string
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
}

/** Joins the group and delivers the records of its assigned partitions. */
export async function startKafkaSubscription(
  setup: SubscriptionSetup,
): Promise<ManagedSubscription<RecordRef>> {
  const { options, request, group } = setup
  const { clock, logger } = options
  // Longer than one attempt to connect, so that the client can try the next broker.
  const driver = boundDriver(setup.driver, { clock, limitMs: options.joinTimeoutMs })
  const { source, scans } = request
  /** The assignment to deliver from; undefined during a rebalance or while disconnected. */
  let ready: Assignment | undefined
  let pumping = false
  let pumpIsDue = false
  let later: Timer | undefined
  let left = false
  let stopObserving = (): void => undefined

  /** Logs a repeatedly requeued record: it blocks later offset commits, and no other log line identifies it. */
  const tellReturns = ({ partition, offset }: RecordRef, { attempt = 0 }: ReturnOptions): void => {
    if (attempt === 0 || attempt % returnsInLine !== 0) return
    logger.warn('a record is requeued repeatedly: later offsets cannot be committed', {
      source,
      group,
      partition,
      offset: String(offset),
      attempt,
    })
  }

  /** Schedules one microtask to refill the freed slots, however many records are settled before it runs. */
  const settled = <T>(result: T): T => {
    if (!pumpIsDue) queueMicrotask(pumpNow)
    pumpIsDue = true
    return result
  }
  const pumpNow = (): void => {
    pumpIsDue = false
    pump()
  }

  /** The current assignment, if the subscription is consuming and has a free slot. */
  const withRoom = (): Assignment | undefined =>
    subscription.state === 'consuming' &&
    subscription.inFlight < (subscription.maxInFlight ?? request.maxInFlight)
      ? ready
      : undefined
  const pump = (): void => {
    if (pumping || subscription.ending.aborted) return
    pumping = true
    for (let from = withRoom(); from !== undefined; from = withRoom()) {
      const next = from.next(clock.monotonic())
      if (next === undefined) break
      // Removes the record from the queue only: its offset stays uncommitted until it is accepted.
      if (scans) from.partitions.get(next.ref.partition)?.line.finish(next.ref.offset)
      subscription.add(next.ref, next.facts)
    }
    pumping = false
    later?.cancel()
    const waitMs = withRoom()?.waitMs(clock.monotonic())
    if (waitMs !== undefined) later = clock.schedule(Math.max(1, waitMs), pump)
    flow.drained()
  }

  const flow = createFlowControl({
    most: scans ? 1 : request.prefetch,
    waitMs: options.fetchMaxWaitMs,
    pause: (partition) => {
      member.pause(partition)
    },
    resume: (partition) => {
      member.resume(partition)
    },
    clock,
  })

  const revoke = (): void => {
    ready = undefined
    const revoked = subscription.lost()
    if (revoked > 0) logger.info('deliveries are revoked and will be redelivered', { source, group, revoked })
  }

  const member = createGroupMember({
    options,
    driver: { ...driver, join: (to, events) => driver.join(to, events, request) },
    request: { group, topic: source },
    orderOf: request.orderOf,
    events: {
      onReady(assignment) {
        ready = assignment
        stopObserving()
        stopObserving = observeLag(options.telemetry, { topic: source, group }, assignment)
        subscription.recovered()
      },
      onLost() {
        revoke()
        stopObserving()
        flow.reset()
      },
      onSuspended(assignment) {
        revoke()
        assignment.rewind()
      },
      onRecords(assignment, partition) {
        pump()
        return flow.hold(partition, () => (left ? 0 : assignment.waiting(partition)))
      },
      onFailed(error) {
        revoke()
        subscription.fail(error)
      },
    },
  })

  const subscription = createSubscription<RecordRef>({
    request,
    onDelivery: setup.onDelivery,
    driver: {
      attach: () => member.start(),
      lossReason: () => member.fault,
      // Nothing to do: unstarted records stay in their partitions, and the consumer stays in its group while paused.
      detach: () => undefined,
      giveBack: () => undefined,
      close() {
        left = true
        later?.cancel()
        stopObserving()
        flow.reset()
        return member.leave()
      },
      onState(state) {
        if (state === 'consuming') pump()
      },
      accept: (ref) => settled(ref.assignment.finish(ref)),
      discard: (ref) => settled(ref.assignment.finish(ref)),
      returnToQueue(ref, how) {
        tellReturns(ref, how)
        return settled(ref.assignment.putBack(ref, how, clock.monotonic()))
      },
    },
    // The partition itself holds a requeued record for its delay.
    nativeReturnDelay: true,
    keepsAttachedWhilePaused: true,
    recoversByItself: true,
    // Long enough to finish a join that began just before the connect timeout.
    attachTimeoutMs: options.connectTimeoutMs + options.joinTimeoutMs + joinWaitMs(options),
    answerTimeoutMs: options.closeTimeoutMs,
    logger,
    logFields: { group },
    clock,
  })
  await subscription.start()
  return subscription
}

/**
 * Registers a lag gauge per assigned partition, in records, including control records. Unassigned partitions report no
 * value. Returns a function that unregisters the gauges.
 */
function observeLag(
  telemetry: Telemetry,
  { topic, group }: GroupTopic,
  { partitions }: Pick<Assignment, 'partitions'>,
): () => void {
  const unregister = [...partitions].map(([partition, { progress }]) =>
    telemetry.observe(
      transportInstruments.lag,
      () => Number((partitions.get(partition)?.end ?? progress.position) - progress.committable),
      {
        'messaging.system': 'kafka',
        'messaging.destination.name': topic,
        'messaging.consumer.group.name': group,
        'messaging.destination.partition.id': String(partition),
      },
    ),
  )
  return () => {
    for (const stop of unregister.splice(0)) stop()
  }
}
