import type {
  MessageHandlers,
  ServiceBusClient,
  ServiceBusReceivedMessage,
  ServiceBusReceiver,
} from '@azure/service-bus'

/*
 * What the SDK knows and has no public way to tell. Each part is asked for carefully: an SDK without it costs time, and
 * nothing else. `sdk-internals.test.ts` fails when a new version has moved one of them.
 */

interface SdkConnection {
  on?(event: 'connection_open' | 'disconnected', listener: () => void): void
  /** The connection of the protocol library. */
  readonly _connection?: ProtocolConnection
  createReceiver?(options: object): Promise<unknown>
}

interface ProtocolConnection {
  readonly socket?: { setNoDelay?(): void }
}

/** What a client tells about its connection. */
export interface ConnectionWatch {
  /** Called when it is gone. */
  readonly onDisconnected: () => void
  /** Aborts when it is needed no more. */
  readonly ended: AbortSignal
}

/** Watches the connection of a client, and makes it end with all that waits for it. */
export function watchConnection(client: ServiceBusClient, { onDisconnected, ended }: ConnectionWatch): void {
  const { _connectionContext: context } = client as unknown as {
    readonly _connectionContext?: { readonly connection?: SdkConnection }
  }
  const connection = context?.connection
  connection?.on?.('disconnected', onDisconnected)
  connection?.on?.('connection_open', () => {
    if (connection._connection !== undefined) writeAtOnce(connection._connection)
  })
  // Whoever waits for a session goes on to wait after a close, and would keep the process for a minute.
  const createReceiver = connection?.createReceiver?.bind(connection)
  if (connection !== undefined && createReceiver !== undefined)
    connection.createReceiver = (options) => createReceiver({ abortSignal: ended, ...options })
}

/** Otherwise a settlement waits in the socket until the one before it is acknowledged, which takes 40 ms. */
function writeAtOnce({ socket }: ProtocolConnection): void {
  socket?.setNoDelay?.()
}

/** Handlers of `subscribe()` with two more, which are called before and after each attach of the link. */
export interface AttachHandlers {
  /** The link is about to be attached: for the second time where the first one was lost. */
  readonly preInitialize: () => Promise<void>
  /** The service has agreed. */
  readonly postInitialize: () => Promise<void>
}

/** Adds them. */
export function withAttachHandlers(handlers: MessageHandlers, attach: AttachHandlers): MessageHandlers {
  return Object.assign({ ...handlers }, attach)
}

/** Whether the link that a message came by is open: after a silent reconnect it is not, and nothing answers there. */
export function isLinkOpen(message: ServiceBusReceivedMessage): boolean {
  const { delivery } = message as unknown as {
    readonly delivery?: { readonly link?: { is_open?(): boolean } }
  }
  return delivery?.link?.is_open?.() ?? true
}

/** Keeps of a message only what settles it and renews its lock. Each of its buffers is a view of a whole read from the socket. */
export function forgetContent(message: ServiceBusReceivedMessage): void {
  const { delivery } = message as unknown as { readonly delivery?: { tag?: unknown } }
  if (delivery !== undefined) delivery.tag = ownBytes(delivery.tag)
  Object.assign(message, {
    messageId: ownBytes(message.messageId),
    body: undefined,
    applicationProperties: undefined,
    correlationId: undefined,
    deadLetterErrorDescription: undefined,
    _rawAmqpMessage: { body: undefined },
  })
}

function ownBytes(value: unknown): unknown {
  return Buffer.isBuffer(value) ? Buffer.from(new Uint8Array(value).buffer) : value
}

/**
 * Completes a message on its open link. `completeMessage` ends in the same call, behind a span and a retry loop for each
 * message that the transport has no use for; it serves in every other case.
 */
export function completeOnLink(
  receiver: ServiceBusReceiver,
  message: ServiceBusReceivedMessage,
): Promise<void> {
  const { _streamingReceiver: link, _retryOptions: retryOptions } = receiver as {
    readonly _streamingReceiver?: SettlingLink
    readonly _retryOptions?: object
  }
  const { delivery } = message as { readonly delivery?: { readonly remote_settled?: boolean } }
  return link?.settleMessage !== undefined && link.isOpen?.() === true && delivery?.remote_settled === false
    ? link.settleMessage(message, 'complete', { retryOptions })
    : receiver.completeMessage(message)
}

/**
 * Asks the service to use up the credit of a link, and resolves when it has. `close()` of a subscription does the same,
 * but closes the link with all that it holds when that takes 200 ms; it serves where this returns undefined.
 */
export function drainCredit(receiver: object): Promise<void> | undefined {
  const { _streamingReceiver: streaming } = receiver as {
    readonly _streamingReceiver?: { readonly link?: Partial<DrainingLink> }
  }
  if (streaming?.link?.drainCredit === undefined) return undefined
  const link = streaming.link as DrainingLink
  return new Promise((resolve) => {
    const isDone = (): boolean => link.credit === 0 || !link.isOpen()
    const look = (): void => {
      if (isDone()) resolve()
    }
    // Credit that the SDK is about to add has to be there first.
    setImmediate(() => {
      look()
      if (isDone()) return
      // Where messages use up the credit, the service does not answer the request.
      link.on('message', look)
      link.on('receiver_drained', look)
      link.drainCredit()
    })
  })
}

interface DrainingLink {
  readonly credit: number
  isOpen(): boolean
  drainCredit(): void
  on(event: 'message' | 'receiver_drained', listener: () => void): void
}

/** Ends the timers of settlements that wait for an answer of a link that is gone: they would keep the process for a minute. */
export function forgetSettlements(receiver: object): void {
  const { _streamingReceiver: streaming, _messageSession: session } = receiver as Readonly<
    Record<'_streamingReceiver' | '_messageSession', SettlingLink | undefined>
  >
  for (const { timer } of (streaming ?? session)?._deliveryDispositionMap?.values() ?? []) clearTimeout(timer)
}

interface SettlingLink {
  isOpen?(): boolean
  settleMessage?(message: ServiceBusReceivedMessage, operation: 'complete', options: object): Promise<void>
  readonly _deliveryDispositionMap?: ReadonlyMap<number, { readonly timer?: NodeJS.Timeout }>
}
