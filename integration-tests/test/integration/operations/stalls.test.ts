import { once } from 'node:events'
import { expect, it } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  noTelemetry,
  reject,
  retry,
  silentLogger,
  type Telemetry,
} from '@litebus/core'
import { createOperations, type Action } from '@litebus/operations'
import { followMessage } from '@litebus/operations/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { z } from 'zod'
import { job, openInstallation, readGrants, writeGrants } from '../../../support/operations/installation.ts'
import { postgresStorage } from '@litebus/storage-postgres'
import { by, idle, inMemory, minute } from '../../../support/operations/in-memory.ts'
import { until } from '../../../support/services/eventually.ts'

it('reports work that nobody takes in doctor, health and the gauge, and stays ready', async () => {
  const gauges = new Map<unknown, () => number | undefined>()
  const observe: Telemetry['observe'] = (_, read, attributes) => {
    gauges.set([attributes?.['litebus.stall.cause'], attributes?.['litebus.group']].join(), read)
    return () => undefined
  }
  await using service = await inMemory({ worker: { tenants: ['a'] }, telemetry: { ...noTelemetry, observe } })
  const { bus, clock, operations } = service
  const { id } = await bus.send(job, '', { tenantId: 'b' })
  expect(await operations.doctor()).toEqual([])
  for (let step = 0; step < 12; step += 1) {
    await bus.send(job, '', { tenantId: 'a' })
    await clock.advance(10_000)
  }
  expect(await operations.doctor()).toMatchObject([{ problem: expect.stringContaining(id) }])
  expect(await bus.health()).toMatchObject({
    status: 'up',
    parts: expect.arrayContaining([{ name: 'service', status: 'up', degraded: true }]),
  })
  expect(gauges.get('unclaimed,default')?.()).toBe(1)
  await operations.act({ action: 'cancel', tenant: 'b' }, by)
  await clock.advance(minute)
  expect(gauges.get('unclaimed,default')?.()).toBe(0)
})

it('reports a message that the relay keeps putting back, while the broker is up', async () => {
  using broker = memoryBroker()
  const resolve = (): never => {
    throw new Error('no route')
  }
  await using service = await inMemory({
    handlers: [],
    sends: [job],
    routing: { resolve },
    transport: memoryTransport({ broker }),
  })
  const { id } = await service.bus.send(job, '')
  await service.clock.advance(3 * minute)
  expect(await service.operations.stalls()).toMatchObject([{ cause: 'noBroker', message: { id } }])
})

it('says that a published event had no subscriber', async () => {
  using broker = memoryBroker()
  const event = defineContract<string>({ name: 'placed', version: 1, stream: 'ordres' })
  await using service = await inMemory({
    service: 'shop',
    publishes: [event],
    transport: memoryTransport({ broker }),
  })
  const { id } = await service.bus.publish(event, '')
  await service.clock.advance(minute)
  expect((await service.operations.message('outbox', id))?.warning).toContain('stream ordres: 1.')
  expect(await service.operations.doctor()).toEqual([])
})

it('does not put later arrivals in the place of previewed messages', async () => {
  await using service = await inMemory()
  const { bus, clock, operations } = service
  const action = { action: 'cancel', state: 'awaiting' } as const
  await bus.send(job, 'counted', { visibility: { afterMs: 1000 } })
  const { count: limit, countedAt: storedBy } = await operations.preview(action)
  await clock.advance(minute)
  await bus.send(job, 'later', { visibility: { afterMs: 1000 } })
  expect([limit, (await operations.act(action, { ...by, limit, storedBy })).count]).toEqual([1, 0])
})

it('names the tenant of a limited backlog, which is no stall, and cancels it in portions', async () => {
  await using service = await inMemory({ worker: { rateLimit: { max: 1, perMs: minute } } })
  const { bus, clock, operations, causes } = service
  for (let index = 0; index < 700; index += 1) await bus.send(job, '', { tenantId: 'busy' })
  await clock.advance(6.5 * minute)
  expect(await causes()).toEqual([])
  expect(await operations.groups()).toMatchObject([
    { waitsFor: 'rateLimit', perMinute: 1, tenants: [{ name: 'busy', count: 693 }] },
  ])
  expect((await operations.messages()).items[0]?.reason?.detail).toBe('limited')
  await operations.act({ action: 'cancel', tenant: 'busy' }, { ...by, limit: 600 })
  expect(await bus.storage.operations.work.actions(undefined, { limit: 100 })).toMatchObject([
    { item: { messageIds: { length: 100 } } },
    { item: { messageIds: { length: 500 } } },
  ])
  expect(await operations.counts('tenant')).toEqual([{ name: 'busy', count: 93 }])
})

it('locates a hung handler and aborts it', async () => {
  const handled: string[] = []
  const handler = defineHandler({
    contract: job,
    async handle(text, { signal }) {
      if (text === 'hang') await once(signal, 'abort')
      handled.push(text)
    },
  })
  await using service = await inMemory({ handlers: [handler] })
  const { bus, clock, operations, causes } = service
  const { id } = await bus.send(job, 'hang', { orderingKey: 'k' })
  await bus.send(job, 'next', { orderingKey: 'k' })
  await clock.advance(8 * minute)
  expect(await causes()).toEqual(['running'])
  expect((await operations.heldKeys()).items).toMatchObject([
    { waiting: 1, reason: { runsOn: { deadline: expect.any(Date) } } },
  ])
  await operations.act({ action: 'cancel', ids: [id] }, by)
  await clock.advance(minute)
  expect([handled.sort(), await causes()]).toEqual([['hang', 'next'], []])
})

it('reports a schedule that fails or skips, and overdue timers', async () => {
  let isBroken = false
  const errors: unknown[] = []
  const message = (): string => {
    if (isBroken) throw new Error('no setting')
    return ''
  }
  await using service = await inMemory({
    onError: (error) => errors.push(error),
    handlers: [
      defineHandler({ contract: job, handle: () => retry({ code: 'LATER', afterMs: 60 * minute }) }),
    ],
    schedules: [{ contract: job, cron: '* * * * *', missed: 'once', overlap: 'skip', message }],
  })
  const { bus, clock, operations, causes } = service
  isBroken = true
  await clock.advance(1.5 * minute)
  expect([await causes(), errors.length]).toEqual([['schedule'], 1])
  isBroken = false
  await clock.advance(1000)
  expect(await causes()).toEqual([])
  await clock.advance(6 * minute)
  expect((await operations.scheduleStates()).items).toMatchObject([
    { state: 'skipping', lastError: { text: 'no setting' }, last: { reason: { code: 'retry' } } },
  ])
  await bus.schedule(job, '', { key: 'k', afterMs: minute })
  await Promise.all([bus.stop(), clock.advance(3 * minute)])
  expect(await causes()).toEqual(['timers', 'schedule'])
})

it('reports an instance without its broker', async () => {
  const transport = {
    ...memoryTransport({ broker: memoryBroker() }),
    probe: () => Promise.reject(new Error('secret')),
  }
  await using service = await inMemory({ service: 'billing', transport })
  await service.clock.advance(20_000)
  expect(await service.operations.doctor()).toMatchObject([
    { problem: expect.stringContaining('The transport is down: Error.') },
  ])
})

it('logs one start line, and stack frames without the error text', async () => {
  const lines: unknown[] = []
  const log = (...line: unknown[]): void => void lines.push(line)
  const handler = defineHandler({
    contract: job,
    handle(text) {
      throw new TypeError(text)
    },
  })
  await using service = await inMemory({
    service: 'billing',
    handlers: [handler],
    worker: { maxAttempts: 2 },
    logger: { ...silentLogger, info: log, warn: log },
  })
  await service.bus.send(job, 'secret\n    at secret (secret.js:1:1)')
  await service.clock.advance(minute)
  const failure = [expect.any(String), { stack: expect.stringContaining('stalls.test.ts') }]
  expect(lines).toMatchObject([['bus started', { service: 'billing' }], failure, failure])
  expect(JSON.stringify(lines)).not.toContain('secret')
})

it.each([
  [{ action: 'cancel' }, 'expected a selection'],
  [{ action: 'cancel', tenant: undefined }, 'expected a value for tenant'],
  [{ action: 'cancel', group: 'default', tenantId: 'a' }, 'tenantId'],
  [{ action: 'cancel', group: 'default', tenant: null }, 'tenant'],
  [{ action: 'cancel', ids: ['1'] }, 'UUIDs'],
  [{ action: 'toString' }, 'expected action'],
  [{ action: 'purge', state: 'parked' }, 'Nothing was changed'],
  [{ action: 'moveTimer', contract: 'job', key: 'k', to: new Date(NaN) }, 'Date'],
  [{ action: 'cancelTimer', contract: 'job', key: 'k' }, 'is not pending'],
  [{ action: 'runSchedule', name: 'job' }, 'No running instance has the schedule job'],
  [{ action: 'unsubscribe', contract: 'job', group: 'default' }, 'remove the handler first'],
])('refuses %j', async (action, text) => {
  await using service = await inMemory()
  await expect(service.operations.act(action as Action, by)).rejects.toThrow(text)
})

it('follows an ordering key through services that do not inherit it', async () => {
  const broker = memoryBroker()
  const placed = defineContract<string>({ name: 'placed', version: 1, stream: 'orders' })
  const open = (service: string, options: Partial<BusOptions<unknown>>) =>
    createBus<unknown>({
      service,
      storage: memoryStorage(),
      transport: memoryTransport({ broker }),
      logger: silentLogger,
      ...options,
    })
  let correlationId: string | undefined
  await using orders = open('orders', { publishes: [placed] })
  await using billing = open('billing', {
    handlers: [
      defineHandler({
        contract: placed,
        group: 'invoices',
        handle: async (text, { send }) => {
          await send(job, text)
        },
      }),
      defineHandler({
        contract: job,
        handle: (_, context) => {
          correlationId = context.correlationId
        },
      }),
    ],
  })
  await Promise.all([orders.start(), billing.start()])
  const { id } = await orders.publish(placed, '', { orderingKey: 'order-1' })
  await until(() => correlationId !== undefined)
  expect(correlationId).toBe(id)
  const services = {
    orders: createOperations({ storage: orders.storage }),
    billing: createOperations({ storage: billing.storage }),
    mail: { find: () => Promise.reject(new Error('down')) },
  }
  const trail = await followMessage(services, 'order-1')
  expect(trail).toMatchObject({
    steps: [{ service: 'orders' }, { parent: 0 }, { parent: 1 }],
    unavailable: [{ service: 'mail' }],
  })
  expect((await followMessage(services, trail.steps[2]?.message.id ?? '')).steps).toHaveLength(3)
})

it('frees the keys that a rolled-back handler holds, and runs a schedule once', async () => {
  await using billing = await openInstallation()
  const added = defineContract<string>({ name: 'added', version: 1 })
  const withdrawn = await billing.start({
    sendOnly: true,
    handlers: [idle, defineHandler({ contract: added, handle: () => undefined })],
  })
  for (const contract of [added, job]) await withdrawn.send(contract, '', { orderingKey: 'k' })
  await withdrawn.stop()
  const bus = await billing.start({
    schedules: [{ contract: job, cron: '0 3 1 1 *', missed: 'once', message: () => 'tick' }],
  })
  await bus.drain()
  const operations = createOperations({ storage: billing.storage })
  await until(async () => (await operations.stalls())[0]?.cause === 'noHandler')
  expect(
    await operations.act({ action: 'unsubscribe', contract: 'added', group: 'default' }, by),
  ).toMatchObject({ count: 1 })
  await operations.act({ action: 'runSchedule', name: 'job' }, by)
  await bus.drain()
  await bus.drain()
  expect(await operations.counts('contract', { state: 'succeeded' })).toEqual([{ name: 'job', count: 2 }])
  expect(await operations.stalls()).toEqual([])
  await using storage = postgresStorage({
    connection: (await billing.createRole(readGrants)).url,
    schema: 'litebus_billing',
  })
  const reader = createOperations({ storage })
  expect(await reader.groups()).toMatchObject([{ subscriptions: [{ contract: 'job', isHandled: true }] }])
  expect((await reader.scheduleStates()).items).toMatchObject([
    { isRequested: false, last: { message: { state: 'succeeded' } } },
  ])
})

it('validates a correction, and keeps the history after the message is gone', async () => {
  await using billing = await openInstallation()
  const pay = defineContract({ name: 'pay', version: 1, schema: z.number() })
  const handlers = [
    defineHandler({ contract: pay, handle: (sum) => (sum < 0 ? reject({ code: 'NEGATIVE' }) : undefined) }),
  ]
  const bus = await billing.start({ handlers, migrate: false }, (await billing.createRole(writeGrants)).url)
  const { id } = await bus.schedule(pay, -1, { key: 'order-1', afterMs: 0 })
  await bus.drain()
  const operations = createOperations({ storage: billing.storage, contracts: [pay] })
  expect((await operations.find('order-1')).items).toMatchObject([{ id }])
  await expect(operations.preview({ action: 'correct', id, body: '"1"' })).rejects.toThrow('pay')
  await operations.act({ action: 'correct', id, body: '1' }, by)
  await billing.storage.inbox.requeue({ ids: [id] })
  await bus.drain()
  expect(await operations.message('inbox', id)).toMatchObject({
    actions: [by],
    pastFailures: [{ failures: [{ code: 'NEGATIVE' }] }],
  })
  for (const table of ['inbox_done', 'inbox_failure'])
    await billing.sql(`update ${table} set ended_at = date_trunc('minute', now()) - interval '3 minutes'`)
  // A drain has already recorded that time.
  await billing.sql('delete from history_mark')
  await Promise.all([1, 2].map(async () => bus.storage.operations.work.record('inbox')))
  await operations.act({ action: 'purge', ids: [id] }, by)
  expect((await operations.history()).filter(({ succeeded }) => succeeded > 0)).toMatchObject([
    { succeeded: 1, deadLettered: 1 },
  ])
  expect(await operations.groups()).toMatchObject([{ perMinute: 0.2 }])
})

it('takes a follow-up for the one that was stored without a correlation id', async () => {
  await using billing = await openInstallation()
  const bus = await billing.start()
  const messageId = crypto.randomUUID()
  const send = () => bus.send(job, '', { from: { messageId, handler: 'h', sent: new Map() } })
  const { id } = await send()
  const record = await bus.storage.inbox.get(id)
  expect(record?.message.correlationId).toBe(messageId)
  await billing.sql(
    `update inbox_message set correlation_id = null, metadata = '{"causationId":"${messageId}"}'`,
  )
  expect(await send()).toEqual({ id, outcome: 'alreadySent' })
})
