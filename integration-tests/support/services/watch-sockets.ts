import { Socket } from 'node:net'
import { jest } from '@jest/globals'

/** The sockets that this process opens to a port. A server or proxy that is stalled could not tell which are closed. */
export interface SocketWatch extends Disposable {
  readonly open: number
  /** The most that were open at once. */
  readonly most: number
}

/** Counts until it is disposed. Only one watch can be active at a time. */
export function watchSockets(port: number): SocketWatch {
  const sockets = new Set<Socket>()
  const countOpen = (): number => [...sockets].filter(({ destroyed }) => !destroyed).length
  let most = 0
  const connect = Reflect.get(Socket.prototype, 'connect') as (...given: unknown[]) => Socket
  const spy = jest.spyOn(Socket.prototype, 'connect').mockImplementation(function (
    this: Socket,
    ...given: unknown[]
  ) {
    const [target] = given.flat() as (number | { readonly port?: unknown })[]
    const socket = connect.apply(this, given)
    if (Number(typeof target === 'object' ? target.port : target) === port) sockets.add(socket)
    most = Math.max(most, countOpen())
    return socket
  })
  return {
    get open() {
      return countOpen()
    },
    get most() {
      return most
    },
    [Symbol.dispose]() {
      spy.mockRestore()
    },
  }
}
