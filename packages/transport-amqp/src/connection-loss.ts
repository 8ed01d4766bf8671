import { readServerClose, type ServerClose } from './server-close.ts'

/** Why a connection was lost. It has no reply code of its own, since the pending request may be unrelated to the loss. */
export class ConnectionLossError extends Error {
  /** What the broker said, if it closed the connection. */
  readonly close: ServerClose | undefined

  /** Made from what the client says about the end of its connection, if anything. */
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

/** Replies to a declaration that the broker cannot follow: command invalid, not allowed, not implemented, internal error. */
const refusals: ReadonlySet<number | undefined> = new Set([503, 530, 540, 541])

/** The broker's reply if it closed the connection because of a request; undefined for any other loss. */
export function refusalByLoss(error: unknown): ServerClose | undefined {
  return error instanceof ConnectionLossError && refusals.has(error.close?.code) ? error.close : undefined
}
