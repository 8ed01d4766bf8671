import { until } from '../services/eventually.ts'
import { startTcpProxy } from '../services/tcp-proxy.ts'

/** The network between a library and its server, on which a test fixes the order of events. */
export interface Wire extends AsyncDisposable {
  readonly url: string
  /** The beginnings of the requests that the library has sent. */
  readonly requests: string[]
  /** Holds back all answers from the next matching request on. Resolves when that request is on its way. */
  hold(pattern?: RegExp): Promise<void>
  release(): void
  /** Breaks the connection at the next matching request, before or after the server has run it. */
  cut(pattern: RegExp, when: 'before' | 'after'): void
}

/** The command COM_STMT_CLOSE, which gets no answer. */
const closeStatement = 0x19

/** Splits what one client sends into packets. Each has three bytes of length, a sequence number and a command. */
function readRequests(onRequest: (request: string) => void): (bytes: Buffer) => void {
  let unread = Buffer.alloc(0)
  return (bytes) => {
    unread = Buffer.concat([unread, bytes])
    while (unread.length >= 4 && unread.length >= 4 + unread.readUIntLE(0, 3)) {
      const packet = unread.subarray(0, 4 + unread.readUIntLE(0, 3))
      unread = unread.subarray(packet.length)
      // On MySQL, the number of attributes precedes the text.
      if (packet[4] !== closeStatement) onRequest(packet.toString('latin1', 5, 200).replace(/^\p{Cc}+/u, ''))
    }
  }
}

export async function startWire(url: string): Promise<Wire> {
  const requests: string[] = []
  const traps = new Map<'hold' | 'cut', { readonly pattern: RegExp; readonly spring: () => void }>()
  const { hostname: host, port } = new URL(url)
  function onRequest(request: string): void {
    requests.push(request)
    for (const [kind, { pattern, spring }] of traps) if (pattern.test(request) && traps.delete(kind)) spring()
  }
  const proxy = await startTcpProxy({ host, port: Number(port), tap: () => readRequests(onRequest) })
  async function cutAfterAnswer(): Promise<void> {
    const { lostAnswers } = proxy
    proxy.loseAnswers()
    await until(() => proxy.lostAnswers > lostAnswers)
    proxy.cut()
  }
  return {
    url: proxy.through(url),
    requests,
    hold: (pattern = /^/) =>
      new Promise((resolve) => {
        const spring = (): void => {
          proxy.holdAnswers()
          resolve()
        }
        traps.set('hold', { pattern, spring })
      }),
    release() {
      traps.delete('hold')
      proxy.resume()
    },
    cut(pattern, when) {
      const spring = (): void => {
        if (when === 'before') proxy.cut()
        else void cutAfterAnswer()
      }
      traps.set('cut', { pattern, spring })
    },
    [Symbol.asyncDispose]: () => proxy[Symbol.asyncDispose](),
  }
}
