import { once } from 'node:events'
import { connect, createServer, type AddressInfo } from 'node:net'

const openOk = 0x000a_0029
const headerBytes = 7

/** `connection.close` of a broker, with its reply code and text. */
function closeFrame(code: number, text: string): Buffer {
  const payload = Buffer.concat([
    Buffer.from([0, 10, 0, 50, code >> 8, code & 255, text.length]),
    Buffer.from(text),
    Buffer.alloc(4),
  ])
  const header = Buffer.alloc(headerBytes)
  header.writeUInt8(1)
  header.writeUInt32BE(payload.length, 3)
  return Buffer.concat([header, payload, Buffer.from([0xce])])
}

/** A proxy that sends the close of its first connection in the same packet as the open-ok. */
export async function startClosingProxy(
  url: string,
  code: number,
  text: string,
): Promise<AsyncDisposable & { readonly url: string }> {
  let isClosed = false
  const listener = createServer((client) => {
    const server = connect({ host: '127.0.0.1', port: Number(new URL(url).port || 5672) })
    client.on('data', (bytes) => server.write(bytes))
    server.on('data', (bytes: Buffer) => {
      const opens = bytes.length >= headerBytes + 4 && bytes.readUInt32BE(headerBytes) === openOk
      if (opens && !isClosed) {
        isClosed = true
        client.write(Buffer.concat([bytes, closeFrame(code, text)]))
      } else client.write(bytes)
    })
    for (const [from, to] of [
      [client, server],
      [server, client],
    ] as const) {
      from.on('error', () => undefined)
      from.once('close', () => to.destroy())
    }
  })
  listener.listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const own = new URL(url)
  own.hostname = '127.0.0.1'
  own.port = String((listener.address() as AddressInfo).port)
  return {
    url: own.href,
    async [Symbol.asyncDispose]() {
      const closed = once(listener, 'close')
      listener.close()
      await closed
    },
  }
}
