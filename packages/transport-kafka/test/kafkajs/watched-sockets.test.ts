import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { expect, it } from '@jest/globals'
import { watchSockets } from '../../src/kafkajs/watched-sockets.ts'

/** A server, and two connections to it. */
async function arrange(resources: AsyncDisposableStack) {
  const accepted: Socket[] = []
  const server = createServer((socket) => accepted.push(socket.on('error', () => undefined).resume()))
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const told: string[] = []
  const sockets = watchSockets(({ host, port, onConnect }) => connect({ host, port }, onConnect), {
    onLost: () => told.push('lost'),
    onSilent: () => told.push('silent'),
  })
  resources.defer(async () => {
    sockets.destroy()
    server.close()
    await once(server, 'close')
  })
  const open = async (): Promise<readonly [Socket, Socket]> => {
    const connected = Promise.withResolvers<undefined>()
    const socket = sockets.factory({
      host: '127.0.0.1',
      port,
      onConnect: () => {
        connected.resolve(undefined)
      },
    })
    socket.on('error', () => undefined)
    await Promise.all([connected.promise, once(server, 'connection')])
    return [socket, accepted.at(-1) ?? socket]
  }
  return { sockets, told, open, broker: `127.0.0.1:${String(port)}` }
}

/** Resolves when the socket closes, even with an error. */
function closed(socket: Socket): Promise<unknown> {
  return new Promise((resolve) => socket.once('close', resolve))
}

it('drops only the connections that have received nothing since a timed-out request was sent', async () => {
  await using resources = new AsyncDisposableStack()
  const { sockets, told, open, broker } = await arrange(resources)
  const [silent] = await open()
  const [unused] = await open()
  const [answering, server] = await open()
  silent.write('request')
  answering.write('request')
  const sentAt = Date.now() + 1
  while (Date.now() <= sentAt + 1) await new Promise((resolve) => setImmediate(resolve))
  server.write('x')
  await once(answering, 'data')
  sockets.dropSilent({ broker: 'another:9092', sentAt })
  sockets.dropSilent({ broker, sentAt })
  await closed(silent)
  expect([unused.destroyed, answering.destroyed, told]).toEqual([false, false, ['silent', 'lost']])
})

it('closes all connections on destroy without reporting a loss, and refuses new ones', async () => {
  await using resources = new AsyncDisposableStack()
  const { sockets, told, open } = await arrange(resources)
  const [socket] = await open()
  sockets.destroy()
  await closed(socket)
  expect(told).toEqual([])
  await expect(open()).rejects.toThrow('closed')
})
