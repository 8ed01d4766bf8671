import { ServiceBusClient, ServiceBusError } from '@azure/service-bus'
import { transportClosed, withTimeout, withTimeoutOr } from '@litebus/core/adapter'
import type { ResolvedServiceBusOptions } from './options.ts'
import { watchConnection } from './sdk-internals.ts'

/**
 * One client and its connection. After a connection loss the SDK may wait minutes for responses that never arrive, so
 * the client is replaced instead of reconnected.
 */
export interface ClientGeneration {
  /** The client. */
  readonly client: ServiceBusClient
  /** Aborts when the connection is gone. */
  readonly lost: AbortSignal
  /** Awaits a call until the connection is lost. A call that exceeds `answerTimeoutMs` ends the connection. */
  answerTo<T>(call: Promise<T>): Promise<T>
  /** Closes the client; the next use creates a new one. */
  end(): void
}

/** Manages the current client, and replaces it after a connection loss. */
export interface ServiceBusConnection {
  /**
   * The current client, or a new one.
   *
   * @throws TransportClosedError after `close`.
   */
  current(): ClientGeneration
  /** Closes the client permanently. */
  close(): Promise<void>
}

/** Connects when it is first used. `timeoutInMs` is the SDK's own timeout per operation. */
export function createServiceBusConnection(
  options: ResolvedServiceBusOptions,
  timeoutInMs: number = options.answerTimeoutMs,
): ServiceBusConnection {
  const { clock, answerTimeoutMs } = options
  let generation: ClientGeneration | undefined
  let closed = false
  const open = (): ClientGeneration => {
    const client = createClient(options, timeoutInMs)
    const lost = new AbortController()
    const onLate = (): Error => {
      opened.end()
      return new ServiceBusError(`no answer within ${String(answerTimeoutMs)} ms`, 'ServiceTimeout')
    }
    const opened: ClientGeneration = {
      client,
      lost: lost.signal,
      answerTo: (call) => withTimeout(call, { clock, limitMs: answerTimeoutMs, signal: lost.signal, onLate }),
      end() {
        if (lost.signal.aborted) return
        if (generation === opened) generation = undefined
        lost.abort()
        client.close().catch(() => undefined)
      },
    }
    watchConnection(client, {
      ended: lost.signal,
      logger: options.logger,
      onDisconnected: () => {
        opened.end()
      },
    })
    return opened
  }
  return {
    current() {
      if (closed) throw transportClosed('Service Bus')
      return (generation ??= open())
    },
    async close() {
      closed = true
      const last = generation
      generation = undefined
      if (last === undefined) return
      // `close()` never settles if the connection is lost meanwhile.
      await withTimeoutOr(
        last.client.close(),
        { clock, limitMs: answerTimeoutMs, signal: last.lost },
        undefined,
      )
      last.end()
    },
  }
}

function createClient(options: ResolvedServiceBusOptions, timeoutInMs: number): ServiceBusClient {
  const { connectionString, namespace, createClient: create } = options
  if (create !== undefined) return create()
  // The transport retries itself, since it knows the operation; SDK retries would hide failures for minutes.
  const retryOptions = { maxRetries: 0, timeoutInMs, ...options.clientOptions.retryOptions }
  const clientOptions = { ...options.clientOptions, retryOptions }
  if (namespace !== undefined)
    return new ServiceBusClient(namespace.host, namespace.credential, clientOptions)
  return new ServiceBusClient(withoutEntityPath(connectionString ?? ''), clientOptions)
}

/**
 * With `EntityPath`, the SDK refuses every other path, even the entity's sub-paths. The service still enforces the
 * key's scope.
 */
function withoutEntityPath(connectionString: string): string {
  return connectionString
    .split(';')
    .filter((part) => !/^\s*EntityPath\s*=/u.test(part))
    .join(';')
}
