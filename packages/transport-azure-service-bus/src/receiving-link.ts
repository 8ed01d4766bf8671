import type {
  MessageHandlers,
  ProcessErrorArgs,
  ServiceBusReceivedMessage,
  ServiceBusReceiver,
  ServiceBusSessionReceiver,
} from '@azure/service-bus'
import type { Clock, Logger } from '@litebus/core'
import {
  createLinkedList,
  withTimeoutOr,
  type LinkedList,
  type ListEntry,
  type SettlementResult,
  type Timer,
} from '@litebus/core/adapter'
import { codeOf } from './errors.ts'
import type { HeldLock } from './lock-keeper.ts'
import {
  checkReceiver,
  drainCredit,
  forgetSettlements,
  isLinkOpen,
  withAttachHandlers,
} from './sdk-internals.ts'
import { createSettlementTurns } from './settlement-turns.ts'

/** An unsettled message and its lock. A class, because one is allocated per delivery. */
export class HeldMessage implements HeldLock {
  /** The link it was received on, and the only one that can settle it. */
  readonly link: ReceivingLink
  /** The message. */
  readonly message: ServiceBusReceivedMessage
  /** Number of messages received on the link before this one. */
  readonly index: number
  /** True once its lock is lost, so that it cannot be settled. */
  lost = false
  /** Callback for its settlement result. */
  answer: ((result: SettlementResult) => void) | undefined
  /** True if it is being requeued; it keeps its credit slot until the service confirms. */
  goesBack = false
  /** When its settlement was requested; used only with sessions. */
  askedAtMs = 0
  /** Its entry in the link's list of held messages. */
  holding: ListEntry | undefined
  /** Its entry in the list of unanswered settlements. */
  settling: ListEntry | undefined
  /** Removing it ends the renewal of its lock. */
  renewal: ListEntry | undefined

  /** Wraps a message that was just received. */
  constructor(link: ReceivingLink, message: ServiceBusReceivedMessage, index: number) {
    this.link = link
    this.message = message
    this.index = index
  }

  /** Renews its lock. */
  renew(): Promise<unknown> {
    return this.link.renew(this)
  }

  /** Its lock is lost. */
  onLost(): void {
    this.link.lose(this)
  }
}

/** How a message is settled by the SDK. */
export type Settle = (
  receiver: ServiceBusReceiver | ServiceBusSessionReceiver,
  message: ServiceBusReceivedMessage,
) => Promise<void>

/** What a link is opened with. */
export interface ReceivingLinkOptions {
  /** Receiver of the SDK, used for nothing else. */
  readonly receiver: ServiceBusReceiver | ServiceBusSessionReceiver
  /** Most messages that may be held. */
  readonly credit: number
  /** Settlement timeout for a session link, where the SDK would otherwise wait a minute. */
  readonly answerTimeoutMs?: number
  /** Clock for timers and timestamps. */
  readonly clock: Clock
  /** Logs missing SDK internals. */
  readonly logger: Logger
  /** Called for each received message. */
  readonly onMessage: (held: HeldMessage) => void
  /** Called when the link becomes empty through a settlement. */
  readonly onEmpty?: () => void
  /** A message's lock was lost; the message will be redelivered. */
  readonly onLockLost: (held: HeldMessage) => void
  /**
   * The link ended, and its messages can no longer be settled; `error` is the cause, if known. Called once, and not
   * after `retire`.
   */
  readonly onEnd: (error: unknown) => void
}

/** One SDK receiver link and the messages received on it. */
export interface ReceivingLink {
  /** Messages that are not settled, in the order in which they came. */
  readonly held: Pick<LinkedList<HeldMessage>, 'size' | 'values'>
  /** True if no message is held and every settlement has been answered. */
  readonly isEmpty: boolean
  /** Number of messages received. */
  readonly received: number
  /**
   * Number of messages received since the oldest delivery that the SDK still tracks: held, lost, or with an unanswered
   * settlement.
   */
  readonly sinceOldest: number
  /** Resolves when the link is attached; rejects if the service refuses it. */
  readonly opened: Promise<void>
  /** Aborts when nothing can be settled here any more. */
  readonly closed: AbortSignal
  /**
   * Settles a message; the result is `unknown` if the link ends before the response. A requeued message frees its
   * credit slot only on the response, or the service would fill the slot with the session's next message.
   */
  settle(held: HeldMessage, how: Settle, goesBack?: boolean): Promise<SettlementResult>
  /** Resolves when every settlement so far has been written to the connection. */
  written(): Promise<void>
  /** Renews a message's lock. */
  renew(held: HeldMessage): Promise<unknown>
  /** Forgets a message whose lock is lost. */
  lose(held: HeldMessage): void
  /** Excludes this many held messages from the credit, so that others can be received. */
  leavePlaces(count: number): void
  /**
   * Stops receiving, and closes once nothing is held. Session messages that arrive meanwhile are left for the next
   * receiver: the service takes them back when the link closes, without counting a delivery.
   */
  retire(): Promise<void>
  /** Ends at once. */
  end(error?: unknown): void
}

const revoked: Promise<SettlementResult> = Promise.resolve('revoked')

/** How long a retiring link waits for messages still in transit. */
const drainLimitMs = 2000

/** Subscribes with the receiver. */
export function openReceivingLink(options: ReceivingLinkOptions): ReceivingLink {
  const { receiver, credit, answerTimeoutMs, clock } = options
  const isSession = 'sessionId' in receiver
  const held = createLinkedList<HeldMessage>()
  /** Credit slots: calling any one of these makes the SDK request another message. */
  const places: (() => void)[] = []
  const unanswered = createLinkedList<HeldMessage>()
  const opened = Promise.withResolvers<undefined>()
  opened.promise.catch(() => undefined)
  const over = new AbortController()
  let received = 0
  /** Index of the first delivery that will never be settled on this link. */
  let firstLost = Number.POSITIVE_INFINITY
  let absent = 0
  let goingBack = 0
  let attached = false
  let isChecked = false
  let retiring: Promise<void> | undefined
  let isDrained = false
  let answerDue: Timer | undefined

  const balancePlaces = (): void => {
    // Each released slot requests another message.
    while (retiring === undefined && places.length > Math.max(0, held.size + goingBack - absent))
      places.pop()?.()
    closeWhenDone()
  }
  const closeWhenDone = (): void => {
    if (isDrained && link.isEmpty) close()
  }
  const close = (): void => {
    if (over.signal.aborted) return
    over.abort()
    answerDue?.cancel()
    const left = places.splice(0)
    const leave = (): void => {
      for (const give of left) give()
    }
    receiver.close().then(leave, leave)
  }
  const end = (error?: unknown): void => {
    if (over.signal.aborted) return
    close()
    opened.reject(error)
    held.clear()
    // With the link gone, their responses would arrive minutes later or never.
    for (const entry of unanswered.values()) entry.answer?.('unknown')
    unanswered.clear()
    forgetSettlements(receiver)
    if (attached && retiring === undefined) options.onEnd(error)
  }
  const answered = (entry: HeldMessage, result: SettlementResult): void => {
    if (entry.settling?.remove() !== true) return
    if (result === 'unknown') firstLost = Math.min(firstLost, entry.index)
    entry.answer?.(result)
    if (entry.goesBack) goingBack -= 1
    // The message may stay locked with its session and be overtaken. Closing the link requeues it in order.
    if (isSession && result !== 'settled') end()
    balancePlaces()
    if (isSession && entry.goesBack) handOver()
    if (link.isEmpty) options.onEmpty?.()
  }
  /** One timer serves all settlements, tracking the oldest. */
  const awaitAnswers = (): void => {
    const oldest = unanswered.first
    if (answerTimeoutMs === undefined || answerDue !== undefined || oldest === undefined) return
    answerDue = clock.schedule(oldest.askedAtMs + answerTimeoutMs - clock.monotonic(), () => {
      answerDue = undefined
      if (unanswered.first === oldest) end()
      else awaitAnswers()
    })
  }
  const turns = createSettlementTurns<HeldMessage, Settle>((entry, how) => {
    // Queued settlements were already resolved when the link ended.
    if (over.signal.aborted) return
    how(receiver, entry.message).then(
      () => {
        answered(entry, 'settled')
      },
      (error: unknown) => {
        if (isLockLost(error)) options.onLockLost(entry)
        answered(entry, isLockLost(error) ? 'revoked' : 'unknown')
      },
    )
    entry.holding?.remove()
    if (entry.goesBack) goingBack += 1
    balancePlaces()
  })
  /** Messages of one read from the socket. */
  const arrived: HeldMessage[] = []
  const handOver = (): void => {
    // Until the requeue is confirmed, it is unknown whether the requeued message will be redelivered before these.
    if (isSession && goingBack > 0) return
    try {
      for (const entry of arrived.splice(0)) if (!over.signal.aborted) options.onMessage(entry)
    } catch (error) {
      end(error)
    }
  }
  const handlers: MessageHandlers = {
    processMessage(message) {
      if (over.signal.aborted) return Promise.resolve()
      const place = new Promise<void>((resolve) => {
        places.push(resolve)
      })
      if (isSession && retiring !== undefined) return place
      // The SDK exposes its link only after the attach.
      if (attached && !isChecked) checkReceiver(receiver, message, options.logger)
      isChecked = attached
      const entry = new HeldMessage(link, message, received)
      received += 1
      entry.holding = held.add(entry)
      // Alternating between the SDK's decoder and ours for each message makes both slower: they share the processor's caches.
      if (arrived.push(entry) === 1) queueMicrotask(handOver)
      return place
    },
    processError({ error, errorSource }: ProcessErrorArgs) {
      if (errorSource === 'receive') end(error)
      return Promise.resolve()
    },
  }
  const attach = {
    preInitialize(): Promise<void> {
      // The SDK would reattach without reporting that the old link's messages can no longer be settled.
      if (attached) end()
      return Promise.resolve()
    },
    postInitialize(): Promise<void> {
      attached = true
      opened.resolve(undefined)
      return Promise.resolve()
    },
  }

  const link: ReceivingLink = {
    held,
    get isEmpty() {
      return held.size === 0 && unanswered.size === 0
    },
    get received() {
      return received
    },
    get sinceOldest() {
      return (
        received - Math.min(firstLost, held.first?.index ?? received, unanswered.first?.index ?? received)
      )
    },
    opened: opened.promise,
    closed: over.signal,
    settle(entry, how, goesBack = false) {
      if (entry.lost || over.signal.aborted) return revoked
      // If the SDK closed the link while it was retiring, the SDK settles without that link.
      if (retiring === undefined && !isLinkOpen(entry.message)) {
        end()
        return revoked
      }
      return new Promise((resolve) => {
        entry.answer = resolve
        entry.goesBack = goesBack
        entry.settling = unanswered.add(entry)
        if (isSession) {
          entry.askedAtMs = clock.monotonic()
          awaitAnswers()
        }
        turns.add(entry, how)
      })
    },
    written: () => turns.written(),
    renew: ({ message }) => receiver.renewMessageLock(message),
    lose(entry) {
      entry.lost = true
      firstLost = Math.min(firstLost, entry.index)
      entry.holding?.remove()
      balancePlaces()
      options.onLockLost(entry)
    },
    leavePlaces(count) {
      absent = count
      balancePlaces()
    },
    retire() {
      if (retiring !== undefined) return retiring
      const drained = (): void => {
        isDrained = true
        closeWhenDone()
      }
      if (isSession) {
        retiring = Promise.resolve()
        drained()
        return retiring
      }
      const draining = drainCredit(receiver) ?? subscription.close()
      return (retiring = withTimeoutOr(
        draining,
        { clock, limitMs: drainLimitMs, signal: over.signal },
        undefined,
      ).then(drained))
    },
    end,
  }
  const subscription = receiver.subscribe(withAttachHandlers(handlers, attach), {
    autoCompleteMessages: false,
    maxConcurrentCalls: credit,
    abortSignal: over.signal,
  })
  // A session receiver is already attached.
  if (isSession) void attach.postInitialize()
  return link
}

function isLockLost(error: unknown): boolean {
  return ['MessageLockLost', 'SessionLockLost'].includes(codeOf(error) ?? '')
}
