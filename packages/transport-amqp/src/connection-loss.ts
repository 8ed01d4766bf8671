import { readServerClose, type ServerClose } from './server-close.ts'

/** Why a connection was lost. It has no reply code of its own, since the pending request may be unrelated to the loss. */
export class ConnectionLossError extends Error {
  /** The broker's close reason, if it closed the connection. */
  readonly close: ServerClose | undefined

  /** `reason` is the client's error for the closed connection, if any. */
  constructor(reason?: unknown) {
    const close = reason === undefined ? undefined : readServerClose(reason)
    super(
      close?.code === undefined
        ? 'the connection is lost'
        : `the broker closed the connection: ${close.text}`,
      {
        cause: reason,
      },
    )
    this.name = 'ConnectionLossError'
    this.close = close?.code === undefined ? undefined : close
  }
}

/** Reply codes for a refused declaration: command invalid, not allowed, not implemented, internal error. */
const refusals: ReadonlySet<number | undefined> = new Set([503, 530, 540, 541])

/** The broker's reply if it closed the connection because of a request; undefined for any other loss. */
export function refusalByLoss(error: unknown): ServerClose | undefined {
  return error instanceof ConnectionLossError && refusals.has(error.close?.code) ? error.close : undefined
}
