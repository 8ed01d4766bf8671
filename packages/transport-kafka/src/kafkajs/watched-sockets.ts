import net from 'node:net'
import tls from 'node:tls'

/** What KafkaJS asks a socket factory for. */
interface SocketRequest {
  /** Host. */
  readonly host: string
  /** Port. */
  readonly port: number
  /** TLS options; nothing for plain TCP. */
  readonly ssl?: object | null | false | undefined
  /** To be called once connected. */
  readonly onConnect: () => void
}

/** Makes the sockets of a client. */
export type SocketFactory = (request: SocketRequest) => net.Socket

/** An unanswered request, as KafkaJS reports it. */
export interface UnansweredRequest {
  /** Host and port. */
  readonly broker: string
  /** When it was sent, in milliseconds since the epoch. */
  readonly sentAt: number
}

/** A set of sockets that reports connection losses and can be destroyed. */
export interface WatchedSockets {
  /** Creates the sockets. */
  readonly factory: SocketFactory
  /** Destroys sockets that have received nothing since this request; KafkaJS would keep retrying on them. */
  dropSilent(request: UnansweredRequest): void
  /** Treats socket closes from now on as intentional, not as losses. */
  release(): void
  /** Destroys all sockets and prevents new ones. */
  destroy(): void
}

/** Socket event callbacks. */
export interface SocketEvents {
  /** A connection in use was lost. */
  readonly onLost: () => void
  /** A connection is being closed because it was unresponsive for `silentMs`. */
  readonly onSilent: (broker: string, silentMs: number) => void
}

const keepAliveMs = 60_000
/** Brokers close idle connections, which is harmless; fetches and heartbeats keep the needed ones busy. */
const idleMs = 30_000

/** Wraps a socket factory. KafkaJS has no event for a lost connection and never drops a half-open one. */
export function watchSockets(make: SocketFactory, { onLost, onSilent }: SocketEvents): WatchedSockets {
  /** `answered`: bytes written when data last arrived. A socket that has written nothing since awaits no response. */
  const open = new Map<net.Socket, { readonly broker: string; heardAt: number; answered: number }>()
  let released = false
  let ended = false
  return {
    factory(request) {
      if (ended) throw new Error('the transport has closed its connections')
      let connected = false
      const socket = make({
        ...request,
        onConnect() {
          connected = true
          request.onConnect()
        },
      })
      const broker = `${request.host}:${String(request.port)}`
      const state = { broker, heardAt: performance.now(), answered: 0 }
      open.set(socket, state)
      socket.on('data', () => {
        state.heardAt = performance.now()
        state.answered = socket.bytesWritten
      })
      socket.once('close', () => {
        open.delete(socket)
        if (connected && !released && performance.now() - state.heardAt < idleMs) onLost()
      })
      return socket
    },
    dropSilent({ broker, sentAt }) {
      const silentMs = Date.now() - sentAt
      const since = performance.now() - silentMs
      // First let the event loop read data that arrived while the process was busy.
      setImmediate(() => {
        const silent = [...open].filter(
          ([socket, state]) =>
            state.broker === broker && state.heardAt < since && socket.bytesWritten > state.answered,
        )
        if (silent.length > 0) onSilent(broker, silentMs)
        for (const [socket] of silent) socket.destroy(new Error('no answer'))
      })
    },
    release() {
      released = true
    },
    destroy() {
      released = true
      ended = true
      // For sockets that it did not end itself, the client notices the close only through an error.
      for (const socket of open.keys()) socket.destroy(socket.writableEnded ? undefined : new Error('closed'))
    },
  }
}

/** Like the default socket factory, but disables Nagle's algorithm, which would add up to 40 ms per request. */
export function openSocket({ host, port, ssl, onConnect }: SocketRequest): net.Socket {
  const socket =
    typeof ssl === 'object' && ssl !== null
      ? tls.connect({ host, port, ...(net.isIP(host) === 0 ? { servername: host } : {}), ...ssl }, onConnect)
      : net.connect({ host, port }, onConnect)
  return socket.setNoDelay(true).setKeepAlive(true, keepAliveMs)
}
