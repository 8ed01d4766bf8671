import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll } from '@jest/globals'
import { createBus, type BusOptions, type LiteBus } from '@litebus/bus'
import { defineContract, silentLogger } from '@litebus/core'
import { mysqlStorage, type MysqlStorage } from '@litebus/storage-mysql'
import { tracePaths } from '../../fixtures/workers/mysql-paths.ts'
import type { ShopDatabase } from './shop-database.ts'
import type { OpenLibrary, TestedLibrary, Work } from './tested-library.ts'
import { startWire, type Wire } from './wire.ts'

/** An application with one library and one bus. */
export interface Shop extends ShopDatabase, Omit<OpenLibrary, 'storage' | 'close'> {
  readonly bus: LiteBus<unknown>
  readonly storage: MysqlStorage<unknown>
  /** Only the connection of the library passes it. */
  readonly wire: Wire
  /** The names whose messages were leased by their own transactions. */
  readonly claimed: readonly string[]
  readonly nested: (transaction: unknown, work: Work) => Promise<unknown>
  /** Sends the message of an order. Its validation waits for `validation`. */
  readonly send: (transaction: unknown, name: string, validation?: () => Promise<unknown>) => Promise<unknown>
  /** Writes an order and sends its message. */
  readonly place: (transaction: unknown, name: string) => Promise<void>
}

const validations = new Map<string, () => Promise<unknown>>()

export const ship = defineContract<string>({
  name: 'ship',
  version: 1,
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      async validate(name) {
        const validation = validations.get(String(name))
        validations.delete(String(name))
        await validation?.()
        return { value: String(name) }
      },
    },
  },
})

/** What the work of a test throws to roll back. */
export const undone = new Error('undone')
export const fail = (): Promise<never> => Promise.reject(undone)

export const newName = (): string => randomUUID()

/** Registers the hooks that start and stop one application for the surrounding block. */
export function useShop(
  database: () => ShopDatabase,
  library: TestedLibrary,
  {
    leaseOnWrite = false,
    ...options
  }: Pick<BusOptions<unknown>, 'handlers' | 'worker'> & { readonly leaseOnWrite?: boolean } = {},
): () => Shop {
  const scope = new AsyncDisposableStack()
  let shop: Shop
  beforeAll(async () => {
    const { url } = database()
    const wire = scope.use(await startWire(url))
    const opened = scope.adopt(await library.open(wire.url), ({ close }) => close())
    const claimed: string[] = []
    const { wrap } = tracePaths((path, json = '') => {
      if (path === 'claim') claimed.push(JSON.parse(json) as string)
    })
    const storage = wrap(
      opened.storage(mysqlStorage({ connection: url, leaseOnWrite, isolation: 'read committed' })),
    )
    const bus = scope.use(createBus({ storage, logger: silentLogger, sends: [ship], ...options }))
    await bus.start()
    const send: Shop['send'] = (transaction, name, validation) => {
      if (validation !== undefined) validations.set(name, validation)
      return bus.send(ship, name, { transaction })
    }
    shop = {
      ...database(),
      nested: () => Promise.reject(new Error(`${library.name} has no savepoints`)),
      ...opened,
      ...{ bus, storage, wire, send, claimed },
      async place(transaction, name) {
        await opened.insert(transaction, name)
        await send(transaction, name)
      },
    }
  })
  afterAll(() => scope.disposeAsync())
  return () => shop
}
