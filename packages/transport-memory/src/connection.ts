import { unreachable } from './errors.ts'
import type { ResolvedMemoryOptions } from './options.ts'

/** The one connection of a memory transport. */
export interface MemoryConnection {
  /** Aborts when this connection is gone; undefined while there is none. */
  current(): AbortSignal | undefined
  /** True once closed by its owner. */
  readonly closed: boolean
  /** Resolves with the next connection that opens. */
  next(): Promise<AbortSignal>
  /** Closes the connection permanently. */
  close(): void
}

/** Connects at once, and reconnects indefinitely after every loss. */
export function createMemoryConnection(options: ResolvedMemoryOptions): MemoryConnection {
  const { internals } = options.broker
  const { clock, board } = internals
  const listeners = new Set<(lost: AbortSignal) => void>()
  let generation: AbortController | undefined
  let closed = false

  const connect = (): void => {
    if (closed || generation !== undefined) return
    if (!internals.reachable()) {
      clock.schedule(Math.max(1, options.reconnectDelayMs), connect)
      return
    }
    generation = new AbortController()
    for (const listener of listeners) listener(generation.signal)
    listeners.clear()
  }
  const cut = (): void => {
    const lost = generation
    generation = undefined
    lost?.abort()
  }
  const stopListening = board.onDrop(() => {
    cut()
    clock.schedule(options.reconnectDelayMs, () => {
      if (!closed && !internals.reachable())
        options.logger.warn('the connection is lost; trying again', { reason: unreachable().message })
      connect()
    })
  })
  connect()

  return {
    current: () => generation?.signal,
    get closed() {
      return closed
    },
    next: () =>
      new Promise((resolve) => {
        listeners.add(resolve)
      }),
    close() {
      closed = true
      stopListening()
      cut()
    },
  }
}
