import { once } from 'node:events'
import { createServer, request, type IncomingMessage, type RequestOptions, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it } from '@jest/globals'
import { memoryStorage } from '@litebus/storage-memory'
import express, { type RequestHandler } from 'express'
import { fastify } from 'fastify'
import { serveConsole, type Access, type OperationsConsole } from '../src/index.ts'
import { openConsole, operator, sameOrigin } from './arrange.ts'

type Mount = (node: OperationsConsole['node']) => Server | Promise<Server>

const path = '/admin/bus'
const signIn = <T extends object>(incoming: T): T => Object.assign(incoming, { user: operator })

const inExpress =
  (...parsers: RequestHandler[]): Mount =>
  (node) => {
    const session: RequestHandler = (incoming, _, next) => {
      signIn(incoming)
      next()
    }
    return createServer(express().use(path, session, ...parsers, node))
  }

const inFastify: Mount = async (node) => {
  const app = fastify()
  app.addHook('onRequest', (incoming, _, done) => {
    signIn(incoming)
    done()
  })
  await app.all(path, node).ready()
  return app.server
}

describe.each<readonly [string, 'JSON' | 'form', Mount]>([
  [
    'node:http',
    'form',
    (node) => createServer((incoming, response) => void node(signIn(incoming), response)),
  ],
  ['Express', 'JSON', inExpress()],
  ['Express with its JSON parser', 'JSON', inExpress(express.json())],
  ['Express with its JSON parser', 'form', inExpress(express.json())],
  ['Express with its form parser', 'form', inExpress(express.urlencoded())],
  ['Express with its raw parser', 'form', inExpress(express.raw({ type: '*/*' }))],
  ['Fastify', 'JSON', inFastify],
])('in %s', (_, encoding, mount) => {
  it(`accepts a bounded ${encoding} body from the framework's user`, async () => {
    const { node } = openConsole({ authorize: (_request, context) => (context as { user?: Access }).user })
    await using server = await mount(node)
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}${path}`
    const pause = (reason: string): Promise<Response> =>
      fetch(`${url}?page=pause`, {
        method: 'POST',
        headers: { ...sameOrigin, ...(encoding === 'JSON' && { 'content-type': 'application/json' }) },
        body: encoding === 'JSON' ? JSON.stringify({ reason }) : new URLSearchParams({ reason }),
      })
    expect((await pause('a'.repeat(90_000))).status).toBe(413)
    const response = await pause('größer')
    expect(response.url).toBe(`${url}?page=workers`)
    expect(await response.text()).toMatch(/is paused.*on-call.*größer/u)
  })
})

describe('the standalone server', () => {
  const options = { storage: memoryStorage(), ...operator }

  it('needs its token and a loopback Host', async () => {
    await using server = await serveConsole(options)
    const statusOf = async (overrides: RequestOptions): Promise<number | undefined> => {
      const [response] = (await once(request(server.url, overrides).end(), 'response')) as [IncomingMessage]
      return response.resume().statusCode
    }
    expect(await statusOf({})).toBe(200)
    expect(await statusOf({ headers: { host: 'localhost:8080' } })).toBe(200)
    expect(await statusOf({ headers: { host: 'localhost.other.test' } })).toBe(403)
    expect(await statusOf({ path: '/?asset=script' })).toBe(403)
    expect(await statusOf({ path: `/${'0'.repeat(48)}` })).toBe(403)
    expect(await statusOf({ method: 'TRACE' })).toBe(400)
  })

  it('names a port that is taken', async () => {
    await using server = await serveConsole(options)
    const port = Number(new URL(server.url).port)
    await expect(serveConsole({ ...options, port })).rejects.toThrow('EADDRINUSE: choose another port')
  })
})
