import { until } from '../services/eventually.ts'
import { startTcpProxy } from '../services/tcp-proxy.ts'

/** The network between a library and its server, on which a test fixes the order of events. */
export interface Wire extends AsyncDisposable {
  readonly url: string
  /** The packets that the library's connections have sent. */
  readonly requests: string[]
  /** Holds back all answers from the next matching request on. Resolves when that request is on its way. */
  hold(pattern?: RegExp): Promise<void>
  release(): void
  /** Breaks the connection at the next matching request, before or after the server has run it. */
  cut(pattern: RegExp, when: 'before' | 'after'): void
}

export async function startWire(url: string): Promise<Wire> {
  const requests: string[] = []
  const traps = new Map<'hold' | 'cut', { readonly pattern: RegExp; readonly spring: () => void }>()
  const { hostname: host, port } = new URL(url)
  const proxy = await startTcpProxy({
    host,
    port: Number(port),
    tap: () => (bytes) => {
      // The text follows the header, the command, and on MySQL the number of attributes.
      const request = bytes.toString('latin1', 5, 200).replace(/^\p{Cc}+/u, '')
      requests.push(request)
      for (const [kind, { pattern, spring }] of traps)
        if (pattern.test(request) && traps.delete(kind)) spring()
    },
  })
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
