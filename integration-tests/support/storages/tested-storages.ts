import type { BusStorage } from '@litebus/bus'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { mariadb, mysql, postgres } from '../services/services.ts'

export type StorageKind = 'memory' | 'PostgreSQL' | 'MySQL' | 'MariaDB'

/**
 * The storages on which the features of the bus are tested: `describe.each(storageKinds)`. `pnpm test` needs no MySQL, so
 * the area `mysql` runs the same files again, with other kinds in `LITEBUS_TEST_STORAGES`.
 */
export const storageKinds = (process.env.LITEBUS_TEST_STORAGES?.split(',') ?? [
  'memory',
  'PostgreSQL',
]) as readonly StorageKind[]

/** Whether a storage of this kind can be a partition. */
export const canPartition = (kind: StorageKind): boolean => kind === 'memory' || kind === 'PostgreSQL'

/** The data of one test, empty at first. */
export interface TestStorage extends AsyncDisposable {
  /** Opens a storage on the data, as each instance of a service does. */
  readonly open: () => BusStorage<unknown>
  /** Options of `createTestBus`. None in memory, where the test bus brings a storage that follows its clock. */
  readonly forTestBus: () => { readonly storage?: BusStorage<unknown> }
}

/** `service` is the name of the bus, if it has one. What is not disposed of ends with the test command. */
export async function testStorage(kind: StorageKind, service?: string): Promise<TestStorage> {
  if (kind === 'memory') {
    const memory = memoryStorage()
    return {
      open: () => memory.another(),
      forTestBus: () => ({}),
      [Symbol.asyncDispose]: () => memory[Symbol.asyncDispose](),
    }
  }
  const { database, open } = await (kind === 'PostgreSQL' ? onPostgres(service) : onMysql(kind, service))
  return {
    open,
    forTestBus: () => ({ storage: open() }),
    [Symbol.asyncDispose]: () => database[Symbol.asyncDispose](),
  }
}

async function onPostgres(service: string | undefined) {
  const database = await (await postgres()).migratedDatabase(service && `litebus_${service}`)
  return { database, open: () => postgresStorage({ connection: database.url }) }
}

async function onMysql(kind: 'MySQL' | 'MariaDB', service: string | undefined) {
  const { mysqlStorage } = await import('@litebus/storage-mysql')
  const server = await (kind === 'MySQL' ? mysql() : mariadb())
  const database = await server.migratedDatabase(service && `litebus_${service}_`)
  return { database, open: () => mysqlStorage({ connection: database.url }) }
}
