/* Servers on 127.0.0.1 that make real clients fail. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { createServer as createHttpServer, type OutgoingHttpHeaders } from 'node:http'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'

export const host = '127.0.0.1'
export const urlOf = (port: number): string => `http://${host}:${String(port)}`
export const ignore = (): void => undefined

/** The error with which a call fails. */
export async function errorOf(call: () => unknown): Promise<unknown> {
  try {
    await call()
  } catch (error) {
    return error
  }
  throw new Error('expected the call to fail, found that it has succeeded')
}

/** The servers and clients of one test. Each method returns a port. */
export class LocalServers extends AsyncDisposableStack {
  async listen(server: Server): Promise<number> {
    const sockets: Socket[] = []
    server.on('connection', (socket) => sockets.push(socket.on('error', ignore)))
    await once(server.listen(0, host), 'listening')
    this.defer(async () => {
      for (const socket of sockets) socket.destroy()
      await server[Symbol.asyncDispose]()
    })
    return (server.address() as AddressInfo).port
  }

  tcp(serve: (socket: Socket) => unknown): Promise<number> {
    return this.listen(createServer(serve))
  }

  /** Nothing listens on this port. */
  async closed(): Promise<number> {
    await using servers = new LocalServers()
    return await servers.silent()
  }

  silent(): Promise<number> {
    return this.tcp((socket) => socket.resume())
  }

  /** Closes each connection when the client has spoken, as a proxy without a backend does. */
  cutting(): Promise<number> {
    return this.tcp((socket) => socket.once('data', () => socket.end()))
  }

  http(status: number, body: object | string = {}, headers: OutgoingHttpHeaders = {}): Promise<number> {
    const isText = typeof body === 'string'
    const type = { 'content-type': isText ? 'text/html' : 'application/json', connection: 'close' }
    return this.listen(
      createHttpServer((request, response) => {
        request.resume().on('end', () => {
          response.writeHead(status, { ...type, ...headers }).end(isText ? body : JSON.stringify(body))
        })
      }),
    )
  }

  /** Greets with a reply of SMTP, and answers each recipient with another. */
  smtp(greeting: string, toRecipient = '250 ok'): Promise<number> {
    return this.tcp((socket) => {
      socket.write(`${greeting}\r\n`)
      socket.on('data', (line) =>
        socket.write(`${String(line).startsWith('RCPT') ? toRecipient : '250 ok'}\r\n`),
      )
    })
  }

  /** Speaks version 2 of Redis's protocol. It answers `GET` and `SET` with `reply`, or else closes the connection. */
  redis(reply?: string): Promise<number> {
    return this.tcp((socket) =>
      socket.on('data', (commands) => {
        for (const [, name = ''] of String(commands).matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/gu))
          if (!/^[gs]et$/iu.test(name)) socket.write('+OK\r\n')
          else if (reply === undefined) socket.end()
          else socket.write(`${reply}\r\n`)
      }),
    )
  }

  /** Greets with an error packet of MySQL. */
  mysql(errno: number, text: string): Promise<number> {
    const packet = Buffer.from([text.length + 3, 0, 0, 0, 0xff, errno & 0xff, errno >> 8])
    return this.tcp((socket) => socket.end(Buffer.concat([packet, Buffer.from(text)])))
  }

  /** Answers each question of DNS with this response code. */
  async dns(responseCode: number): Promise<number> {
    const socket = this.use(createSocket('udp4'))
    socket.on('message', (question, { port }) => {
      const answer = Buffer.from(question)
      answer.writeUInt16BE(0x8180 | responseCode, 2)
      socket.send(answer, port, host)
    })
    await once(socket.bind(0, host), 'listening')
    return socket.address().port
  }
}
