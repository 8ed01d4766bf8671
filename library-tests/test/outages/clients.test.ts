/* A message waits for a server that is down, slow or overloaded, and not for one that refuses it. */
import { Resolver } from 'node:dns/promises'
import { get } from 'node:http'
import { createServer as createTlsServer } from 'node:tls'
import { createFileRegistry, create } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema, file_google_protobuf_empty } from '@bufbuild/protobuf/wkt'
import { createClient as createConnectClient } from '@connectrpc/connect'
import { createConnectTransport } from '@connectrpc/connect-node'
import { Client, credentials, Server, ServerCredentials, status, type sendUnaryData } from '@grpc/grpc-js'
import { describe, expect, it } from '@jest/globals'
import { Redis, type RedisOptions } from 'ioredis'
import { createTransport } from 'nodemailer'
import { createClient } from 'redis'
import { selfSigned } from '../../../integration-tests/support/services/certificate.ts'
import { httpClients } from '../../support/http-clients.ts'
import { errorOf, host, ignore, LocalServers, urlOf } from '../../support/local-servers.ts'
import { isWaitedOut } from '../../support/outage.ts'

type Row = [condition: string, isOutage: boolean, call: (servers: LocalServers) => Promise<unknown>]

/** Under Jest, the reason of a signal is of another realm, and the AWS SDK would keep only its text. */
function timeout(): { readonly signal: AbortSignal } {
  const signal = AbortSignal.timeout(20)
  signal.addEventListener('abort', () => {
    const { name, message } = signal.reason as Error
    Object.setPrototypeOf(signal.reason, Object.assign(new Error(message), { name }))
  })
  return { signal }
}

const answer = { error: { type: 'api_error', message: 'no' } }

const httpRows = Object.entries(httpClients).map(([name, call]): [string, Row[]] => {
  const rows: Row[] = [
    ['503', true, async (on) => call(await on.http(503, answer))],
    ['429', true, async (on) => call(await on.http(429, answer))],
    ['400', false, async (on) => call(await on.http(400, answer))],
    ['500', false, async (on) => call(await on.http(500, answer))],
  ]
  // Under Jest, the AWS SDK takes an error of Node for one of another realm, and replaces it with an error that has no code.
  if (name !== 'AWS SDK') rows.push(['a closed port', true, async (on) => call(await on.closed())])
  if (call.length > 1)
    rows.push(
      ['the timeout of a signal', true, async (on) => call(await on.silent(), timeout())],
      ['an abort', false, async (on) => call(await on.silent(), { signal: AbortSignal.abort() })],
    )
  return [name, rows]
})

const nodeGet = (port: number, options = {}) =>
  new Promise((resolve, reject) => get(urlOf(port), options, resolve).on('error', reject))

function resolveName(port: number): Promise<unknown> {
  const resolver = new Resolver({ tries: 1 })
  resolver.setServers([`${host}:${String(port)}`])
  return resolver.resolve4('shop.example')
}

const mail = (port: number, options = {}) =>
  createTransport({ host, port, ignoreTLS: true, ...options }).sendMail({
    from: 'shop@example.org',
    to: 'ann@example.org',
    text: 'hello',
  })

const same = (bytes: Buffer) => bytes

/** Answers with this status, or else with a message of 100 bytes. */
async function grpcServer(on: LocalServers, code?: status): Promise<number> {
  const server = on.adopt(new Server(), (one) => {
    one.forceShutdown()
  })
  const serve = (_: unknown, respond: sendUnaryData<Buffer>) => {
    respond(code === undefined ? null : { code, details: 'no' }, Buffer.alloc(100))
  }
  server.register('/shop/pay', serve, same, same, 'unary')
  return new Promise((resolve) => {
    server.bindAsync(`${host}:0`, ServerCredentials.createInsecure(), (_, port) => {
      resolve(port)
    })
  })
}

function grpc(on: LocalServers, port: number, deadline = Infinity): Promise<unknown> {
  const options = { 'grpc.enable_http_proxy': 0, 'grpc.max_receive_message_length': 10 }
  const client = new Client(`ipv4:${host}:${String(port)}`, credentials.createInsecure(), options)
  on.defer(() => {
    client.close()
  })
  return new Promise((resolve, reject) =>
    client.makeUnaryRequest('/shop/pay', same, same, Buffer.alloc(1), { deadline }, (error, value) => {
      if (error) reject(error)
      else resolve(value)
    }),
  )
}

function connect(port: number, options = {}): Promise<unknown> {
  const empty = '.google.protobuf.Empty'
  const file = create(FileDescriptorProtoSchema, {
    name: 'shop.proto',
    syntax: 'proto3',
    dependency: ['google/protobuf/empty.proto'],
    service: [{ name: 'Shop', method: [{ name: 'Pay', inputType: empty, outputType: empty }] }],
  })
  const service = createFileRegistry(file, () => file_google_protobuf_empty).getService('Shop')
  const transport = createConnectTransport({
    baseUrl: urlOf(port),
    httpVersion: '1.1',
    useBinaryFormat: false,
    readMaxBytes: 100,
  })
  const client: unknown = createConnectClient(service as never, transport)
  return (client as { pay(request: object, options: object): Promise<unknown> }).pay({}, options)
}

function ioredis(on: LocalServers, port: number, options: RedisOptions = {}): Promise<unknown> {
  const settings = { host, port, protocol: 2, enableReadyCheck: false, maxRetriesPerRequest: 0, ...options }
  const client = new Redis(settings as never).on('error', ignore)
  on.defer(() => {
    client.disconnect()
  })
  return client.get('stock')
}

async function nodeRedis(on: LocalServers, port: number): Promise<unknown> {
  const client = createClient({ RESP: 2, socket: { host, port, reconnectStrategy: false } }).on(
    'error',
    ignore,
  )
  on.defer(() => {
    if (client.isOpen) client.destroy()
  })
  return (await client.connect()).get('stock')
}

const fails = (fields: object, message = 'failed') =>
  Promise.reject(Object.assign(new Error(message), fields))

describe.each<[string, Row[]]>([
  ...httpRows,
  [
    'Node.js',
    [
      ['a closed port', true, async (on) => nodeGet(await on.closed())],
      ['the timeout of a signal', true, async (on) => nodeGet(await on.silent(), timeout())],
      ['an abort', false, async (on) => nodeGet(await on.silent(), { signal: AbortSignal.abort() })],
      ['a failing DNS server', true, async (on) => resolveName(await on.dns(2))],
      ['a refusing DNS server', true, async (on) => resolveName(await on.dns(5))],
      ['a name without an address', false, async (on) => resolveName(await on.dns(0))],
    ],
  ],
  [
    'nodemailer',
    [
      ['a closed port', true, async (on) => mail(await on.closed())],
      ['a closed connection', true, async (on) => mail(await on.tcp((socket) => socket.end()))],
      ['no greeting', true, async (on) => mail(await on.silent(), { greetingTimeout: 20 })],
      ['421', true, async (on) => mail(await on.smtp('421 not available'))],
      ['451', true, async (on) => mail(await on.smtp('220 hello', '451 greylisted'))],
      ['454', true, async (on) => mail(await on.smtp('220 hello', '454 throttled'))],
      ['550', false, async (on) => mail(await on.smtp('220 hello', '550 no such user'))],
      ['554', false, async (on) => mail(await on.smtp('554 blocked'))],
      ['TLS to a port without it', false, async (on) => mail(await on.smtp('220 hello'), { secure: true })],
      [
        'an unknown certificate',
        false,
        async (on) => mail(await on.listen(createTlsServer(await selfSigned('mail'))), { secure: true }),
      ],
    ],
  ],
  [
    'gRPC',
    [
      ['a closed port', true, async (on) => grpc(on, await on.closed())],
      ['a deadline', true, async (on) => grpc(on, await on.silent(), Date.now() + 20)],
      ['UNAVAILABLE', true, async (on) => grpc(on, await grpcServer(on, status.UNAVAILABLE))],
      ['RESOURCE_EXHAUSTED', true, async (on) => grpc(on, await grpcServer(on, status.RESOURCE_EXHAUSTED))],
      ['INVALID_ARGUMENT', false, async (on) => grpc(on, await grpcServer(on, status.INVALID_ARGUMENT))],
      ['an oversized message', false, async (on) => grpc(on, await grpcServer(on))],
    ],
  ],
  [
    'Connect RPC',
    [
      ['a closed port', true, async (on) => connect(await on.closed())],
      ['a closed connection', true, async (on) => connect(await on.cutting())],
      ['a deadline', true, async (on) => connect(await on.silent(), { timeoutMs: 20 })],
      ['the timeout of a signal', true, async (on) => connect(await on.silent(), timeout())],
      ['the page of a gateway', true, async (on) => connect(await on.http(502, 'Bad Gateway'))],
      ['resource_exhausted', true, async (on) => connect(await on.http(429, { code: 'resource_exhausted' }))],
      [
        'failed_precondition',
        false,
        async (on) => connect(await on.http(400, { code: 'failed_precondition' })),
      ],
      ['not_found', false, async (on) => connect(await on.http(404, { code: 'not_found' }))],
      ['an oversized message', false, async (on) => connect(await on.http(200, { text: 'x'.repeat(200) }))],
    ],
  ],
  [
    'ioredis',
    [
      ['a closed port', true, async (on) => ioredis(on, await on.closed())],
      ['no reconnection', true, async (on) => ioredis(on, await on.closed(), { retryStrategy: () => null })],
      ['no offline queue', true, async (on) => ioredis(on, await on.closed(), { enableOfflineQueue: false })],
      ['no answer', true, async (on) => ioredis(on, await on.silent(), { commandTimeout: 20 })],
      ['LOADING', true, async (on) => ioredis(on, await on.redis('-LOADING the dataset'))],
      ['WRONGTYPE', false, async (on) => ioredis(on, await on.redis('-WRONGTYPE of the key'))],
      ['BUSYGROUP', false, async (on) => ioredis(on, await on.redis('-BUSYGROUP exists'))],
    ],
  ],
  [
    'node-redis',
    [
      ['a closed port', true, async (on) => nodeRedis(on, await on.closed())],
      ['a closed connection', true, async (on) => nodeRedis(on, await on.redis())],
      ['READONLY', true, async (on) => nodeRedis(on, await on.redis('-READONLY replica'))],
      ['WRONGTYPE', false, async (on) => nodeRedis(on, await on.redis('-WRONGTYPE of the key'))],
    ],
  ],
  [
    'an aggregate',
    [
      ['outages', true, (on) => Promise.any([on.closed().then(mail), on.closed().then(nodeGet)])],
      ['an outage and a bug', false, (on) => Promise.any([on.closed().then(nodeGet), fails({})])],
      ['nothing', false, () => Promise.any([])],
    ],
  ],
  [
    'an application',
    [
      ['the code 14', false, () => fails({ code: 14 })],
      ['the code 503', false, () => fails({ code: 503 })],
      ['the code ESOCKET', false, () => fails({ code: 'ESOCKET' })],
      ['the code P1001', false, () => fails({ code: 'P1001' })],
      ['the responseCode 421', false, () => fails({ responseCode: 421 })],
      ['the errno 1040', false, () => fails({ errno: 1040 })],
      ['a text that quotes pg', false, () => fails({}, 'invalid note: "Connection terminated unexpectedly"')],
      ['a text that begins like a reply of Redis', false, () => fails({}, 'LOADING has failed')],
    ],
  ],
])('%s', (_, rows) => {
  it.each(rows)('with %s is waited out: %s', async (_, isOutage, call) => {
    await using servers = new LocalServers()
    const error = await errorOf(() => call(servers))
    const wrapped = new Error('the work has failed', { cause: error })
    expect([await isWaitedOut(error), await isWaitedOut(wrapped)]).toEqual([isOutage, isOutage])
  })
})
