import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { EventEmitter } from 'node:events'

/** The requests that the HTTP/1 servers of this process have not answered yet. */
export interface OpenRequests {
  readonly count: number
  /** Stops counting new requests. */
  close(): void
}

const channel = 'http.server.request.start'

/** Counts requests from now on. */
export function countOpenRequests(): OpenRequests {
  let count = 0
  const onClose = (): void => {
    count -= 1
  }
  const onRequest = (event: unknown): void => {
    count += 1
    ;(event as { readonly response: EventEmitter }).response.once('close', onClose)
  }
  subscribe(channel, onRequest)
  return {
    get count() {
      return count
    },
    close() {
      unsubscribe(channel, onRequest)
    },
  }
}
