/* eslint-disable @typescript-eslint/no-extraneous-class -- Nest identifies modules and providers by their class */
import { once } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { expect, it, jest } from '@jest/globals'
import { reject } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { Inject, type DynamicModule, type ModuleMetadata } from '@nestjs/common'
import { Test } from '@nestjs/testing'
import {
  LiteBusHealthIndicator,
  LiteBusModule,
  LiteBusService,
  MessageBusService,
  OnMessage,
  type MessageContext,
} from '../src/index.ts'
import { builderOf, placed, start, type Order } from './fixture.ts'

const moduleOf = (metadata: Omit<DynamicModule, 'module'>): DynamicModule => ({
  module: class Feature {},
  ...metadata,
})

class Mailer {
  @Inject(LiteBusService) bus!: LiteBusService
  @Inject('events') events!: string[]
  readonly running = Promise.withResolvers<undefined>()

  async onModuleInit() {
    await this.bus.send(placed, { id: 'early' })
    this.events.push('sent early')
  }
  async onApplicationBootstrap() {
    this.events.push(`opened while the bus is ${(await this.bus.unwrap().health()).status}`)
  }
  @OnMessage(placed)
  async send({ id }: Order, { stopping }: MessageContext) {
    this.running.resolve(undefined)
    await once(stopping, 'abort')
    await setImmediate()
    this.events.push(`handled ${id}`)
  }
  onModuleDestroy() {
    this.events.push('closed')
  }
  async beforeApplicationShutdown() {
    await this.bus.send(placed, { id: 'late' })
    this.events.push('sent late')
  }
  onApplicationShutdown() {
    this.events.push('shut down')
  }
}

function recordingStorage(events: string[]) {
  const record = (event: string) => () => Promise.resolve(void events.push(event))
  return {
    ...memoryStorage(),
    schema: { migrate: record('migrated') },
    [Symbol.asyncDispose]: record('storage closed'),
  }
}

it.each<[string, (bus: DynamicModule, own: ModuleMetadata) => ModuleMetadata]>([
  ['in the root module', (bus, own) => ({ ...own, imports: [bus] })],
  ['imported before the bus', (bus, own) => ({ imports: [moduleOf(own), bus] })],
  ['imported after the bus', (bus, own) => ({ imports: [bus, moduleOf(own)] })],
  ['in a global module', (bus, own) => ({ imports: [moduleOf({ ...own, global: true }), bus] })],
  [
    'far above the bus',
    (bus, own) => ({ ...own, imports: [moduleOf({ imports: [moduleOf({ imports: [bus] })] })] }),
  ],
])('runs handlers only while a provider %s is open, and sends for longer', async (_, arrange) => {
  const events: string[] = []
  const bus = LiteBusModule.forRoot({ storage: recordingStorage(events) })
  const providers = [Mailer, { provide: 'events', useValue: events }]
  const app = await start(Test.createTestingModule(arrange(bus, { providers })))
  await app.get(Mailer).running.promise
  await app.close()
  expect(events).toEqual([
    'migrated',
    'sent early',
    'opened while the bus is down',
    'handled early',
    'closed',
    'sent late',
    'storage closed',
    'shut down',
  ])
})

it('closes the storage if the migration fails', async () => {
  const events: string[] = []
  const storage = {
    ...recordingStorage(events),
    schema: { migrate: () => Promise.reject(new Error('denied')) },
  }
  await expect(start(builderOf({}, { storage }))).rejects.toThrow('denied')
  expect(events).toEqual(['storage closed'])
})

it('closes the storage if another provider fails before the bus has started', async () => {
  const events: string[] = []
  const useValue = { onModuleInit: () => Promise.reject(new Error('denied')) }
  const app = await builderOf(
    { providers: [{ provide: 'broken', useValue }] },
    { storage: recordingStorage(events) },
  ).compile()
  await expect(app.init()).rejects.toThrow('denied')
  await app.close()
  expect(events).toEqual(['migrated', 'storage closed'])
})

class Billing {
  @OnMessage(placed)
  issue() {
    return reject({ code: 'OVER_LIMIT' })
  }
}

it('leaves messages to another process with sendOnly', async () => {
  await using app = await start(builderOf({ providers: [Billing] }, { sendOnly: true }))
  const bus = app.get(LiteBusService)
  await bus.transaction(() => bus.send(placed, { id: '7' }))
  await bus.unwrap().drain()
  expect((await bus.unwrap().storage.inbox.query({})).records).toMatchObject([{ attempts: 0 }])
})

it("writes to the application's logger", async () => {
  const write = jest.fn()
  await using app = await start(
    builderOf({ providers: [Billing] }).setLogger({ log: jest.fn(), warn: write, error: write }),
  )
  await app.get(LiteBusService).send(placed, { id: '7' })
  await app.get(LiteBusService).unwrap().drain()
  expect(write.mock.calls.join('\n')).toMatch(/"OVER_LIMIT".*LiteBus/)
})

it('is degraded without its broker, and down without its database', async () => {
  const [storage, transport] = [memoryStorage(), memoryTransport({ broker: memoryBroker() })]
  await using app = await start(builderOf({}, { storage, transport }))
  const check = async () => (await app.get(LiteBusHealthIndicator).check('bus')).bus
  expect(await check()).toMatchObject({ status: 'up', degraded: false })
  jest.spyOn(transport, 'probe').mockRejectedValue(new Error('refused'))
  expect(await check()).toMatchObject({ status: 'up', degraded: true, parts: { transport: 'down' } })
  jest.spyOn(storage.inbox, 'probe').mockRejectedValue(new Error('refused'))
  expect(await check()).toMatchObject({ status: 'down', parts: { storage: 'down' } })
})

it('with autoStart: false, runs handlers only in runOnce', async () => {
  const seen: string[] = []
  class Invoicer {
    @OnMessage(placed)
    invoice({ id }: Order) {
      seen.push(id)
    }
  }
  await using app = await start(builderOf({ providers: [Invoicer] }, { autoStart: false, sends: [] }))
  const bus = app.get(MessageBusService)
  for (const id of ['a', 'b']) {
    await bus.send(placed, { id })
    expect(await bus.runOnce()).toEqual({ unhandled: 0, unpublished: 0, unfinished: [] })
  }
  expect(seen).toEqual(['a', 'b'])
})

it('refuses an autoStart that is not a boolean', async () => {
  await expect(start(builderOf({}, { autoStart: 'false' as never }))).rejects.toThrow(
    'expected autoStart to be true or false',
  )
})
