import type { Clock } from '@litebus/core'
import { sleep } from '@litebus/core/adapter'
import type { OpenConnection } from './connection.ts'
import { socketIsFlushed } from './socket.ts'

/** Waits until frames written to a channel have left for the network. */
export interface Flush {
  /** True when everything written before the call was flushed; false when the connection went away first. */
  done(): Promise<boolean>
}

/** Polling interval while the socket has unwritten data. */
const fullSocketPollMs = 5

/** All settlements of one event loop turn share one wait. */
export function createFlush(connection: OpenConnection, clock: Clock): Flush {
  let joining: Promise<boolean> | undefined
  const flush = async (): Promise<boolean> => {
    // The client writes a frame to its channel's stream and moves it to the socket in the next turn, so it is there
    // after two turns. It takes longer only if the peer is not reading.
    await immediate()
    joining = undefined
    await immediate()
    while (!connection.lost.aborted && !socketIsFlushed(connection.driver)) {
      await sleep(clock, fullSocketPollMs, connection.lost)
    }
    return !connection.lost.aborted
  }
  return { done: () => (joining ??= flush()) }
}

function immediate(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve)
  })
}
