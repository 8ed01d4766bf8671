import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'

/** A TCP proxy between a client and a server, whose connections a test can cut, stall or refuse. */
export interface TcpProxy extends AsyncDisposable {
  readonly port: number
  /** How many client connections are open now. */
  readonly connections: number
  /** How many chunks `loseAnswers` has dropped. */
  readonly lostAnswers: number
  /** The target's address with host and port replaced by the proxy's. */
  through(url: string): string
  /** Resets every open connection; new ones are still accepted. */
  cut(): void
  /** Closes every open connection for its client, while the server keeps its side. */
  cutClients(): void
  /** Holds all bytes in both directions without closing anything, as a dead network does. */
  stall(): void
  /** Holds all bytes of the connections that are open now; new ones work, as behind a firewall that forgot the old. */
  stallOpen(): void
  /** Holds what the server sends on the connections open now; what clients send still arrives. */
  holdAnswers(): void
  /** Forwards the held bytes. */
  resume(): void
  /** Drops what the server answers on the connections open now; what clients send still arrives. Cut them afterwards. */
  loseAnswers(): void
  /**
   * Forwards the next chunk that matches as the last one of its connection, which then closes without an answer for the
   * client. Resolves with what the server has answered.
   */
  loseAnswerTo(request: RegExp): Promise<Buffer>
  /** Resets every new connection at once, until `accept`. Open ones stay. */
  refuse(): void
  accept(): void
  /** Leads new connections to another port, as an address does after a failover. */
  redirect(port: number): void
}

export interface TcpProxyTarget {
  /** @defaultValue '127.0.0.1' */
  readonly host?: string
  readonly port: number
  /** Called for each connection; what it answers receives every chunk that the client sends on it. */
  readonly tap?: () => (bytes: Buffer) => void
}

export async function startTcpProxy({ host = '127.0.0.1', port, tap }: TcpProxyTarget): Promise<TcpProxy> {
  const pairs = new Set<readonly [client: Socket, server: Socket]>()
  const mute = new WeakSet<Socket>()
  let stalled = false
  let refusing = false
  let lostAnswers = 0
  let targetPort = port
  let doomed: { readonly request: RegExp; readonly resolve: (answer: Buffer) => void } | undefined
  const listener = createServer({ pauseOnConnect: true }, (client) => {
    if (refusing) {
      client.on('error', () => undefined).resetAndDestroy()
      return
    }
    const server = connect({ host, port: targetPort })
    const pair = [client, server] as const
    pairs.add(pair)
    if (tap !== undefined) client.on('data', tap())
    forward(client, server, () => true)
    forward(server, client, () => {
      if (mute.has(server)) lostAnswers += 1
      return !mute.has(server)
    })
    client.on('data', (bytes: Buffer) => {
      if (doomed?.request.test(bytes.toString('latin1')) !== true) return
      const { resolve } = doomed
      const answer: Buffer[] = []
      doomed = undefined
      mute.add(server)
      server.on('data', (chunk: Buffer) => answer.push(chunk)).end()
      server.once('close', () => {
        resolve(Buffer.concat(answer))
      })
    })
    client.once('close', () => pairs.delete(pair))
    if (!stalled) client.resume()
    if (stalled) server.pause()
  })
  listener.listen(0, '127.0.0.1')
  await once(listener, 'listening')
  const ownPort = (listener.address() as AddressInfo).port
  const eachSocket = (act: (socket: Socket) => void): void => {
    for (const pair of pairs) pair.forEach(act)
  }
  const cut = (): void => {
    // Node cannot reset a socket that is shutting down: its handle stays open, and the process never exits.
    eachSocket((socket) =>
      socket.writableEnded || socket.destroyed ? socket.destroy() : socket.resetAndDestroy(),
    )
  }
  return {
    port: ownPort,
    get connections() {
      return pairs.size
    },
    get lostAnswers() {
      return lostAnswers
    },
    through(url) {
      const own = new URL(url)
      own.hostname = '127.0.0.1'
      own.port = String(ownPort)
      return own.href
    },
    cut,
    redirect(other) {
      targetPort = other
    },
    cutClients() {
      for (const [client] of pairs) client.removeAllListeners('close').destroy()
    },
    stall() {
      stalled = true
      eachSocket((socket) => socket.pause())
    },
    stallOpen() {
      eachSocket((socket) => socket.pause())
    },
    holdAnswers() {
      for (const [, server] of pairs) server.pause()
    },
    resume() {
      stalled = false
      eachSocket((socket) => socket.resume())
    },
    loseAnswers() {
      for (const [, server] of pairs) mute.add(server)
    },
    loseAnswerTo: (request) => new Promise((resolve) => (doomed = { request, resolve })),
    refuse() {
      refusing = true
    },
    accept() {
      refusing = false
    },
    async [Symbol.asyncDispose]() {
      const closed = once(listener, 'close')
      listener.close()
      cut()
      await closed
    },
  }
}

/* Not by pipe: that resumes its source whenever the other side drains, also while the proxy is stalled. */
function forward(from: Socket, to: Socket, passes: () => boolean): void {
  from.on('data', (bytes) => {
    if (passes()) to.write(bytes)
  })
  from.once('end', () => to.end())
  from.on('error', () => undefined)
  from.once('close', () => to.destroy())
}
