import { expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { createBus } from '../src/index.ts'

const job = defineContract<string>({ name: 'job', version: 1 })

function arrange() {
  const [migrate, close, handle] = [
    jest.fn(() => Promise.resolve()),
    jest.fn(() => Promise.resolve()),
    jest.fn(() => undefined),
  ]
  const bus = createBus({
    storage: { ...memoryStorage(), schema: { migrate } },
    transport: { ...memoryTransport({ broker: memoryBroker({ queues: [{ name: 'jobs' }] }) }), close },
    source: 'jobs',
    ingress: { trustTenant: true },
    handlers: [defineHandler({ contract: job, handle })],
    logger: silentLogger,
  })
  return { bus, migrate, close, handle }
}

it('prepare() migrates once, and leaves messages waiting until the start', async () => {
  const { bus, migrate, handle } = arrange()
  await bus.prepare()
  await bus.send(job, 'early')
  expect([migrate.mock.calls.length, (await bus.storage.inbox.statusCounts()).awaiting]).toEqual([1, 1])
  await bus.drain()
  await bus.stop()
  expect([migrate.mock.calls.length, handle.mock.calls.length]).toEqual([1, 1])
})

it('a stop after prepare() closes the transport', async () => {
  const { bus, close } = arrange()
  await bus.prepare()
  await bus.stop()
  expect(close).toHaveBeenCalledTimes(1)
})

it('prepare() is rejected after a stop', async () => {
  const { bus, migrate } = arrange()
  await bus.stop()
  await expect(bus.prepare()).rejects.toMatchObject({ code: 'INVALID_OPERATION' })
  expect(migrate).not.toHaveBeenCalled()
})
