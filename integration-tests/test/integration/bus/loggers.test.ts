import { afterEach, expect, it, jest } from '@jest/globals'
import { createBus, partitionedStorage, type BusStorage } from '@litebus/bus'
import { defineContract, silentLogger, type Logger } from '@litebus/core'
import { citusStorage } from '@litebus/storage-citus'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { drizzleStorage } from '@litebus/storage-postgres/drizzle'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { postgresTransport } from '@litebus/transport-postgres'
import { postgres } from '../../../support/services/index.ts'

const ship = defineContract<number>({ name: 'ship', version: 1 })
/** Causes a warning when a storage or transport is created. Nothing connects to it. */
const connection = 'postgres://app@127.0.0.1:1/main?target_session_attrs=read-write'
const warning = expect.stringContaining('settings that pg ignores')

function recording() {
  const lines: string[] = []
  const record = (line: string) => void lines.push(line)
  return { lines, logger: { ...silentLogger, warn: record, error: record } satisfies Logger }
}
const watchConsole = () => jest.spyOn(console, 'warn').mockImplementation(() => undefined)
afterEach(() => {
  jest.restoreAllMocks()
})

it.each<readonly [string, () => object]>([
  ['a storage', () => ({ storage: postgresStorage({ connection }) })],
  ['a storage behind an adapter', () => ({ storage: drizzleStorage(postgresStorage({ connection })) })],
  [
    'a partition',
    () => ({
      storage: partitionedStorage({
        partitions: {
          eu: postgresStorage({ connection: 'postgres://127.0.0.1:1/eu' }),
          us: postgresStorage({ connection }),
        },
        home: 'eu',
        partitionOf: () => 'us',
      }),
    }),
  ],
  ['a Citus storage', () => ({ storage: citusStorage({ connection, partitions: 2 }) })],
  ['a transport', () => ({ transport: postgresTransport({ connection }) })],
])('gives the logger of a bus to %s that has none', async (_, parts) => {
  const onConsole = watchConsole()
  const { lines, logger } = recording()
  createBus({ service: 'shop', storage: memoryStorage(), sends: [ship], logger, ...parts() })
  await Promise.resolve()
  expect(lines).toEqual([warning])
  expect(onConsole).not.toHaveBeenCalled()
})

it('leaves a storage its own logger', () => {
  const [own, ofBus] = [recording(), recording()]
  createBus({
    storage: postgresStorage({ connection, logger: own.logger }),
    sends: [ship],
    logger: ofBus.logger,
  })
  expect([own.lines, ofBus.lines]).toEqual([[warning], []])
})

it('lets a storage write to the console if its bus has no logger either', async () => {
  const onConsole = watchConsole()
  createBus({ storage: postgresStorage({ connection }), sends: [ship] })
  await Promise.resolve()
  expect(onConsole.mock.calls).toEqual([[warning, expect.any(String)]])
})

it('offers its logger to the storages and transports of other authors', () => {
  const { lines, logger } = recording()
  const adoptLogger = (given: Logger) => {
    given.warn('adopted')
  }
  const storage: BusStorage<unknown> = { ...memoryStorage(), adoptLogger }
  createBus({
    service: 'shop',
    storage,
    transport: { ...memoryTransport({ broker: memoryBroker() }), adoptLogger },
    sends: [ship],
    logger,
  })
  expect(lines).toEqual(['adopted', 'adopted'])
})

it('gets the later lines of a storage too', async () => {
  await using database = await (await postgres()).createDatabase()
  const { lines, logger } = recording()
  const storage = postgresStorage({ connection: database.url })
  await using bus = createBus({ service: 'shop', storage, sends: [ship], logger })
  await bus.start()
  const transaction = await storage.transaction((lent) => Promise.resolve(lent))
  await bus.send(ship, 1, { transaction }).catch(() => undefined)
  expect(lines).toEqual([expect.stringMatching(/message dropped|written after its transaction/u)])
})
