import type { BusStorage } from '@litebus/bus'
import { memoryStorage } from '@litebus/storage-memory'
import { pick, spread, testRun } from '../spread.ts'
import { testDatabase, type DatabaseKind } from './test-database.ts'

export type StorageKind = 'memory' | DatabaseKind

/** The storages on which the features of the bus are tested: `describe.each(storageKinds)`. A case runs in memory and on one database. */
export const storageKinds: readonly StorageKind[] = testRun?.hasTools
  ? ['memory', ...spread<DatabaseKind>(['PostgreSQL', 'MySQL', 'MariaDB'], { PostgreSQL: 2 })]
  : ['memory', 'PostgreSQL']

/** For a file whose tests run on one storage. */
export const storageKind: StorageKind = pick(['memory', 'MySQL', 'memory', 'MariaDB'])

/** For a file whose tests run on one database. */
export const databaseKind: DatabaseKind = pick(['PostgreSQL', 'MySQL', 'PostgreSQL', 'MariaDB'])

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
