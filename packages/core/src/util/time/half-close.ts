/** The members of a TCP or TLS socket that are needed here. */
interface ClosingSocket {
  /** Emitted when this side has ended. */
  once(event: 'finish', listener: () => void): unknown
  /** Missing on other streams. */
  setTimeout?(timeoutMs: number, listener: () => void): unknown
  /** Closes it at once. */
  destroy(): unknown
}

const limitMs = 5000

/** Destroys a socket that this side has ended if its peer does not follow. It would keep the process running. */
export function limitHalfClose(socket: ClosingSocket): void {
  socket.once('finish', () => socket.setTimeout?.(limitMs, () => socket.destroy()))
}
