import type {
  MessageHandlers,
  ProcessErrorArgs,
  ServiceBusReceivedMessage,
  ServiceBusReceiver,
  ServiceBusSessionReceiver,
} from '@azure/service-bus'
import type { Clock } from '@litebus/core'
import {
  createLinkedList,
  answerIfAny,
  type LinkedList,
  type ListEntry,
  type SettlementResult,
  type Timer,
} from '@litebus/core/adapter'
import { codeOf } from './errors.ts'
import type { HeldLock } from './lock-keeper.ts'
import { drainCredit, forgetSettlements, isLinkOpen, withAttachHandlers } from './sdk-internals.ts'
import { createSettlementTurns } from './settlement-turns.ts'

/** A message that came by a link and is not settled, with its lock. A class, since there is one for each delivery. */
export class HeldMessage implements HeldLock {
  /** The link that it came by; it can be settled there and nowhere else. */
  readonly link: ReceivingLink
  /** The message. */
  readonly message: ServiceBusReceivedMessage
  /** How many came by the link before it. */
  readonly index: number
  /** True once its lock is lost, so that it cannot be settled. */
  lost = false
  /** Takes the answer to its settlement. */
  answer: ((result: SettlementResult) => void) | undefined
  /** Whether it keeps its place until it is back. */
  goesBack = false
  /** When its settlement was asked for, in a session. */
  askedAtMs = 0
  /** Its position among the messages that its link holds. */
  holding: ListEntry | undefined
  /** Its position among the settlements without an answer. */
  settling: ListEntry | undefined
  /** Removing it ends the renewal of its lock. */
  renewal: ListEntry | undefined

  /** It came just now. */
  constructor(link: ReceivingLink, message: ServiceBusReceivedMessage, index: number) {
    this.link = link
    this.message = message
    this.index = index
  }

  /** Asks for its lock anew. */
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
  /** Of a session, how long the answer to a settlement may take: there the SDK would wait for a minute. */
  readonly answerTimeoutMs?: number
  /** Time. */
  readonly clock: Clock
  /** A message came. */
  readonly onMessage: (held: HeldMessage) => void
  /** The lock of a message is lost: it comes again. */
  readonly onLockLost: (held: HeldMessage) => void
  /** The link is gone with all that it brought; `error` where one is known. Called once, and not after `retire`. */
  readonly onEnd: (error: unknown) => void
}

/** One link of the SDK that receives, with what it brought. */
export interface ReceivingLink {
  /** Messages that are not settled, in the order in which they came. */
  readonly held: Pick<LinkedList<HeldMessage>, 'size' | 'values'>
  /** How many came. */
  readonly received: number
  /** How many came since the oldest delivery that the SDK still tracks: held, lost, or settled without an answer. */
  readonly sinceOldest: number
  /** Resolves when the service has agreed, and rejects with its refusal. */
  readonly opened: Promise<void>
  /** Aborts when nothing can be settled here any more. */
  readonly closed: AbortSignal
  /**
   * Settles a message; the answer is `unknown` when the link ends before it. One that goes back leaves its place with the
   * answer: before that, the service would fill it with the next message of its session.
   */
  settle(held: HeldMessage, how: Settle, goesBack?: boolean): Promise<SettlementResult>
  /** Resolves when every settlement so far has been written to the connection. */
  written(): Promise<void>
  /** Asks for the lock of a message anew. */
  renew(held: HeldMessage): Promise<unknown>
  /** Forgets a message whose lock is lost. */
  lose(held: HeldMessage): void
  /** So many of the messages held leave their place to others. */
  leavePlaces(count: number): void
  /**
   * Receives no more, and closes when nothing is held. What comes to a session meanwhile is left to its next receiver: with
   * the end of the link the service takes it back, and does not count the delivery.
   */
  retire(): Promise<void>
  /** Ends at once. */
  end(error?: unknown): void
}

const revoked: Promise<SettlementResult> = Promise.resolve('revoked')

/** How long a link that retires waits for the messages that are on their way to it. */
const drainLimitMs = 2000

/** Subscribes with the receiver. */
export function openReceivingLink(options: ReceivingLinkOptions): ReceivingLink {
  const { receiver, credit, answerTimeoutMs, clock } = options
  const isSession = 'sessionId' in receiver
  const held = createLinkedList<HeldMessage>()
  /** The SDK asks for a message more whenever one of these is called; any one will do. */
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
  let retiring: Promise<void> | undefined
  let isDrained = false
  let answerDue: Timer | undefined

  const balancePlaces = (): void => {
    // A place that is given back asks for another message.
    while (retiring === undefined && places.length > Math.max(0, held.size + goingBack - absent))
      places.pop()?.()
    closeWhenDone()
  }
  const closeWhenDone = (): void => {
    if (isDrained && held.size === 0 && unanswered.size === 0) close()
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
    // Their answers would come from a link that is gone: never, or after minutes.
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
    // The message may stay locked with its session, and would be overtaken. The end of the link puts it back in its place.
    if (isSession && result !== 'settled') end()
    balancePlaces()
    if (isSession && entry.goesBack) handOver()
  }
  /** One timer for all settlements, which looks at the oldest. */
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
    // The end of the link has answered those that waited for their turn.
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
    // Until the answer nobody knows whether the one that goes back will come before these.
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
      // The SDK would go on with a new link and say nothing about the messages of the old one.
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
      // Where the SDK has closed it in a retreat, it settles by another way.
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
      return (retiring = answerIfAny(draining, { clock, limitMs: drainLimitMs, lost: over.signal }).then(
        drained,
      ))
    },
    end,
  }
  const subscription = receiver.subscribe(withAttachHandlers(handlers, attach), {
    autoCompleteMessages: false,
    maxConcurrentCalls: credit,
    abortSignal: over.signal,
  })
  // A receiver of a session has its link already.
  if (isSession) void attach.postInitialize()
  return link
}

function isLockLost(error: unknown): boolean {
  return ['MessageLockLost', 'SessionLockLost'].includes(codeOf(error) ?? '')
}
