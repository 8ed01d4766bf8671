import type { AmqpDriverConnection } from './driver.ts'
import { socketOf, type SocketLike } from './socket.ts'

/**
 * Coalesces the publishes of one event loop turn into one socket write. The client would otherwise make a system call
 * per message.
 */
export interface WriteGathering extends Disposable {
  /** A message was handed to the client. */
  readonly published: () => void
}

/** Coalesces the writes of one connection; does nothing if the client does not expose its socket. */
export function gatherWrites(connection: AmqpDriverConnection): WriteGathering {
  const socket = socketOf(connection)
  if (!canGather(socket)) return { published: () => undefined, [Symbol.dispose]: () => undefined }
  let gathering = false
  const release = (): void => {
    socket.uncork()
  }
  const releaseTurn = (): void => {
    gathering = false
    release()
  }
  // After a drain, the client's own listener, which runs next, writes its whole backlog at once.
  const onDrain = (): void => {
    socket.cork()
    process.nextTick(release)
  }
  socket.prependListener('drain', onDrain)
  return {
    published() {
      if (gathering) return
      gathering = true
      socket.cork()
      // amqplib (its `Mux`, up to 2.3) sees the message on the next tick and schedules an immediate to write it to the
      // socket. Our immediate runs after that one. If amqplib changes this, each message is written separately again.
      process.nextTick(setImmediate, releaseTurn)
    },
    [Symbol.dispose]() {
      socket.removeListener('drain', onDrain)
    },
  }
}

const members = ['cork', 'uncork', 'prependListener', 'removeListener'] as const

type GatheringSocket = Required<Pick<SocketLike, (typeof members)[number]>>

function canGather(socket: SocketLike | undefined): socket is SocketLike & GatheringSocket {
  return socket !== undefined && members.every((member) => typeof socket[member] === 'function')
}
