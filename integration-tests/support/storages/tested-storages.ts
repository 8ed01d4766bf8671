import type { BusStorage } from '@litebus/bus'
import { memoryStorage } from '@litebus/storage-memory'
import { testDatabase, type DatabaseKind } from './test-database.ts'

export type StorageKind = 'memory' | DatabaseKind

/**
 * The storages on which the features of the bus are tested: `describe.each(storageKinds)`. `pnpm test` needs no MySQL, so
 * two areas run the same files again, with other kinds in `LITEBUS_TEST_STORAGES`.
 */
export const storageKinds = (process.env.LITEBUS_TEST_STORAGES?.split(',') ?? [
  'memory',
  'PostgreSQL',
]) as readonly StorageKind[]

/** For tests that run on one storage: memory, or the first kind of that variable. */
export const storageKind: StorageKind = storageKinds[0] ?? 'memory'

/** For tests that run on one database: PostgreSQL, or the first database of that variable. */
export const databaseKind: DatabaseKind = storageKinds.find((kind) => kind !== 'memory') ?? 'PostgreSQL'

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
  const database = await testDatabase(kind, service && `litebus_${service}`)
  return {
    open: () => database.open(),
    forTestBus: () => ({ storage: database.open() }),
    [Symbol.asyncDispose]: () => database[Symbol.asyncDispose](),
  }
}
