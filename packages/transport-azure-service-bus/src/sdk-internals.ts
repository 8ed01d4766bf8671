import type {
  MessageHandlers,
  ServiceBusClient,
  ServiceBusReceivedMessage,
  ServiceBusReceiver,
} from '@azure/service-bus'
import type { Logger } from '@litebus/core'
import { warnOfMissingInternal } from '@litebus/core/adapter'

/*
 * Access to SDK internals that have no public API. Each access is guarded, and a missing part is logged once. The
 * attach handlers have no fallback: without them, subscribing times out. `sdk-internals.test.ts` fails when a new
 * version moves a part.
 */

const sdk = '@azure/service-bus'

interface SdkConnection {
  on?(event: 'connection_open' | 'connection_close' | 'disconnected', listener: () => void): void
  /** The connection of the protocol library. */
  readonly _connection?: ProtocolConnection
  createReceiver?(options: object): Promise<unknown>
}

interface ProtocolConnection {
  readonly socket?: { setNoDelay?(): void }
}

/** Callback and lifetime of a connection watch. */
export interface ConnectionWatch {
  /** Called when the connection is lost or closed, possibly more than once. */
  readonly onDisconnected: () => void
  /** Aborts when the connection is no longer needed. */
  readonly ended: AbortSignal
  /** Logs a connection that cannot be watched. */
  readonly logger: Logger
}

/** Reports the loss of a client's connection, and aborts pending receiver attaches when `ended` aborts. */
export function watchConnection(
  client: ServiceBusClient,
  { onDisconnected, ended, logger }: ConnectionWatch,
): void {
  const { _connectionContext: context } = client as unknown as {
    readonly _connectionContext?: { readonly connection?: SdkConnection }
  }
  const connection = context?.connection
  if (
    connection?.on === undefined ||
    connection.createReceiver === undefined ||
    connection._connection === undefined
  ) {
    const effect = 'a lost connection is detected only by timeouts, and closing may take a minute'
    warnOfMissingInternal(logger, { sdk, internal: '_connectionContext.connection', effect })
  }
  connection?.on?.('disconnected', onDisconnected)
  // After most closes by the service, with or without an error, no `disconnected` follows. The SDK would then reopen
  // the connection with its stale links, which throw from timers and listeners.
  connection?.on?.('connection_close', onDisconnected)
  connection?.on?.('connection_open', () => {
    if (connection._connection !== undefined) writeAtOnce(connection._connection)
  })
  // A pending session accept would outlive a close and keep the process alive for a minute.
  const createReceiver = connection?.createReceiver?.bind(connection)
  if (connection !== undefined && createReceiver !== undefined)
    connection.createReceiver = (options) => createReceiver({ abortSignal: ended, ...options })
}

/** Disables Nagle's algorithm, which would delay a settlement by 40 ms until the previous one is acknowledged. */
function writeAtOnce({ socket }: ProtocolConnection): void {
  socket?.setNoDelay?.()
}

/** Two extra `subscribe()` handlers, called before and after each link attach. */
export interface AttachHandlers {
  /** Called before an attach; a second call means that the first link was lost. */
  readonly preInitialize: () => Promise<void>
  /** Called once the service has accepted the link. */
  readonly postInitialize: () => Promise<void>
}

/** Adds the attach handlers to the message handlers. */
export function withAttachHandlers(handlers: MessageHandlers, attach: AttachHandlers): MessageHandlers {
  return Object.assign({ ...handlers }, attach)
}

/**
 * Whether the link that delivered a message is still open. After a silent reconnect it is not, and settlements on it
 * get no response.
 */
export function isLinkOpen(message: ServiceBusReceivedMessage): boolean {
  const { delivery } = message as unknown as {
    readonly delivery?: { readonly link?: { is_open?(): boolean } }
  }
  return delivery?.link?.is_open?.() ?? true
}

/**
 * Strips a message down to what settlement and lock renewal need. Each of its buffers would retain a whole socket read.
 */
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
 * Completes a message directly on its open link. `completeMessage` makes the same call, but adds a span and a retry
 * loop per message, which the transport does not need. It is the fallback in every other case.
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
 * Drains a link's credit, and resolves when done. A subscription's `close()` drains too, but after 200 ms closes the
 * link with all its held messages; it is the fallback if this returns undefined.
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
    // Wait until the SDK has added any pending credit.
    setImmediate(() => {
      look()
      if (isDone()) return
      // If messages use up the credit, the service sends no drain response.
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

/** Cancels the settlement timers of a closed link, which would keep the process alive for a minute. */
export function forgetSettlements(receiver: object): void {
  const { _streamingReceiver: streaming, _messageSession: session } = receiver as Readonly<
    Record<'_streamingReceiver' | '_messageSession', SettlingLink | undefined>
  >
  for (const { timer } of (streaming ?? session)?._deliveryDispositionMap?.values() ?? []) clearTimeout(timer)
}

/** Logs the missing internals of a receiver that has just delivered this message. */
export function checkReceiver(receiver: object, message: ServiceBusReceivedMessage, logger: Logger): void {
  const paths =
    'sessionId' in receiver
      ? ['_messageSession._deliveryDispositionMap']
      : ['_deliveryDispositionMap', 'settleMessage', 'link.drainCredit'].map(
          (name) => `_streamingReceiver.${name}`,
        )
  for (const internal of ['message.delivery.link.is_open', ...paths.map((path) => `receiver.${path}`)]) {
    const found = internal
      .split('.')
      .reduce<unknown>((parent, name) => Reflect.get(Object(parent) as object, name), { receiver, message })
    if (found === undefined)
      warnOfMissingInternal(logger, {
        sdk,
        internal,
        effect: 'settling and stopping are slower, and may cause redeliveries',
      })
  }
}

interface SettlingLink {
  isOpen?(): boolean
  settleMessage?(message: ServiceBusReceivedMessage, operation: 'complete', options: object): Promise<void>
  readonly _deliveryDispositionMap?: ReadonlyMap<number, { readonly timer?: NodeJS.Timeout }>
}
