import { expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, StoreUnavailableError } from '@litebus/core'
import type { ControlStore } from '@litebus/core/adapter'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { partitionFixture, storeOf } from '../../../../packages/bus/test/partition-fixture.ts'
import { by } from '../../../support/operations/in-memory.ts'
import { job, openBilling, openInstallation, writeGrants } from '../../../support/operations/installation.ts'
import { until } from '../../../support/services/eventually.ts'
import { databaseKind, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

it.each(storageKinds.flatMap((kind) => [[kind, 'inbox'] as const, [kind, 'outbox'] as const]))(
  'in %s, a paused contract waits in the %s, and holds only its keys',
  async (kind, axis) => {
    const contractOf = (name: string) =>
      defineContract<string>({ name, version: 1, ...(axis === 'outbox' && { stream: 'shop' }) })
    const [flood, other] = [contractOf('flood'), contractOf('other')]
    const seen: string[] = []
    await using data = await testStorage(kind, 'shop')
    await using bus = createBus({
      service: 'shop',
      storage: data.open(),
      ...(axis === 'outbox' && {
        transport: memoryTransport({ broker: memoryBroker() }),
        publishes: [flood, other],
      }),
      handlers: [flood, other].map((contract) =>
        defineHandler({ contract, handle: (text) => void seen.push(text) }),
      ),
      logger: silentLogger,
    })
    const operations = createOperations({ storage: bus.storage })
    const write = bus[axis === 'outbox' ? 'publish' : 'send'].bind(bus)
    await write(flood, 'held', { orderingKey: 'k' })
    await write(other, 'behind', { orderingKey: 'k' })
    await write(other, 'free')
    await operations.pause({ contract: 'flood', ...by })
    await bus.drain()
    expect(seen).toEqual(['free'])
    expect((await operations.messages({ axis })).items.map(({ reason }) => reason?.code)).toEqual([
      'paused',
      'behind',
    ])
    await operations.resume({ contract: 'flood', ...by })
    await until(() => seen.length === 3)
    expect(seen).toEqual(['free', 'held', 'behind'])
  },
)

it('the CLI waits until the instances hold a contract, and refuses an unknown one', async () => {
  await using billing = await openBilling(databaseKind)
  const bus = await billing.start({ handlers: [defineHandler({ contract: job, handle: () => undefined })] })
  const pause = (name: string) => billing.cli('pause', '--contract', name, '--reason', 'flood')
  expect((await pause('misspelt')).err).toContain('expected a contract of this service')
  expect(await pause(job.name)).toMatchObject({ code: 0, out: expect.stringMatching(/contract:\S+ +1 +1/u) })
  const { id } = await bus.send(job, 'held')
  await bus.drain()
  expect((await billing.cli('show', id)).out).toContain(`has paused the contract ${job.name}`)
  expect((await billing.cli('groups')).err).toContain(`The contract ${job.name} is paused`)
  expect(await billing.cli('resume', `contract:${job.name}`)).toMatchObject({
    code: 0,
    out: `No instance keeps the contract ${job.name} paused.`,
  })
  await until(async () => (await bus.storage.inbox.get(id))?.state === 'succeeded')
})

const eventOf = (name: string) => defineContract<string>({ name, version: 1, stream: 'billing' })
const [held, free] = [eventOf('held'), eventOf('free')]
const publishing = () => ({
  transport: memoryTransport({ broker: memoryBroker() }),
  publishes: [held, free],
  handlers: [],
})

it('a relay publishes nothing before it has read the pauses', async () => {
  await using bus = createBus({
    ...publishing(),
    service: 'billing',
    storage: memoryStorage(),
    logger: silentLogger,
  })
  const { id } = await bus.publish(held, '')
  const other = await bus.publish(free, '')
  await createOperations({ storage: bus.storage }).pause({ contract: held.name, ...by })
  const outage = new StoreUnavailableError('down')
  // Once for each of the two relays.
  const read = jest
    .spyOn(bus.storage.control as Required<ControlStore>, 'pausedContracts')
    .mockRejectedValueOnce(outage)
    .mockRejectedValueOnce(outage)
  await bus.start()
  await until(async () => (await bus.storage.outbox.get(other.id))?.state === 'succeeded')
  expect(read).toHaveBeenCalled()
  expect(await bus.storage.outbox.get(id)).toMatchObject({ state: 'awaiting' })
})

it('a relay runs under a role that may not read the pauses, and doctor says that it ignores them', async () => {
  await using billing = await openInstallation()
  const role = await billing.createRole(writeGrants)
  await billing.sql(`revoke all on control from ${role.name}`)
  const bus = await billing.start({ ...publishing(), migrate: false }, role.url)
  const { id } = await bus.publish(free, '')
  await bus.drain()
  expect(await bus.storage.outbox.get(id)).toMatchObject({ state: 'succeeded' })
  await billing.storage.control.setDesiredState('contract:held', 'paused')
  await until(async () => (await billing.cli('doctor')).out.includes('held is paused, but may keep running'))
})

it('an instance confirms a pause as soon as it holds the contract in all partitions', async () => {
  await using f = partitionFixture()
  const bus = await f.start()
  const operations = createOperations({ storage: bus.storage, clock: f.clock })
  // The next renewal of its registration is then 14 seconds away.
  await f.clock.advance(16_000)
  const confirmed = []
  for (const name of ['a', 'b', 'c']) {
    await storeOf(bus, name).control.setDesiredState('contract:task', 'paused')
    await f.clock.advance(4000)
    confirmed.push((await operations.workers()).groups[0]?.pausedInstances)
  }
  expect(confirmed).toEqual([0, 0, 1])
})
