import { once } from 'node:events'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { describe, expect, it } from '@jest/globals'
import { amqpTransport } from '@litebus/transport-amqp'

/* Longer than the test timeout, so anything that waits for it fails the test. */
const connectTimeoutMs = 3_600_000
const message = { destination: 'q', messageId: '1', body: Buffer.from('{}'), headers: {} }

describe('closing the transport while it connects', () => {
  it('does not wait for a broker that accepts the connection but never responds, and leaks no socket', async () => {
    const accepted = Promise.withResolvers<Socket>()
    const server = createServer((socket) => {
      socket.on('error', () => undefined).resume()
      accepted.resolve(socket)
    })
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
    const { port } = server.address() as AddressInfo
    const transport = amqpTransport({ url: `amqp://127.0.0.1:${String(port)}`, connectTimeoutMs })
    const publishing = transport.publisher.publish([message])
    const ended = once(await accepted.promise, 'close')
    await transport.close()
    await ended
    expect(await publishing).toEqual([
      { status: 'unavailable', failure: expect.objectContaining({ code: 'TRANSPORT_CLOSED' }) },
    ])
    server.close()
  })

  it('does not wait for a custom connect function that hangs', async () => {
    const transport = amqpTransport({ connect: () => new Promise(() => undefined), connectTimeoutMs })
    const publishing = transport.publisher.publish([message])
    await transport.close()
    expect(await publishing).toMatchObject([{ status: 'unavailable' }])
  })
})
