import type { BusStorage } from '@litebus/bus'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgres } from '../services/services.ts'

/** The storages on which the features of the bus are tested: `describe.each(storageKinds)`. */
export const storageKinds = ['memory', 'PostgreSQL'] as const

export type StorageKind = (typeof storageKinds)[number]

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
  const database = await (await postgres()).migratedDatabase(service && `litebus_${service}`)
  const open = () => postgresStorage({ connection: database.url })
  return {
    open,
    forTestBus: () => ({ storage: open() }),
    [Symbol.asyncDispose]: () => database[Symbol.asyncDispose](),
  }
}
