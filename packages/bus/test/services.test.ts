import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  postpone,
  reject,
  retry,
  type MessageContract,
} from '@litebus/core'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createBus, type BusOptions } from '../src/index.ts'
import { contractNamed, fixture, headersOf } from './fixture.ts'

type Fixture = ReturnType<typeof fixture>
type Options = Partial<BusOptions<MemoryTransaction>>
const placed = defineContract({ ...contractNamed('placed'), stream: 'orders' })
const paid = defineContract({ ...contractNamed('paid'), stream: 'orders' })
const charge = defineContract({ ...contractNamed('charge'), receiver: 'billing' })
const job = contractNamed('job')
const local = { transport: undefined } as unknown as Options
const key = { orderingKey: 'order-7' }

const on = (f: Fixture, contract: MessageContract<{ n: number }>, group = 'default') =>
  defineHandler({
    contract,
    group,
    handle: ({ n }) => void f.handled.push(`${group} ${contract.name} ${String(n)}`),
  })
/** Awaits work while five seconds pass. */
const during = async <T>(f: Fixture, work: Promise<T>) =>
  (await Promise.all([work, f.clock.advance(5000)]))[0]
const start = (f: Fixture, options: Options) => during(f, f.start([], options))
const orders = (f: Fixture) => start(f, { service: 'orders', publishes: [placed, paid], sends: [charge] })

describe('a service', () => {
  it('gets tenant and correlation id, but is not bound by the idempotency keys of publishers', async () => {
    await using f = fixture()
    const seen: unknown[] = []
    await start(f, {
      service: 'billing',
      handlers: [
        defineHandler({
          contract: placed,
          handle: (_, { tenantId, correlationId }) => void seen.push([tenantId, correlationId]),
        }),
      ],
    })
    for (const service of ['orders', 'imports']) {
      const bus = await start(f, { service, publishes: [placed] })
      await during(
        f,
        bus.publish(
          placed,
          { n: 1 },
          { tenantId: 'acme', correlationId: service, idempotency: { key: '7' } },
        ),
      )
    }
    expect(seen).toEqual([
      ['acme', 'orders'],
      ['acme', 'imports'],
    ])
    expect(f.logged).toEqual([])
  })

  it('is not held up by an event without subscribers', async () => {
    await using f = fixture()
    const bus = await orders(f)
    await start(f, { service: 'billing', handlers: [on(f, paid)] })
    await bus.publish(placed, { n: 1 }, key)
    await during(f, bus.publish(paid, { n: 2 }, key))
    expect([f.handled, f.logged]).toEqual([['default paid 2'], []])
  })

  it('gets a command that was sent before its first start', async () => {
    await using f = fixture()
    await during(f, (await orders(f)).send(charge, { n: 1 }))
    await start(f, { service: 'billing', handlers: [on(f, charge)] })
    await f.clock.advance(60_000)
    expect(f.handled).toEqual(['default charge 1'])
  })

  it.each([
    [{ service: 'Billing.EU' }, 'lower-case'],
    [{ publishes: [job] }, "stream: 'mail'"],
    [{ service: undefined, publishes: [placed] }, 'expected service'],
    [{ groups: { mial: {} } }, "group: 'mial'"],
    [
      { handlers: [charge].map((contract) => defineHandler({ contract, handle: () => undefined })) },
      'receiver of charge',
    ],
    [
      { handlers: [job, job].map((contract) => defineHandler({ contract, handle: () => undefined })) },
      'give each its own group',
    ],
  ])('is refused with the remedy for invalid options (%#)', (options, remedy) => {
    const transport = memoryTransport({ broker: memoryBroker() })
    expect(() =>
      createBus({
        service: 'mail',
        storage: memoryStorage(),
        transport,
        publishes: [paid],
        ...(options as Options),
      }),
    ).toThrow(remedy)
  })

  it('can list and verify its topology without creating it', async () => {
    await using f = fixture()
    const options = { service: 'shipping', handlers: [on(f, placed)] }
    await expect(f.start([], { ...options, topology: 'verify' })).rejects.toMatchObject({
      code: 'TOPOLOGY_MISMATCH',
    })
    await start(f, options)
    expect(JSON.stringify((await start(f, { ...options, topology: 'verify' })).topology())).toContain(
      'shipping',
    )
  })

  it('rejects send for an event, which would miss its other subscribers', async () => {
    await using f = fixture()
    const bus = await start(f, { service: 'billing', handlers: [on(f, placed)] })
    await expect(bus.send(placed, { n: 1 })).rejects.toThrow('call publish')
  })
})

describe('a handler group', () => {
  const billing = (f: Fixture, groups: readonly string[], options: Options = {}) =>
    start(f, { service: 'billing', handlers: groups.map((group) => on(f, placed, group)), ...options })

  it('that fails neither repeats nor delays another, and its redrive reaches it alone', async () => {
    await using f = fixture()
    let isBroken = true
    const mail = defineHandler({
      contract: placed,
      group: 'mail',
      handle: (message, context) =>
        isBroken ? reject({ code: 'SMTP' }) : on(f, placed, 'mail').handle(message, context),
    })
    const bus = await start(f, { ...local, handlers: [on(f, placed), mail] })
    for (const n of [1, 1, 2])
      await during(f, bus.publish(placed, { n }, { ...key, idempotency: { key: String(n) } }))
    expect(f.handled.splice(0)).toEqual(['default placed 1', 'default placed 2'])
    isBroken = false
    await during(f, bus.storage.inbox.requeue({ states: ['parked'] }))
    expect(f.handled).toEqual(['mail placed 1', 'mail placed 2'])
  })

  it('that is added gets the events that an old instance receives', async () => {
    await using f = fixture()
    const bus = await orders(f)
    await billing(f, ['default'])
    const handlers = [on(f, placed), on(f, placed, 'mail'), on(f, paid, 'mail')]
    await f.stop(await billing(f, [], { handlers }))
    await bus.publish(placed, { n: 1 }, key)
    await during(f, bus.publish(paid, { n: 2 }, key))
    expect(f.logged).toEqual([expect.stringMatching(/no instance runs it.*mail/)])
    await billing(f, [], { handlers })
    expect(f.handled).toEqual(['default placed 1', 'mail placed 1', 'mail paid 2'])
  })

  it('that is added gets the messages that waited for a handler', async () => {
    await using f = fixture()
    const old = await f.start(['placed'])
    await f.deliver('{"n":1}', { headers: headersOf('job') })
    await f.stop(old)
    await start(f, { source: 'billing', handlers: [on(f, job, 'mail'), on(f, job, 'crm')] })
    expect(f.handled.toSorted()).toEqual(['crm job 1', 'mail job 1'])
  })

  it('that is renamed keeps its messages, and gets each once beside an old instance', async () => {
    await using f = fixture()
    const bus = await orders(f)
    const old = await billing(f, ['mail'])
    await billing(f, ['email'], { groups: { email: { storedAs: 'mail' } } })
    await during(f, bus.publish(placed, { n: 1 }))
    await f.stop(old)
    await during(f, bus.publish(placed, { n: 2 }))
    expect(f.handled).toEqual([expect.stringMatching(/mail placed 1/), 'email placed 2'])
  })

  it.each([
    ['default', 'mail'],
    ['mail', 'crm'],
    ['mail', 'default'],
  ])('that takes over a handler from %s gets its stored jobs, and doubles none (%s)', async (from, to) => {
    await using f = fixture()
    const old = await start(f, { ...local, service: 'billing', handlers: [on(f, job, from)] })
    await old.send(job, { n: 1 }, { visibility: { afterMs: 60_000 }, idempotency: { key: '1' } })
    const next = await start(f, {
      ...local,
      service: 'billing',
      handlers: [on(f, job, to)],
      groups: { [to]: { movedFrom: from } },
    })
    await during(f, Promise.all([old.send(job, { n: 2 }), next.send(job, { n: 3 })]))
    await f.stop(old)
    await f.clock.advance(60_000)
    expect(f.handled.map((line) => line.at(-1)).sort()).toEqual(['1', '2', '3'])
    expect(f.logged).toEqual([])
  })

  it('that takes over a handler without movedFrom names that option', async () => {
    await using f = fixture()
    await f.stop(await billing(f, ['default']))
    await billing(f, ['mail'])
    expect(f.logged).toEqual([expect.stringContaining("'mail': { movedFrom: 'default' }")])
  })

  it('keeps or deletes its payloads as its own retention says', async () => {
    await using f = fixture()
    const groups = { default: { retention: { retentionMs: 1000 } }, audit: { retention: false } }
    const bus = await billing(f, ['default', 'audit', 'mail'], { ...local, groups })
    await bus.publish(placed, { n: 1 })
    await f.clock.advance(65_000)
    const { records } = await bus.storage.inbox.query({})
    expect(records.map(({ payload }) => payload)).toEqual(['deleted', 'stored', 'deleted'])
  })

  it('that is removed gets no more messages, and neither does an ignored event', async () => {
    await using f = fixture()
    const bus = await orders(f)
    await f.stop(await billing(f, [], { handlers: [on(f, placed), on(f, placed, 'mail'), on(f, paid)] }))
    await f.stop(await billing(f, ['default'], { groups: { mail: { removed: true } }, ignore: [paid] }))
    const { storage } = await billing(f, ['default'])
    await bus.publish(paid, { n: 1 }, key)
    await during(f, bus.publish(placed, { n: 2 }, key))
    expect((await storage.inbox.query({})).records).toMatchObject([{ state: 'succeeded' }])
    expect(f.logged).toEqual([])
  })
})

describe('a bus can', () => {
  it('consume several sources, and run local jobs beside them', async () => {
    await using f = fixture()
    const bus = await start(f, { source: ['billing', 'mail'], handlers: [on(f, job)] })
    await f.deliver('{"n":1}', { headers: headersOf('job') })
    f.broker.put('mail', { messageId: 'a', body: Buffer.from('{"n":2}'), headers: headersOf('job') })
    f.broker.put('mail', { messageId: 'b', body: Buffer.from('?'), headers: {} })
    await during(f, bus.send(job, { n: 3 }))
    expect(f.handled.toSorted()).toEqual(['default job 1', 'default job 2', 'default job 3'])
    expect(await f.deadLetters()).toEqual([{ body: '?', text: expect.stringContaining('contractOf') }])
  })

  it.each(['sends', 'sendOnly'])('queue jobs for another process with %s', async (option) => {
    await using f = fixture()
    const handlers = [on(f, job, 'reports')]
    const web = await start(f, {
      ...local,
      ...(option === 'sends' ? { sends: [job] } : { handlers, sendOnly: true }),
    })
    await during(f, web.send(job, { n: 1 }))
    expect(f.handled).toEqual([])
    await start(f, { ...local, handlers })
    expect([f.handled, f.logged]).toEqual([['reports job 1'], []])
  })

  it.each([{}, { service: 'shop' }])(
    'publish to the handlers of another process without a broker (%p)',
    async (named) => {
      await using f = fixture()
      const web = await start(f, { ...local, ...named, publishes: [placed] })
      const worker = f.start([], { ...local, ...named, handlers: [on(f, placed)] })
      if (!('service' in named)) await during(f, worker)
      await during(
        f,
        worker.then(() => web.publish(placed, { n: 1 })),
      )
      expect(f.handled).toEqual(['default placed 1'])
    },
  )

  it('roll back a send that does not name the transaction around it', async () => {
    await using f = fixture()
    const bus = await start(f, { ...local, handlers: [on(f, job)] })
    const failing = bus.transaction(async () => {
      await bus.send(job, { n: 1 })
      await bus.schedule(job, { n: 2 }, { key: 'a', afterMs: 0 })
      throw new Error('undone')
    })
    await expect(failing).rejects.toThrow('undone')
    await f.clock.advance(5000)
    expect(f.handled).toEqual([])
  })

  it('publish its last message during the stop', async () => {
    await using f = fixture()
    const bus = await orders(f)
    await bus.publish(placed, { n: 1 })
    expect(await f.stop(bus)).toMatchObject({ outcome: 'graceful', left: { unpublished: 0 } })
  })

  it('drain the follow-ups of its handlers, and report what it leaves', async () => {
    const chain = defineHandler({
      contract: job,
      handle: async ({ n }, { send, publish }) => {
        await (n < 3 ? send(job, { n: n + 1 }) : publish(placed, { n }))
      },
    })
    const bus = createBus({
      service: 'script',
      storage: memoryStorage(),
      transport: memoryTransport({ broker: memoryBroker() }),
      handlers: [chain],
      publishes: [placed],
    })
    await bus.send(job, { n: 1 })
    expect(await bus.drain()).toEqual({ unpublished: 0, unhandled: 0 })
    expect((await bus.storage.outbox.query({})).records).toMatchObject([{ state: 'succeeded' }])
    await bus.publish(placed, { n: 4 }, { visibility: { afterMs: 3_600_000 } })
    expect((await bus.stop()).left).toEqual({ unpublished: 1, unhandled: 0 })
  })
})

describe('the context of a handler', () => {
  it.each([
    [false, 1, [expect.stringMatching(/checkpoint.*sendKey/)]],
    [true, 3, []],
  ])('drops no send of a resumed job in silence (sendKey: %p)', async (hasKey, count, logged) => {
    await using f = fixture()
    let row = 0
    const resumed = defineHandler({
      contract: job,
      async handle(_, { publish }) {
        await publish(placed, { n: 1 }, hasKey ? { sendKey: String(row) } : {})
        return (row += 1) < 3 ? postpone({ afterMs: 1 }) : undefined
      },
    })
    const bus = await start(f, { ...local, handlers: [resumed, on(f, placed)] })
    await during(f, bus.send(job, { n: 1 }))
    expect([f.handled.length, f.logged]).toEqual([count, logged])
  })

  it('has a messageId per service on a shared topic, and none for a record stored without one', async () => {
    await using f = fixture()
    const ids: string[] = []
    const handlers = [
      defineHandler({ contract: job, handle: (_, { messageId }) => void ids.push(messageId) }),
    ]
    const receive = async (options: Options, messageId: string) => {
      const transport = { ...memoryTransport({ broker: f.broker }), system: 'kafka' }
      const bus = await start(f, { ...options, transport, handlers, source: 'billing' })
      await f.deliver('{"n":1}', { messageId, headers: headersOf('job') })
      await f.stop(bus)
    }
    await receive({}, 'old')
    await receive({ service: 'billing' }, 'old')
    await receive({ service: 'billing' }, 'new')
    await receive({ service: 'shipping' }, 'new')
    expect([ids.length, new Set(ids).size]).toEqual([3, 3])
  })

  it.each([defineHandler, defineTransactionalHandler as typeof defineHandler])(
    'sends once over several attempts, with tenant and correlation id',
    async (define) => {
      await using f = fixture()
      const seen: unknown[] = []
      const bus = await start(f, {
        ...local,
        handlers: [
          define({
            contract: job,
            async handle({ n }, { publish, attempt }) {
              await publish(placed, { n })
              return attempt === 1 ? retry({ code: 'AGAIN', afterMs: 1 }) : undefined
            },
          }),
          defineHandler({
            contract: placed,
            group: 'mail',
            handle: (_, { tenantId, correlationId }) => void seen.push([tenantId, correlationId]),
          }),
        ],
      })
      await during(
        f,
        bus.transaction((transaction) =>
          bus.send(job, { n: 1 }, { transaction, tenantId: 'acme', correlationId: 'c' }),
        ),
      )
      expect(seen).toEqual([['acme', 'c']])
    },
  )
})

describe('middleware', () => {
  it('carries a request context to the handler', async () => {
    await using f = fixture()
    const user = new AsyncLocalStorage<string | undefined>()
    const bus = await start(f, {
      ...local,
      handlers: [
        defineHandler({
          contract: job,
          handle: (_, { headers }) =>
            void f.handled.push(`${String(user.getStore())} ${String(headers['own'])}`),
        }),
      ],
      sendMiddleware: [(_, next) => next({ headers: { user: user.getStore() ?? '' } })],
      middleware: [({ headers }, next) => user.run(headers['user'], next)],
    })
    await during(
      f,
      user.run('ann', () => bus.send(job, { n: 1 }, { headers: { own: 'kept' } })),
    )
    expect(f.handled).toEqual(['ann kept'])
  })

  it.each([() => reject({ code: 'NO' }), () => Promise.reject(new Error('no'))])(
    'that drops the result of next does not turn a failure into a success',
    async (handle) => {
      await using f = fixture()
      const bus = await start(f, {
        ...local,
        worker: { maxAttempts: 1 },
        handlers: [defineHandler({ contract: job, handle })],
        middleware: [(_, next) => void next()],
      })
      await during(f, bus.send(job, { n: 1 }))
      expect(await f.deadLetters()).toHaveLength(1)
    },
  )
})
