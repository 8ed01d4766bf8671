import { once } from 'node:events'
import { createServer } from 'node:http'
import http2 from 'node:http2'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, serveJobEvents, type Job, type JobEvent } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { z } from 'zod'

const write = defineJob<null, bigint>({ name: 'write', version: 1 })
type Watchable = Pick<Job<unknown>, 'watch'>

/** Each way to serve a job. `served` settles as the call for Node's server does. */
const servers = {
  'the Fetch API': (job: Watchable) =>
    Promise.resolve({
      get: (init: RequestInit = {}) => Promise.resolve(serveJobEvents(job, new Request('http://app/', init))),
      served: () => Promise.resolve(),
      [Symbol.asyncDispose]: () => Promise.resolve(),
    }),
  async "Node's server"(job: Watchable) {
    const calls: Promise<void>[] = []
    const server = createServer((request, response) => {
      calls.push(serveJobEvents(job, request, response))
      calls.at(-1)?.catch(() => undefined)
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return {
      get: (init: RequestInit = {}) =>
        fetch(`http://127.0.0.1:${String((server.address() as AddressInfo).port)}/`, init),
      served: () => Promise.all(calls),
      [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
    }
  },
}

const eventsIn = (text: string) =>
  [...text.matchAll(/^id: (\S+)\ndata: (.*)\n\n/gmu)].map(([, , data = '']) => JSON.parse(data) as unknown)

async function readUntil(response: Response, word: string) {
  const reader = (response.body as ReadableStream<Uint8Array>).getReader()
  for (let text = ''; !text.includes(word);)
    text += Buffer.from((await reader.read()).value ?? word).toString()
  return reader
}

describe.each(Object.entries(servers))('the events of a job through %s', (_, serve) => {
  async function open() {
    const scope = new AsyncDisposableStack()
    const finish = Promise.withResolvers<undefined>()
    const handler = defineHandler({
      contract: write,
      async handle(_message, { reportOutput }) {
        reportOutput('first')
        await finish.promise
        reportOutput('second')
        return 2n ** 63n
      },
    })
    const bus = scope.use(createBus({ storage: memoryStorage(), handlers: [handler], logger: silentLogger }))
    scope.defer(() => {
      finish.resolve(undefined)
    })
    await bus.start()
    const job = bus.jobOf(write, (await bus.send(write, null)).id)
    return Object.assign(scope, {
      finish: () => {
        finish.resolve(undefined)
      },
      server: scope.use(await serve(job)),
    })
  }

  it('arrive while it runs, with headers that keep proxies from holding them, and resume after the last id', async () => {
    await using service = await open()
    const response = await service.server.get()
    expect(Object.fromEntries(response.headers)).toMatchObject({
      'content-type': 'text/event-stream',
      'cache-control': 'no-cache, no-transform',
      'x-accel-buffering': 'no',
    })
    await (await readUntil(response, 'first')).cancel()
    await service.server.served()

    service.finish()
    const resumed = await service.server.get({ headers: { 'last-event-id': '1' } })
    expect(eventsIn(await resumed.text()).slice(-2)).toEqual([
      { id: '2', type: 'output', step: '', values: ['second'] },
      { id: '2', type: 'status', status: { state: 'succeeded', result: '9223372036854775808' } },
    ])
  })

  it('stop a client that reconnects after the last status', async () => {
    await using service = await open()
    service.finish()
    const ids = [...(await (await service.server.get()).text()).matchAll(/^id: (.*)$/gmu)]
    const again = await service.server.get({ headers: { 'last-event-id': ids.at(-1)?.[1] ?? '' } })
    expect([again.status, await again.text()]).toEqual([204, ''])
  })

  it('are refused for a Last-Event-ID that is no id', async () => {
    await using service = await open()
    const response = await service.server.get({ headers: { 'last-event-id': 'latest' } })
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining('Last-Event-ID')])
  })

  it('are read no faster than the client reads them, and no longer once it has left', async () => {
    let [read, hasEnded] = [0, false]
    const ended = Promise.withResolvers<undefined>()
    const values = ['x'.repeat(2 ** 20)]
    async function* watch(): AsyncIterable<JobEvent<unknown>> {
      try {
        while (read < 1000)
          yield await Promise.resolve({ id: String(++read), type: 'output', step: '', values } as const)
      } finally {
        hasEnded = true
        ended.resolve(undefined)
      }
    }
    await using server = await serve({ watch })
    const reader = await readUntil(await server.get(), 'id: 2\n')
    expect(hasEnded).toBe(false)
    await reader.cancel()
    await Promise.all([ended.promise, server.served()])
    expect(read).toBeLessThan(50)
  })

  it('end with an error if they cannot be read', async () => {
    const watch = () => ({
      [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error('no key')) }),
    })
    await using server = await serve({ watch })
    await expect(server.get().then((response) => response.text())).rejects.toThrow()
  })
})

it('a quiet job gets a comment every 15 seconds', async () => {
  using timers = new DisposableStack()
  timers.defer(() => jest.useRealTimers())
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate'] })
  const watch = () => ({
    [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => undefined) }),
  })
  const { body } = serveJobEvents({ watch }, new Request('http://app/'))
  const reader = (body as ReadableStream<Uint8Array>).getReader()
  for (let round = 0; round < 2; round++) {
    const reading = reader.read()
    await jest.advanceTimersByTimeAsync(15_000)
    expect(Buffer.from((await reading).value ?? '').toString()).toBe(':\n\n')
  }
})

it('a job with an invalid result is served without a result', async () => {
  const sum = defineJob({ name: 'sum', version: 1, result: z.object({ total: z.number() }) })
  const handlers = [defineHandler({ contract: sum, handle: () => ({ total: '12' }) as never })]
  await using bus = createBus({ storage: memoryStorage(), handlers, logger: silentLogger })
  await bus.start()
  const job = bus.jobOf(sum, (await bus.send(sum, 0)).id)
  expect(eventsIn(await serveJobEvents(job, new Request('http://app/')).text()).at(-1)).toEqual({
    id: '0',
    type: 'status',
    status: { state: 'succeeded', hasInvalidResult: true },
  })
})

it.each(['before the call', 'after the first event', 'with a failed read'])(
  'a call on HTTP/2 ends %s',
  async (when) => {
    await using bus = createBus({ storage: memoryStorage(), sends: [write], logger: silentLogger })
    const job = bus.jobOf(write, (await bus.send(write, null)).id)
    const failing = {
      watch: () => ({
        [Symbol.asyncIterator]: () => ({ next: () => Promise.reject(new Error('unreadable')) }),
      }),
    }
    const [begun, served] = [Promise.withResolvers<unknown>(), Promise.withResolvers<unknown>()]
    await using server = http2.createServer((request, response) => {
      const closed = when === 'before the call' ? once(response, 'close') : Promise.resolve()
      begun.resolve(undefined)
      served.resolve(
        closed
          .then(() => serveJobEvents(when === 'with a failed read' ? failing : job, request, response))
          .catch(String),
      )
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const client = http2.connect(`http://127.0.0.1:${String((server.address() as AddressInfo).port)}`)
    const stream = client.request().on('error', () => undefined)
    await (when === 'after the first event' ? once(stream, 'data') : begun.promise)
    if (when !== 'with a failed read') stream.close(http2.constants.NGHTTP2_CANCEL)
    const end = await served.promise
    client.destroy()
    expect(end).toBe(when === 'with a failed read' ? 'Error: unreadable' : undefined)
  },
)
