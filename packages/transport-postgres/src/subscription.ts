import { randomUUID } from 'node:crypto'
import {
  createSubscription,
  errorFields,
  sleep,
  type Delivery,
  type LeaseBatch,
  type LeaseRequest,
  type ManagedSubscription,
  type SendResult,
  type SlotOffer,
  type SubscribeRequest,
  createLogThrottle,
} from '@litebus/core/adapter'
import { maxPerKeyRange, loggableText } from '@litebus/core/internal'
import { isBound, readBindings } from './bindings.ts'
import { keyRunLength, statementLimits } from './capabilities.ts'
import type { Connection } from './connection.ts'
import { asTransport, missingQueue } from './errors.ts'
import { HeldRows, type HeldRow } from './held-rows.ts'
import type { Readers } from './readers.ts'
import { factsOf, groupOf, isDeadQueue } from './rows.ts'
import { createSettler, type Ending } from './settler.ts'

/** Poll intervals between two checks that the queue still exists. */
const pollsPerCheck = 10
const accept: Ending = { kind: 'accept' }
const release: Ending = { kind: 'release' }

/** Reads a queue. It leases only what it can hand out, so that other readers get the rest. */
export function createQueueSubscription(
  connection: Connection,
  readers: Readers,
  request: SubscribeRequest,
  onDelivery: (delivery: Delivery) => void,
): ManagedSubscription<HeldRow> {
  const { store, options } = connection
  const { clock, logger, leaseMs, pollMs, schema } = options
  const { source } = request
  const leasing = leaseRequestOf(request, leaseMs)
  const throttle = createLogThrottle(clock, 60_000)
  let intake = new AbortController()
  let polling: Promise<void> | undefined
  const claims = new Set<Promise<LeaseBatch>>()
  let onRoom: (() => void) | undefined
  let checkAt = 0
  let retryAt = 0
  /** Why the last poll has failed. */
  let fault: string | undefined

  const end = (row: HeldRow, ending: Ending): Promise<SendResult> =>
    held.delete(row) ? settler.settle(row.lease, ending) : Promise.resolve('revoked')
  const withdraw = (rows: readonly HeldRow[]): void => {
    for (const row of rows) {
      row.isWithdrawn = true
      void end(row, release)
    }
  }
  /** The later rows of the key go back too, since they must follow this one. */
  const giveBack = (row: HeldRow, delayMs = 0): Promise<SendResult> => {
    if (row.isWithdrawn) return Promise.resolve('settled')
    withdraw([...subscription.takeUnstarted(), ...held.behind(row)])
    row.isWithdrawn = true
    // A redrive must leave the dead letters that it has only read in their order.
    return end(row, request.holdsMany === true ? release : { kind: 'return', delayMs })
  }
  const giveBackAll = (): void => {
    for (const row of held.all()) void giveBack(row)
  }
  const revoke = (): void => {
    if (held.size === 0) return
    logger.warn('leases were lost, so their messages are delivered again', { source, count: held.size })
    giveBackAll()
    subscription.revoke()
  }
  const held = new HeldRows(connection, revoke)
  const settler = createSettler(connection, { onWritten: () => onRoom?.(), onGivenUp: revoke })

  const checkSource = async (): Promise<void> => {
    if (!isBound(await readBindings(connection), source)) throw missingQueue(source, schema)
    checkAt = clock.monotonic() + pollsPerCheck * pollMs
  }
  const handOut = ({ envelopes, guard }: LeaseBatch, deadline: number, signal: AbortSignal): void => {
    if (held.all().some((row) => held.isInDoubt(row))) revoke()
    const leased = envelopes.map((envelope) => {
      const { lease, message } = envelope
      const row: HeldRow = { lease, key: message.orderingKey, guard, deadline, isWithdrawn: false }
      held.add(row)
      return { row, envelope }
    })
    // All are held first: a subscriber that returns one at once withdraws those behind it.
    const isLate = leased.some(({ row }) => held.isInDoubt(row))
    for (const { row, envelope } of leased) {
      if (isLate || signal.aborted) withdraw([row])
      else if (!row.isWithdrawn) subscription.add(row, factsOf(envelope))
    }
  }
  /** Rows that the lease calls in flight may return. */
  let asked = 0
  const room = (): number =>
    (subscription.maxInFlight ?? request.maxInFlight) - held.size - settler.size - asked
  const lease = async (
    signal: AbortSignal,
    size: Pick<LeaseRequest, 'limit' | 'freeSlots' | 'offer' | 'claim'>,
  ): Promise<LeaseBatch> => {
    const deadline = clock.monotonic() + leaseMs
    asked += size.limit
    try {
      const batch = await store.lease({ ...leasing, ...size })
      handOut(batch, deadline, signal)
      return batch
    } finally {
      asked -= size.limit
      onRoom?.()
    }
  }
  const poll = async (signal: AbortSignal): Promise<void> => {
    const limit = Math.min(room(), maxPerKeyRange.max)
    if (limit <= 0) return new Promise((resolve) => (onRoom = resolve))
    const offer: SlotOffer = {
      freeSlots: () => (signal.aborted ? 0 : room()),
      lease(claim, rows) {
        const call = lease(signal, { claim, limit: rows }).finally(() => claims.delete(call))
        claims.add(call)
        return call
      },
    }
    const batch = await lease(signal, { limit, freeSlots: limit, offer })
    if (clock.monotonic() >= checkAt) await checkSource()
    if (batch.more) return
    await store.waitForWork(signal, Math.min(pollMs, Math.max(1, batch.nextDueInMs ?? pollMs)), leasing.group)
  }
  const keepPolling = async (signal: AbortSignal): Promise<void> => {
    try {
      while (!signal.aborted) await poll(signal)
    } catch (error) {
      if (signal.aborted) return
      retryAt = clock.monotonic() + pollMs / 4
      fault = loggableText(error)
      const count = throttle(source)
      if (count > 0)
        logger.warn('a queue cannot be read; subscribing again', { source, ...errorFields(error), count })
      reattach()
    }
  }
  /** Leases belong to no connection, so the deliveries stay valid. */
  const reattach = (): void => {
    if (intake.signal.aborted) return
    intake.abort()
    subscription.cancelled()
  }
  const detach = async (): Promise<void> => {
    intake.abort()
    onRoom?.()
    withdraw(subscription.takeUnstarted())
    await polling
    await Promise.allSettled(claims)
  }
  const subscription = createSubscription<HeldRow>({
    request,
    onDelivery,
    logger,
    clock,
    nativeReturnDelay: true,
    reconnect: { maxDelayMs: 5000 },
    driver: {
      async attach(signal) {
        await detach()
        // An attach can succeed while every lease fails, as on a full disk. Until the next try, it is recovering.
        if (retryAt > clock.monotonic()) await sleep(clock, retryAt - clock.monotonic(), signal)
        await asTransport(connection, checkSource)
        signal.throwIfAborted()
        await readers.join(request)
        signal.throwIfAborted()
        connection.onLoss.add(reattach)
        fault = undefined
        intake = new AbortController()
        polling = keepPolling(intake.signal)
      },
      lossReason: () => fault,
      detach,
      async close() {
        connection.onLoss.delete(reattach)
        giveBackAll()
        await detach()
        held.close()
        await Promise.all([settler.close(), readers.leave(request)])
      },
      giveBack: withdraw,
      isLost(row) {
        if (!held.isInDoubt(row)) return row.isWithdrawn
        queueMicrotask(revoke)
        return true
      },
      accept: (row) => end(row, accept),
      returnToQueue: (row, { delayMs }) => giveBack(row, delayMs),
      discard: (row, reason) => end(row, isDeadQueue(source) ? accept : { kind: 'discard', reason }),
    },
  })
  return subscription
}

/** An ingress stores a run in one statement, and a redrive has to see it all. In a consumer, it takes the slots of other keys. */
function leaseRequestOf(request: SubscribeRequest, leaseMs: number): Omit<LeaseRequest, 'limit'> {
  const { source, holdsMany = false, maxInFlightIfSmall } = request
  return {
    owner: randomUUID(),
    group: groupOf(source),
    leaseMs,
    maxBytes: statementLimits.bytes,
    maxPerKey: holdsMany ? maxPerKeyRange.max : Math.min(maxInFlightIfSmall ?? keyRunLength, 100),
    // Lost leases never make a dead letter.
    maxAttempts: 2 ** 31 - 1,
  }
}
