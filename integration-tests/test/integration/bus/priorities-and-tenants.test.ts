import { setTimeout } from 'node:timers/promises'
import { describe, expect, it } from '@jest/globals'
import { createBus, sendBatch } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import { defineBatchHandler, defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { inMemory, minute } from '../../../support/operations/in-memory.ts'
import { job } from '../../../support/operations/installation.ts'
import { postgres } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const hour = 60 * minute
const hourly = { rateLimit: { max: 1, perMs: hour } }
const event = defineContract<string>({ name: 'event', version: 1 })

describe.each(storageKinds)('a test bus in %s', (kind) => {
  async function open(scope: AsyncDisposableStack, options: Partial<TestBusOptions<unknown>> = {}) {
    const seen: string[] = []
    const handlers = [job, event].map((contract) =>
      defineHandler({
        contract,
        async handle(text, context) {
          seen.push(text)
          if (text !== 'parent') return
          await context.send(job, 'child')
          await context.send(job, 'urgent child', { priority: 'high' })
        },
      }),
    )
    const data = scope.use(await testStorage(kind))
    return {
      seen,
      bus: scope.use(await createTestBus<unknown>({ handlers, ...data.forTestBus(), ...options })),
    }
  }

  it('applies the priority of each kind of write, which follow-ups do not inherit', async () => {
    await using scope = new AsyncDisposableStack()
    const { bus, seen } = await open(scope, { worker: { concurrency: 1 } })
    await bus.send(job, 'low', { priority: 'low' })
    await sendBatch(bus, job, [{ message: 'normal' }, { message: 'parent', options: { priority: 'high' } }])
    await bus.publish(event, 'event', { priority: 'high' })
    await bus.schedule(job, 'timer', { key: 'k', afterMs: 0, priority: 'high' })
    await bus.runUntilIdle()
    expect(seen).toEqual(['parent', 'event', 'timer', 'normal', 'low', 'urgent child', 'child'])
  })

  it('advances through the rate limit of each tenant', async () => {
    await using scope = new AsyncDisposableStack()
    const { bus, seen } = await open(scope, { groups: { default: { tenantLimits: hourly } } })
    for (const tenantId of 'abcdefgh'.repeat(4)) await bus.send(job, tenantId, { tenantId })
    await bus.runUntilIdle()
    expect(seen.toSorted().join('')).toBe('abcdefgh')
    await bus.advance(2.5 * hour)
    expect(seen).toHaveLength(24)
  })

  it('does not repeat the messages of a failed batch without new tokens', async () => {
    await using scope = new AsyncDisposableStack()
    const sizes: number[] = []
    const handle = (items: readonly unknown[]) => {
      if (sizes.push(items.length) === 1) throw new Error('failed')
    }
    const { bus } = await open(scope, {
      handlers: [defineBatchHandler({ contract: job, handle })],
      worker: { tenantLimits: hourly },
    })
    for (const tenantId of 'abcd') await bus.send(job, '', { tenantId })
    await bus.advance(0.5 * hour)
    expect(sizes).toEqual([4])
  })
})

it('gives a slot that a tenant frees during a lease to the priority whose turn it is', async () => {
  await using database = await server.migratedDatabase()
  const seen: string[] = []
  const handle = (text: string) => setTimeout(seen.push(text) % 5, undefined)
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    handlers: [defineHandler({ contract: job, handle })],
    worker: { tenantLimits: { concurrency: 1 } },
    logger: silentLogger,
  })
  await bus.prepare()
  for (const priority of ['low', 'normal', 'high'] as const)
    await sendBatch(
      bus,
      job,
      Array.from({ length: 40 }, () => ({ message: priority })),
      { priority, tenantId: 'a' },
    )
  await bus.start()
  await bus.drain()
  expect(seen.slice(0, 50).filter((text) => text === 'high').length).toBeGreaterThanOrEqual(34)
})

it('explains the backlog of a limited tenant, which is no stall, and starts other tenants at once', async () => {
  await using service = await inMemory({ worker: { tenantLimits: hourly } })
  const { bus, clock, operations, causes } = service
  for (const text of 'abc') await bus.send(job, text, { tenantId: 'busy', priority: 'low' })
  await clock.advance(7 * minute + 1)
  await bus.send(job, '', { tenantId: 'other' })
  await clock.advance(1)
  expect(await operations.counts('tenant')).toEqual([{ name: 'busy', count: 2 }])
  expect(await causes()).toEqual([])
  expect(await operations.groups()).toMatchObject([{ waitsFor: 'tenantLimits' }])
  expect((await operations.messages()).items[0]).toMatchObject({
    message: { priority: 'low' },
    reason: { detail: 'tenantLimited', text: expect.stringContaining('1 in 3600 s per tenant') },
  })
})

it('explains the wait for the plan of a tenant', async () => {
  const overrides = () => new Promise<never>(() => undefined)
  await using service = await inMemory({ worker: { tenantLimits: { ...hourly, overrides } } })
  const { bus, clock, operations } = service
  for (const text of 'ab') await bus.send(job, text, { tenantId: 'busy' })
  await clock.advance(minute)
  expect((await operations.messages()).items).toMatchObject([
    { reason: { detail: 'tenantLimited', text: expect.stringContaining('until the lookup of that plan') } },
  ])
})

it('names an invalid priority or limit', async () => {
  const storage = memoryStorage()
  const options = {
    storage,
    handlers: [defineHandler({ contract: job, handle: () => undefined })],
  }
  await using bus = createBus(options)
  await expect(bus.send(job, '', { priority: 1 as never })).rejects.toThrow(
    "expected priority to be 'high', 'normal' or 'low', found number",
  )
  expect(() =>
    createBus({ ...options, worker: { tenantLimits: { overrides: { a: { concurrency: 0 } } } } }),
  ).toThrow('tenantLimits.overrides.a.concurrency')
})
