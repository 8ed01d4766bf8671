import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineTransactionalHandler, type TransactionalContext } from '@litebus/core'
import { mysqlStorage, type MysqlStorageOptions, type MysqlTransaction } from '@litebus/storage-mysql'

/** The prefix of the shop's tables. */
export const shopPrefix = 'litebus_shop_'

export const shipOrder = defineContract<{ id: string; note?: string }>({ name: 'order.ship', version: 1 })

export interface ShopOptions extends Partial<BusOptions<MysqlTransaction>> {
  /** The work of the handler. */
  readonly ship?: (id: string, context: TransactionalContext<MysqlTransaction>) => Promise<unknown>
}

/** A service on MySQL with one transactional handler. `shipped` lists the runs of that handler which have returned. */
export function mysqlShop(options: MysqlStorageOptions, { ship, ...ofBus }: ShopOptions = {}) {
  const shipped: string[] = []
  const handler = defineTransactionalHandler({
    contract: shipOrder,
    async handle({ id }, context: TransactionalContext<MysqlTransaction>) {
      await ship?.(id, context)
      shipped.push(id)
    },
  })
  const storage = mysqlStorage({ isolation: 'read committed', ...options })
  const bus = createBus({ service: 'shop', storage, handlers: [handler], ...ofBus })
  return {
    bus,
    shipped,
    [Symbol.asyncDispose]: async () => {
      await bus.stop()
    },
  }
}
