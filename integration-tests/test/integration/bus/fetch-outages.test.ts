/* The failures of Node's own `fetch`, against servers on this machine. */
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { constants, createSecureServer, type ServerHttp2Stream } from 'node:http2'
import type { AddressInfo, Server, Socket } from 'node:net'
import { getCACertificates, setDefaultCACertificates } from 'node:tls'
import { afterAll, describe, expect, it } from '@jest/globals'
import { classifyHttpOutage } from '@litebus/core'
import { selfSigned } from '../../../support/services/certificate.ts'

const [trusted, untrusted] = await Promise.all([selfSigned('trusted'), selfSigned('untrusted')])
const authorities = getCACertificates()
setDefaultCACertificates([trusted.cert])
afterAll(() => {
  setDefaultCACertificates(authorities)
})

/** Fetches from a server, and returns whether the failure counts as an outage. */
async function isOutage(server: Server, scheme: string, init?: RequestInit): Promise<boolean> {
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `${scheme}://127.0.0.1:${String((server.address() as AddressInfo).port)}`
  const [result] = await Promise.allSettled([fetch(url, init).then((response) => response.text())])
  for (const socket of sockets) socket.destroy()
  await server[Symbol.asyncDispose]()
  if (result.status === 'fulfilled') throw new Error('expected the request to fail')
  return classifyHttpOutage(result.reason) !== undefined
}

describe('over HTTP/2', () => {
  const serving = (act: (stream: ServerHttp2Stream) => void, certificate = trusted) =>
    createSecureServer(certificate).on('stream', (stream) => {
      stream.on('error', () => undefined).session?.on('error', () => undefined)
      act(stream as ServerHttp2Stream)
    })
  const midway = (end: (stream: ServerHttp2Stream) => void) => (stream: ServerHttp2Stream) => {
    stream.respond({ ':status': 200, 'content-length': 100 })
    stream.write('{', () => {
      end(stream)
    })
  }
  const reset = (code: number) => (stream: ServerHttp2Stream) => {
    stream.close(code)
  }
  const crash = (stream: ServerHttp2Stream) => stream.session?.destroy()

  it.each<[string, (stream: ServerHttp2Stream) => void]>([
    ['an internal error', reset(constants.NGHTTP2_INTERNAL_ERROR)],
    ['a refused stream', reset(constants.NGHTTP2_REFUSED_STREAM)],
    ['a cancelled stream', reset(constants.NGHTTP2_CANCEL)],
    ['a call to slow down', reset(constants.NGHTTP2_ENHANCE_YOUR_CALM)],
    ['a session that ends', crash],
    [
      'a session that ends with an error',
      (stream) => stream.session?.destroy(new Error('down'), constants.NGHTTP2_INTERNAL_ERROR),
    ],
    ['a reset within the body', midway(reset(constants.NGHTTP2_INTERNAL_ERROR))],
    ['a session that ends within the body', midway(crash)],
  ])('%s is an outage', async (_, act) => {
    expect(await isOutage(serving(act), 'https', { method: 'POST', body: 'order' })).toBe(true)
  })

  it('an unknown certificate is none', async () => {
    expect(await isOutage(serving(crash, untrusted), 'https')).toBe(false)
  })
})

describe('over HTTP/1.1', () => {
  it.each<[string, RequestListener]>([
    ['a reset', ({ socket }) => socket.resetAndDestroy()],
    ['a close without an answer', ({ socket }) => socket.end()],
    ['a garbled answer', ({ socket }) => socket.end('not HTTP\r\n\r\n')],
    [
      'a close within a chunk',
      ({ socket }) => socket.end('HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n9\r\n{'),
    ],
  ])('%s is an outage', async (_, answer) => {
    expect(await isOutage(createServer(answer), 'http')).toBe(true)
  })

  it.each<[string, string, RequestInit]>([
    ['TLS to a port without it', 'https', {}],
    ['an unknown scheme', 'ftp', {}],
    ['a forbidden header', 'http', { headers: { upgrade: 'h2c' } }],
    ['an unwanted redirect', 'http', { redirect: 'error' }],
  ])('%s is a fault of the request', async (_, scheme, init) => {
    const server = createServer((_, response) => response.writeHead(302, { location: '/' }).end())
    expect(await isOutage(server, scheme, init)).toBe(false)
  })
})
