import { expect, it, jest } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { createConsumer } from '@litebus/consumer'
import { defineContract, defineHandler, silentLogger as logger, type EncryptionOptions } from '@litebus/core'
import { defineSaga, readSaga } from '@litebus/saga'
import { createOperations } from '@litebus/operations'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { memoryWorld } from '../../../support/model/worlds.ts'
import { encryption, keys, secret } from '../../../support/payloads/keys.ts'

const job = defineContract<string>({ name: 'job', version: 1 })
const byTenant = { ...encryption, currentKey: (tenant = 'k1') => tenant }
const faults = {
  'is unknown': () => undefined,
  'has other bytes': () => keys.identity,
  'has a wrong length': () => Buffer.alloc(16),
  'cannot be fetched': () => Promise.reject(new Error(secret)),
  'never arrives': () => new Promise<never>(() => undefined),
}

/** Services on virtual time, with a provider whose key `k2` can fail. */
function open(fault?: (typeof faults)[keyof typeof faults]) {
  const world = memoryWorld()
  const { clock } = world
  const broker = memoryBroker({ clock, queues: [{ name: 'job' }, { name: 'dead' }] })
  const handled: string[] = []
  const running: { stop(): Promise<unknown> }[] = []
  const state = { fault }
  const provider = jest.fn((id: string) =>
    id === 'k2' && state.fault ? state.fault() : Promise.resolve(keys[id as 'k1']),
  )
  const transport = () => memoryTransport({ broker, logger })
  const handler = defineHandler({
    contract: job,
    handle: (text, { attempt }) => void handled.push(`${text} ${String(attempt)}`),
  })
  const run = async <T extends (typeof running)[0] & { start(): Promise<void> }>(part: T) => {
    running.push(part)
    await Promise.all([part.start(), world.pass(100)])
    return part
  }
  const start = (name: string, options: Partial<BusOptions<unknown>>) =>
    run(createBus({ storage: world.open(name), clock, logger, ...options }))
  return {
    ...{ world, broker, handled, handler, state, provider },
    sender: (options: Partial<BusOptions<unknown>> = { encryption: byTenant }) =>
      start('a', { transport: transport(), sends: [job], ...options }),
    receiver: (options: Partial<BusOptions<unknown>>) =>
      start('b', {
        transport: transport(),
        source: 'job',
        handlers: [handler],
        ...options,
        ingress: { trustTenant: false, ...options.ingress },
      }),
    consumer: (given: EncryptionOptions) =>
      run(
        createConsumer({
          transport: transport(),
          source: 'job',
          handlers: [handler],
          retry: { deadLetterDestination: 'dead' },
          encryption: given,
          trustTenant: false,
          clock,
          logger,
        }),
      ),
    operations: createOperations({ storage: world.open('b'), clock, encryption }),
    put(messageId: string, body: string, version = '1') {
      const headers = { 'litebus-contract-name': 'job', 'litebus-contract-version': version }
      broker.put('job', { messageId, headers, body: Buffer.from(body) })
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([...running.map((part) => part.stop()), world.pass(30_000)])
    },
  }
}

it.each(Object.entries(faults))(
  'a message whose key %s waits in order, without an attempt',
  async (_, fault) => {
    await using system = open(fault)
    const { world, handled, operations } = system
    await system.receiver({ encryption: { keys: system.provider }, worker: { concurrency: 1 } })
    const sender = await system.sender()
    await sender.send(job, 'first', { tenantId: 'k2', orderingKey: 'k' })
    await world.pass(100)
    await sender.send(job, 'second', { orderingKey: 'k' })
    await sender.send(job, 'other')
    await world.pass(5000)
    expect(handled).toEqual(['other 1'])
    await world.pass(120_000)
    expect(await operations.stalls()).toMatchObject([
      { cause: 'noKey', problem: expect.stringContaining('key k2') },
    ])
    system.state.fault = undefined
    await world.pass(400_000)
    expect(handled).toEqual(['other 1', 'first 1', 'second 1'])
    expect(await operations.stalls()).toEqual([])
  },
)

it('an instance without the option leaves encrypted messages waiting', async () => {
  await using system = open()
  await system.receiver({ ingress: { storeEverything: false, allowLossyDiscards: true } })
  await (await system.sender()).send(job, secret)
  await system.world.pass(20_000)
  expect((await system.operations.messages()).items).toMatchObject([{ reason: { detail: 'noKey' } }])
})

it('a missing key holds up neither the other clear deliveries nor the rest of a batch', async () => {
  await using system = open(faults['never arrives'])
  const clear = await system.sender({})
  const encrypting = await system.sender()
  for (const tenantId of ['k2', 'k1'])
    for (const sender of [clear, encrypting]) await sender.send(job, tenantId, { tenantId })
  await system.receiver({
    encryption: { ...byTenant, keys: system.provider },
    ingress: { trustTenant: true },
    handlers: [{ ...system.handler, transactional: true, maxPerCommit: 10 }],
  })
  await system.world.pass(5000)
  expect(system.handled).toEqual(['k1 1', 'k1 1'])
  system.state.fault = undefined
  await system.world.pass(60_000)
  expect(system.handled.slice(2)).toEqual(['k2 1', 'k2 1'])
})

it.each(['is unknown', 'cannot be fetched', 'never arrives'] as const)(
  'a flood of clear deliveries whose key %s is stored, reported, and stops no other tenant',
  async (fault) => {
    await using system = open(faults[fault])
    const { world, handled, operations } = system
    const sender = await system.sender({})
    const texts = Array.from({ length: 30 }, (_, n) => String(n))
    for (const text of texts) await sender.send(job, text, { tenantId: 'k2', orderingKey: 'k' })
    await world.pass(1000)
    await sender.send(job, 'other', { tenantId: 'k1' })
    await system.receiver({
      encryption: { ...byTenant, keys: system.provider },
      ingress: { trustTenant: true, maxInFlightMessages: 4 },
    })
    await world.pass(60_000)
    expect(handled.splice(0)).toEqual(['other 1'])
    await world.pass(120_000)
    // Also while a worker has leased the message to ask for its key again.
    for (let ms = 0; ms < 70_000; ms += 500) {
      expect(await operations.stalls()).toMatchObject([{ problem: expect.stringContaining('key k2') }])
      await world.pass(500)
    }
    expect(await operations.encryptionKeys()).toMatchObject([
      { keyId: 'k1' },
      { keyId: 'k2', unfinished: 30 },
    ])
    system.state.fault = undefined
    await world.pass(400_000)
    expect(handled).toEqual(texts.map((text) => `${text} 1`))
  },
)

it("a clear delivery gets its tenant's own key after a short outage of the provider", async () => {
  await using system = open(faults['cannot be fetched'])
  const { world } = system
  await (await system.sender({})).send(job, 'held', { tenantId: 'k2' })
  await system.receiver({
    encryption: { ...byTenant, keys: system.provider },
    ingress: { trustTenant: true },
  })
  await world.pass(5000)
  expect(await system.operations.encryptionKeys()).toEqual([])
  system.state.fault = undefined
  await world.pass(30_000)
  expect(system.handled).toEqual(['held 1'])
})

it('the size limit applies to the body that the broker gets', async () => {
  await using system = open()
  const clear = defineContract<string>({ name: 'dead', version: 1, clearOnBroker: true })
  const sender = await system.sender({ encryption, sends: [job, clear], maxMessageBytes: 1000 })
  await expect(sender.send(job, 'x'.repeat(900))).rejects.toThrow('after encryption')
  await expect(sender.send(clear, 'x'.repeat(1000))).rejects.toThrow('at most 1000 bytes')
  await sender.send(clear, 'x'.repeat(900))
  await system.world.pass(100)
  expect(system.broker.peek('dead').map(({ length }) => length)).toEqual([902])
})

it('a send fails while its key hangs, outlasts a later outage, and notices a deleted key', async () => {
  await using system = open(faults['never arrives'])
  const { world, state, provider } = system
  const sender = await system.sender({ encryption: { ...byTenant, keys: provider } })
  const send = () => sender.send(job, secret, { tenantId: 'k2' }).then(({ outcome }) => outcome, String)
  const [one, other] = await Promise.all([send(), send(), world.pass(12_000)])
  expect([one, other]).toEqual(Array(2).fill(expect.stringMatching(/StoreUnavailableError.*k2/u)))
  expect(provider.mock.calls.map(([id]) => id)).toEqual(['identity', 'k2'])
  for (const fault of [undefined, faults['cannot be fetched'], faults['is unknown']]) {
    state.fault = fault
    expect(await send()).toBe('sent')
    await world.pass(301_000)
  }
  expect(await send()).toContain('k2 is unavailable: no key has this id')
})

it('altered and, on request, clear deliveries become dead letters that can be redriven', async () => {
  await using system = open()
  const { world, operations } = system
  await (await system.sender()).send(job, 'genuine')
  await world.pass(100)
  const body = Buffer.from(system.broker.peek('job')[0] ?? []).toString()
  system.put('cut', body.slice(0, -2))
  system.put('clear', '"clear"')
  system.put('no version', body, 'x')
  const strict = await system.receiver({ encryption: { ...encryption, requireEncrypted: true } })
  await world.pass(2000)
  const { items } = await operations.messages({ state: 'parked' })
  expect(
    Object.fromEntries(
      items.map(({ message }) => [message.sourceId, message.failures.map(({ text }) => text).join()]),
    ),
  ).toEqual({
    cut: expect.stringContaining('content was altered'),
    clear: expect.stringContaining('found clear text'),
    'no version': expect.stringContaining('litebus-contract-version'),
  })
  await Promise.all([strict.stop(), world.pass(2000)])
  await (await system.receiver({ encryption })).storage.inbox.requeue({ states: ['parked'] })
  await world.pass(2000)
  expect(system.handled).toEqual(['genuine 1', 'clear 1'])
})

it('a contract with clearOnBroker is encrypted only at rest', async () => {
  await using system = open()
  const contract = { ...job, clearOnBroker: true }
  const sender = await system.sender({ encryption, sends: [contract], relay: { validate: [contract] } })
  await sender.send(contract, secret)
  await system.world.pass(100)
  expect(system.broker.peek('job').map((body) => Buffer.from(body).toString())).toEqual([`"${secret}"`])
  const receiver = await system.receiver({
    encryption: { ...encryption, requireEncrypted: true },
    handlers: [{ ...system.handler, contract }],
  })
  expect(system.handled).toEqual([`${secret} 1`])
  for (const { storage } of [sender, receiver])
    expect(await createOperations({ storage }).encryptionKeys()).toMatchObject([{ keyId: 'k1' }])
})

it('a consumer decrypts, waits for a key, and dead-letters altered and clear messages as they are', async () => {
  await using system = open(faults['is unknown'])
  const sender = await system.sender()
  for (const tenantId of ['k1', 'k2']) await sender.send(job, tenantId, { tenantId })
  await system.world.pass(100)
  const refused = [
    '"clear"',
    Buffer.from(system.broker.peek('job')[0] ?? [])
      .toString()
      .slice(0, -2),
  ]
  for (const body of refused) system.put(body, body)
  await system.consumer({ keys: system.provider, requireEncrypted: true })
  await system.world.pass(60_000)
  system.state.fault = undefined
  await system.world.pass(300_000)
  expect(system.handled).toEqual(['k1 1', 'k2 1'])
  expect(system.broker.peek('dead').map((body) => Buffer.from(body).toString())).toEqual(refused)
})

it.each([
  [{ keys: { ...keys, k2: Buffer.alloc(31) } }, 'k2 to be 32 bytes or their Base64 text, found 31 bytes'],
  [{ keys: { ...keys, k1: keys.k1.toString('hex') } }, 'found 64 characters'],
  [{ keys: faults['has a wrong length'] }, 'found 16 bytes'],
  [{ keys: faults['is unknown'] }, 'found undefined'],
  [{ currentKey: 'k3' }, 'currentKey to be an id'],
  [{ currentKey: undefined }, 'currentKey'],
  [{ identityKey: undefined }, 'identityKey'],
])('a start refuses wrong keys (%#)', async (change, text) => {
  await using system = open()
  await expect(async () =>
    system.sender({ encryption: { ...encryption, ...change } as never }),
  ).rejects.toThrow(text)
})

it('a start outlasts an outage of the provider, and its schedule continues afterwards', async () => {
  await using system = open(faults['cannot be fetched'])
  await system.receiver({
    encryption: { ...encryption, currentKey: 'k2', keys: system.provider },
    schedules: [{ contract: job, cron: '* * * * *', missed: 'once', message: () => 'tick' }],
  })
  await system.world.pass(70_000)
  system.state.fault = undefined
  await system.world.pass(20_000)
  expect(system.handled).toEqual(['tick 1'])
})

it('a saga with the transaction of an ORM waits for the keys of a delivery and of its state', async () => {
  await using system = open(faults['is unknown'])
  const saga = defineSaga<number>({
    state: defineContract({ name: 'attempts', version: 1 }),
    transaction: async (work) => system.world.open('b').transaction?.(work),
    steps: ({ start }) => [start(job, { key: (text) => text, handle: (_, { attempt }) => attempt })],
  })
  const bus = await system.receiver({
    handlers: [],
    sagas: [saga],
    encryption: { ...encryption, keys: system.provider, currentKey: () => 'k2' },
  })
  const sender = await system.sender()
  for (const tenantId of ['k1', 'k2']) await sender.send(job, tenantId, { tenantId })
  await system.world.pass(30_000)
  expect((await system.operations.messages()).items).toMatchObject([
    { message: { orderingKey: 'k1' }, reason: { detail: 'noKey' } },
    { message: { attempts: 0 }, reason: { detail: 'noKey' } },
  ])
  system.state.fault = undefined
  await system.world.pass(60_000)
  for (const key of ['k1', 'k2']) expect(await readSaga(bus, saga, key)).toMatchObject({ state: 1 })
})

/** A saga that lists its messages, under a business key that differs from their ordering key. */
function listingSaga() {
  const key = (text: string) => (text === 'x' ? '8' : '7')
  return defineSaga({
    state: defineContract<string>({ name: 'listing', version: 1 }),
    steps: ({ start, on }) => [
      start(job, { key, handle: (text) => text }),
      on(job, { key, handle: (text, state) => state + text }),
    ],
  })
}

it.each(['is unknown', 'has other bytes', 'cannot be fetched', 'never arrives'] as const)(
  'a saga keeps the order of deliveries whose key %s for an hour, and other instances continue',
  async (fault) => {
    await using services = open(faults[fault])
    const saga = listingSaga()
    const sender = await services.sender()
    const bus = await services.receiver({
      encryption: { ...byTenant, keys: services.provider },
      handlers: [],
      sagas: [saga],
    })
    const options = { tenantId: 'k2', orderingKey: 'order-7' }
    await sender.sendBatch(
      job,
      Array.from({ length: 600 }, () => ({ message: 'a' })),
      options,
    )
    await sender.send(job, 'x', { tenantId: 'k1', orderingKey: 'order-8' })
    await services.world.pass(30_000)
    expect((await bus.readSaga(saga, '8'))?.state).toBe('x')
    await services.world.jump(3_600_000)
    await services.world.pass(15_000)
    services.state.fault = undefined
    await services.world.pass(15_000)
    await sender.send(job, 'b', options)
    await services.world.pass(420_000)
    expect((await bus.readSaga(saga, '7'))?.state).toBe(`${'a'.repeat(600)}b`)
  },
)
