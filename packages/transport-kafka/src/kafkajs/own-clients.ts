import type { Logger } from '@litebus/core'
import type { KafkaConfig } from 'kafkajs'
import type { ResolvedKafkaOptions } from '../options.ts'
import type { TokenRequests } from '../token-requests.ts'
import type { KafkaJsClient } from './client-shape.ts'
import { clientSettings } from './client-settings.ts'
import { correctRequestQueues } from './request-queues.ts'
import type { KafkaJs } from './load-kafkajs.ts'
import {
  openSocket,
  watchSockets,
  type SocketFactory,
  type UnansweredRequest,
  type WatchedSockets,
} from './watched-sockets.ts'

/** A client and control over its connections. For a user-supplied client, `release` and `destroy` do nothing. */
export interface ClientInUse {
  /** The client. */
  readonly client: KafkaJsClient
  /** The unwrapped client. */
  readonly raw: KafkaJsClient
  /** Treats connection closes from now on as intentional, not as losses. */
  release(): void
  /** Destroys its remaining connections and prevents new ones. */
  destroy(): void
}

/** What a client is used for. */
interface ClientUse {
  /** How long a request may be unanswered. */
  readonly requestTimeoutMs: number
  /** Called when a connection is lost. */
  readonly onLost?: () => void
}

/** The clients of one transport. */
export interface KafkaJsClients {
  /** Returns a client for this use: the user-supplied one, or else a new one. */
  open(use: ClientUse): ClientInUse
  /** Ends the connections of all of them. */
  destroy(): void
}

/** Uses the application's client for everything. */
export function borrowClient(client: KafkaJsClient): KafkaJsClients {
  correctRequestQueues(client)
  const nothing = (): void => undefined
  return { open: () => ({ client, raw: client, release: nothing, destroy: nothing }), destroy: nothing }
}

/** Creates an empty set of clients. */
export function createClients(
  options: ResolvedKafkaOptions,
  { Kafka, logLevel }: KafkaJs,
  tokens: TokenRequests,
): KafkaJsClients {
  const inUse = new Map<ClientInUse, WatchedSockets>()
  const make = (options.clientOptions['socketFactory'] as SocketFactory | undefined) ?? openSocket
  const login = boundedLogin(options, tokens)

  /**
   * A broker that is unresponsive for one client is so for all; the others would otherwise find out one timeout at a
   * time.
   */
  const dropSilent = (request: UnansweredRequest): void => {
    for (const sockets of inUse.values()) sockets.dropSilent(request)
  }
  const openOwn = ({ requestTimeoutMs, onLost = () => undefined }: ClientUse): ClientInUse => {
    const sockets = watchSockets(make, { onLost, onSilent: silenceLogger(options.logger) })
    const settings = clientSettings(options, { socketFactory: sockets.factory, requestTimeoutMs })
    const raw = new Kafka({ logLevel: logLevel.NOTHING, ...settings, ...login } as KafkaConfig)
    correctRequestQueues(raw)
    const used: ClientInUse = {
      client: reportingSilence(raw, dropSilent),
      raw,
      release() {
        sockets.release()
      },
      destroy() {
        inUse.delete(used)
        sockets.destroy()
      },
    }
    inUse.set(used, sockets)
    return used
  }

  return {
    open: openOwn,
    destroy() {
      for (const used of inUse.keys()) used.destroy()
    },
  }
}

/** The `sasl` setting with a timeout on its token provider; nothing for other logins. */
function boundedLogin(options: ResolvedKafkaOptions, tokens: TokenRequests): { readonly sasl?: object } {
  const sasl = options.clientOptions['sasl'] as { readonly oauthBearerProvider?: () => unknown } | undefined
  const provider = sasl?.oauthBearerProvider
  if (provider === undefined) return {}
  return { sasl: { ...sasl, oauthBearerProvider: () => tokens.request(provider) } }
}

/** Wraps a client so that its producers, consumers and admins report request timeouts. */
function reportingSilence(
  client: KafkaJsClient,
  report: (request: UnansweredRequest) => void,
): KafkaJsClient {
  const watched = <Made extends object>(made: Made): Made => {
    const { events, on } = made as Partial<RequestWatch>
    const event = events?.['REQUEST_TIMEOUT']
    if (event !== undefined)
      on?.(event, ({ payload }) => {
        report(payload)
      })
    return made
  }
  return {
    producer: (config) => watched(client.producer(config)),
    consumer: (config) => watched(client.consumer(config)),
    admin: (config) => watched(client.admin(config)),
  }
}

/** What producers, consumers and administrators of KafkaJS have in common. */
interface RequestWatch {
  readonly events: Readonly<Record<string, string>>
  readonly on: (event: string, listener: (event: { readonly payload: UnansweredRequest }) => void) => unknown
}

function silenceLogger(logger: Logger): (broker: string, silentMs: number) => void {
  return (broker, silentMs) => {
    logger.warn('closing an unresponsive connection', { broker, silentMs })
  }
}
