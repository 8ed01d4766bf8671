import type { ServiceBusReceiver } from '@azure/service-bus'
import {
  createSubscription,
  type Delivery,
  type ManagedSubscription,
  type SettlementResult,
  type SubscribeOptions,
} from '@litebus/core/adapter'
import { isLiteBusError } from '@litebus/core'
import type { ClientGeneration, ServiceBusConnection } from './connection.ts'
import { readDelivery } from './delivery-facts.ts'
import { isDeadLetterPath } from './entity-path.ts'
import { codeOf, isRefusal, unusable } from './errors.ts'
import { createLinkIntake } from './link-intake.ts'
import { createLockKeeper } from './lock-keeper.ts'
import { entityOf, type ResolvedServiceBusOptions } from './options.ts'
import type { HeldMessage, ReceivingLink, Settle } from './receiving-link.ts'
import { completeOnLink, forgetContent } from './sdk-internals.ts'
import { createSessionIntake } from './session-intake.ts'
import type { IntakeEvents } from './source-intake.ts'

/** What a subscription works with. */
export interface ServiceBusSubscriptionSetup {
  /** Options of the transport. */
  readonly options: ResolvedServiceBusOptions
  /** Connection for consuming. */
  readonly connection: ServiceBusConnection
  /** What was asked for. */
  readonly request: SubscribeOptions
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
}

/** More than this the SDK does not take from one link. */
const mostCredit = 1000
/** For one who holds many: the SDK keeps the whole of each message that has not left its place. */
const holderCredit = 32
/** Returns that wait for their delay without the place of others. */
const mostWaitingReturns = 1000

const complete: Settle = completeOnLink
const abandon: Settle = (receiver, message) => receiver.abandonMessage(message)

/** Starts a subscription; it receives again after every loss. */
export async function createServiceBusSubscription(
  setup: ServiceBusSubscriptionSetup,
): Promise<ManagedSubscription<HeldMessage>> {
  const { options, connection, request } = setup
  const { clock, logger } = options
  const { source } = request
  const entity = entityOf(options, source)
  const { prefetch = request.maxInFlight } = request
  const holdsMany = request.holdsMany === true && entity?.sessions !== true
  const credit = Math.min(prefetch, holdsMany ? holderCredit : mostCredit)
  const lockDurationMs = entity?.lockDurationMs ?? options.lockDurationMs
  const locks = createLockKeeper(clock)
  const links = new Set<ReceivingLink>()
  const followed = new WeakSet<ClientGeneration>()
  let lostLocks = 0

  const tellLostLock = ({ message }: HeldMessage): void => {
    lostLocks += 1
    if (lostLocks <= 10 || lostLocks % 1000 === 0)
      logger.warn('the lock of a delivery is lost; it comes again', {
        source,
        messageId: textOf(message.messageId),
        lostLocks,
      })
  }

  let isEndingLinks = false
  const endLinks = (): void => {
    isEndingLinks = true
    for (const link of [...links]) link.end()
    isEndingLinks = false
  }
  /** One loss, however many links say so. */
  const lose = (): void => {
    if (isEndingLinks) return
    endLinks()
    subscription.lost()
  }
  /** The watchdog revokes deliveries too. On a link that stayed open they would be renewed for ever, and never settled. */
  const onRevoked = (): void => {
    if (!subscription.ending.aborted) endLinks()
    request.onRevoked?.()
  }
  const connectionLost = (): void => {
    if (links.size > 0 || entity?.sessions === true) lose()
  }
  let newest: ReceivingLink | undefined
  /** What is held leaves its place to the next message, until all links together have `prefetch`. */
  const makeRoom = (): void => {
    let room = prefetch - credit
    for (const link of links) if (link !== newest) room -= link.held.size
    intake.leavePlaces(Math.max(0, room))
  }
  const events: IntakeEvents = {
    onMessage(held) {
      if (entity?.sessions !== true)
        held.renewal = locks.hold(held, lockDurationMs, held.message.lockedUntilUtc)
      subscription.add(held, readDelivery(held.message, source))
      if (!holdsMany) return
      forgetContent(held.message)
      makeRoom()
    },
    onLockLost: tellLostLock,
    onLink(link) {
      links.add(link)
      newest = link
      link.closed.addEventListener('abort', () => links.delete(link), { once: true })
    },
    onLinkEnd(ended, error) {
      logger.warn('a link of a consumer ended', { source, code: codeOf(error) })
      if (entity?.sessions !== true) {
        lose()
        return
      }
      // Other sessions go on. What nobody started of this one comes again with its next receiver.
      for (const held of subscription.takeUnstarted())
        if (held.link !== ended) subscription.add(held, readDelivery(held.message, source))
    },
    onOver(reason) {
      // One who holds many needs one link after another.
      logger[holdsMany ? 'debug' : 'warn']('a consumer receives by a new link', { source, reason })
      subscription.cancelled()
    },
  }
  const intake =
    entity?.sessions === true
      ? createSessionIntake(
          {
            path: source,
            credit,
            sessions: Math.min(options.maxConcurrentSessions, Math.max(request.maxInFlight, credit)),
            idleMs: options.sessionIdleMs,
            answerTimeoutMs: options.answerTimeoutMs,
            lockDurationMs,
            locks,
            clock,
          },
          events,
        )
      : createLinkIntake(source, credit, clock, events)

  const follow = (generation: ClientGeneration): void => {
    if (followed.has(generation)) return
    followed.add(generation)
    generation.lost.addEventListener('abort', connectionLost, { once: true, signal: subscription.ended })
  }
  const settle = (held: HeldMessage, how: Settle): Promise<SettlementResult> => {
    held.renewal?.remove()
    const answer = held.link.settle(held, how, how === abandon)
    return holdsMany ? answer.finally(makeRoom) : answer
  }
  const subscription = createSubscription<HeldMessage>({
    request: { ...request, onRevoked },
    onDelivery: setup.onDelivery,
    maxWaitingReturns: entity?.sessions === true || holdsMany ? 0 : mostWaitingReturns,
    onWaitingReturns: (count) => {
      intake.leavePlaces(count)
    },
    driver: {
      async attach(signal) {
        const generation = connection.current()
        try {
          await intake.open(generation, signal)
        } catch (error) {
          if (isLiteBusError(error)) throw error
          if (!isRefusal(error) && !subscription.ending.aborted) generation.end()
          throw unusable(source, error)
        }
        follow(generation)
        if (generation.lost.aborted) connectionLost()
      },
      // The texts of `unusable` are written here, and quote nobody.
      explain: (error) => ({
        error: error as Error,
        reason: (error as Error).message,
        missing: isLiteBusError(error, 'TOPOLOGY_MISMATCH'),
      }),
      detach: () => intake.retire(),
      async close() {
        await Promise.all([...links].map((link) => link.written()))
        endLinks()
        locks.close()
      },
      async isAlive() {
        const generation = connection.current()
        try {
          return await intake.isAlive(generation)
        } catch (error) {
          if (!isRefusal(error)) generation.end()
          return codeOf(error) === 'ServiceBusy'
        }
      },
      giveBack(refs) {
        // The last one first: what is back may be delivered again before the next one is.
        for (const held of refs.toReversed()) void settle(held, abandon)
      },
      isLost: (held) => held.lost || held.link.closed.aborted,
      accept: (held) => settle(held, complete),
      returnToQueue: (held) => settle(held, abandon),
      discard: (held, reason) =>
        settle(
          held,
          isDeadLetterPath(source)
            ? complete
            : (receiver, message) => receiver.deadLetterMessage(message, reasonOnly(reason)),
        ),
    },
    reconnect: options.reconnect,
    missingSourceGraceMs: options.missingSourceGraceMs,
    answerTimeoutMs: options.answerTimeoutMs,
    watchMs: options.watchMs,
    logger,
    clock,
    random: options.random,
  })
  await subscription.start()
  return subscription
}

type DeadLetterOptions = Parameters<ServiceBusReceiver['deadLetterMessage']>[1]

/** The type wants a description as well, and the service does not: a text could carry a secret. */
function reasonOnly(deadLetterReason: string): DeadLetterOptions {
  return { deadLetterReason } as DeadLetterOptions
}

function textOf(id: unknown): string | undefined {
  return typeof id === 'string' ? id : undefined
}
