import type { ServiceBusReceiver } from '@azure/service-bus'
import {
  createSubscription,
  maxBufferedBytes,
  type Delivery,
  type ManagedSubscription,
  type SettlementResult,
  type SubscribeRequest,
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

/** Dependencies and settings of a subscription. */
export interface ServiceBusSubscriptionSetup {
  /** Options of the transport. */
  readonly options: ResolvedServiceBusOptions
  /** Connection for consuming. */
  readonly connection: ServiceBusConnection
  /** Options of this subscription. */
  readonly request: SubscribeRequest
  /** Receives the deliveries. */
  readonly onDelivery: (delivery: Delivery) => void
}

/** The SDK's maximum credit per link. */
const mostCredit = 1000
/** Credit with `holdsMany`: the SDK retains the full content of each message that occupies a credit slot. */
const holderCredit = 32
/** Maximum delayed requeues that are held without occupying a slot. */
const mostWaitingReturns = 1000
/** Largest message of the Standard tier. */
const standardTierBytes = 256 * 1024

const complete: Settle = completeOnLink
const abandon: Settle = (receiver, message) => receiver.abandonMessage(message)

/** Starts a subscription that resubscribes after every link or connection loss. */
export async function createServiceBusSubscription(
  setup: ServiceBusSubscriptionSetup,
): Promise<ManagedSubscription<HeldMessage>> {
  const { options, connection, request } = setup
  const { clock, logger } = options
  const { source } = request
  const entity = entityOf(options, source)
  const { prefetch } = request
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
      logger.warn('the lock of a delivery was lost; the message will be redelivered', {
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
  /** Reports a loss once, however many links end. */
  const lose = (): void => {
    if (isEndingLinks) return
    endLinks()
    subscription.lost()
  }
  /**
   * The watchdog also revokes deliveries. If their link stayed open, their locks would be renewed forever and they
   * would never be settled.
   */
  const onRevoked = (): void => {
    if (!subscription.ending.aborted) endLinks()
    request.onRevoked?.()
  }
  const connectionLost = (): void => {
    if (links.size > 0 || entity?.sessions === true) lose()
  }
  let newest: ReceivingLink | undefined
  /** Frees the credit slots of held messages until all links together hold `prefetch` messages. */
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
      // Other sessions continue. This session's unstarted messages are redelivered to its next receiver.
      for (const held of subscription.takeUnstarted())
        if (held.link !== ended) subscription.add(held, readDelivery(held.message, source))
    },
    onOver(reason, isPrecaution = false) {
      // With `holdsMany`, replacing links is routine.
      logger[holdsMany || isPrecaution ? 'debug' : 'warn']('a consumer is switching to a new link', {
        source,
        reason,
      })
      subscription.cancelled()
    },
  }
  const sessions = Math.min(options.maxConcurrentSessions, Math.max(request.maxInFlight, credit))
  const intake =
    entity?.sessions === true
      ? createSessionIntake(
          {
            path: source,
            credit: request.holdsMany === true ? credit : sessionCredit(credit, sessions, options),
            sessions,
            idleMs: options.sessionIdleMs,
            answerTimeoutMs: options.answerTimeoutMs,
            lockDurationMs,
            locks,
            logger,
            clock,
          },
          events,
        )
      : createLinkIntake(source, credit, options, events)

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
      // Safe to log: the messages of `unusable` contain no text from the SDK.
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
        // Requeue in reverse order, since a requeued message may be redelivered before the next one is requeued.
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

/** Each session has its own link. With the message sizes of the Premium tier, the links share the credit. */
function sessionCredit(
  credit: number,
  sessions: number,
  { maxMessageBytes }: ResolvedServiceBusOptions,
): number {
  if (maxMessageBytes <= standardTierBytes) return credit
  const total = credit + maxBufferedBytes / maxMessageBytes
  return Math.min(credit, Math.ceil(total / sessions))
}

type DeadLetterOptions = Parameters<ServiceBusReceiver['deadLetterMessage']>[1]

/** The SDK's type requires a description, but the service does not. It is omitted, since it could contain a secret. */
function reasonOnly(deadLetterReason: string): DeadLetterOptions {
  return { deadLetterReason } as DeadLetterOptions
}

function textOf(id: unknown): string | undefined {
  return typeof id === 'string' ? id : undefined
}
