import {
  PendingPublish,
  publishFailures,
  type OutboundMessage,
  type PublishOutcome,
} from '@litebus/core/adapter'
import type { OpenConnection } from './connection.ts'
import type { AmqpDriverMessage } from './driver.ts'
import { gatherWrites } from './gather-writes.ts'
import { readHeaders } from './headers.ts'
import type { ResolvedAmqpOptions } from './options.ts'
import { publishProperties } from './publish-properties.ts'
import { createPublishWindow, type Answered, type PublishIdentity } from './publish-window.ts'
import { closeQuietly } from './scratch-channel.ts'
import { readServerClose, type ServerClose } from './server-close.ts'
import { frameMaxOf } from './socket.ts'

/** A pending publish with its route. */
export class OutstandingPublish extends PendingPublish<OutboundMessage> implements PublishIdentity {
  readonly exchange: string
  readonly routingKey: string
  readonly messageId: string = this.message.messageId
  readonly body: Uint8Array = this.message.body
  /** Runs work in the caller's async context, so that client instrumentation attributes it to the right trace. */
  readonly within: <T>(work: () => T) => T

  constructor(
    message: OutboundMessage,
    answer: (outcome: PublishOutcome) => void,
    { target, within }: { readonly target: string; readonly within: OutstandingPublish['within'] },
  ) {
    super(message, answer)
    this.within = within
    // Without a routing key the destination is a queue, which the default exchange reaches by its name.
    this.exchange = message.routingKey === undefined ? '' : target
    this.routingKey = message.routingKey ?? target
  }

  get headers(): PublishIdentity['headers'] {
    return { ...this.message.headers, ...this.message.typedHeaders }
  }
}

/** One generation of the confirm channel. Every publish sent on it gets an outcome, at the latest when it closes. */
export interface PublishChannel {
  /** False once it closed. */
  readonly open: boolean
  /** Unconfirmed publishes that have not been abandoned. */
  readonly active: number
  /** Bytes of their bodies. */
  readonly activeBytes: number
  /** Sends; false when the channel closed before anything was sent. */
  send(publish: OutstandingPublish): boolean
  /** Abandons a publish whose caller has stopped waiting. */
  abandon(publish: OutstandingPublish): void
  /** Closes it. */
  close(): Promise<void>
}

/** Opens a confirm channel; `onAnswers` is called after each answer and `onClosed` once. */
export async function openPublishChannel(
  connection: OpenConnection,
  options: ResolvedAmqpOptions,
  events: { readonly onAnswers: () => void; readonly onClosed: (close: ServerClose | undefined) => void },
): Promise<PublishChannel> {
  const channel = await connection.driver.createConfirmChannel()
  const window = createPublishWindow<OutstandingPublish>()
  const writes = gatherWrites(connection.driver)
  const settings = { options, frameMax: frameMaxOf(connection.driver) }
  let open = true

  const answer = (answered: readonly Answered<OutstandingPublish>[]): void => {
    for (const { entry, outcome } of answered) entry.settle(outcome)
    events.onAnswers()
  }
  const end = (close: ServerClose | undefined): void => {
    if (!open) return
    open = false
    writes[Symbol.dispose]()
    answer(window.closed(close))
    events.onClosed(close)
  }

  channel.on('ack', ({ deliveryTag, multiple }: ConfirmFields) => {
    answer(window.acked(deliveryTag, multiple))
  })
  channel.on('nack', ({ deliveryTag, multiple }: ConfirmFields) => {
    answer(window.nacked(deliveryTag, multiple))
  })
  channel.on('return', (message: AmqpDriverMessage) => {
    window.returned(identityOf(message))
  })
  channel.on('error', (error: Error) => {
    end(readServerClose(error))
  })
  channel.on('close', () => {
    end(undefined)
  })

  return {
    get open() {
      return open
    },
    get active() {
      return window.active
    },
    get activeBytes() {
      return window.activeBytes
    },
    send(publish) {
      if (!open) return false
      const { message, exchange, routingKey } = publish
      const properties = publishProperties(message, settings)
      if (properties === undefined) {
        publish.settle({ status: 'rejected', failure: publishFailures.headerInvalid })
        return true
      }
      try {
        channel.publish(exchange, routingKey, bufferOf(message.body), properties)
      } catch (error) {
        // The client refuses to encode, or its channel is closing: nothing was written in either case.
        if (!(error instanceof TypeError || error instanceof RangeError)) return false
        publish.settle({ status: 'rejected', failure: publishFailures.headerInvalid })
        return true
      }
      publish.state = 'sent'
      window.sent(publish)
      writes.published()
      return true
    },
    abandon(publish) {
      window.abandon(publish)
    },
    close: () => closeQuietly(channel),
  }
}

interface ConfirmFields {
  readonly deliveryTag: number
  readonly multiple: boolean
}

function bufferOf(body: Uint8Array): Buffer {
  return Buffer.isBuffer(body) ? body : Buffer.from(body.buffer, body.byteOffset, body.byteLength)
}

function identityOf(message: AmqpDriverMessage): PublishIdentity {
  return {
    exchange: message.fields.exchange,
    routingKey: message.fields.routingKey,
    messageId: typeof message.properties.messageId === 'string' ? message.properties.messageId : '',
    body: message.content,
    headers: readHeaders(message),
  }
}
