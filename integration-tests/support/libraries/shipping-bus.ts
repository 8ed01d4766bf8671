import { createBus, type BusStorage } from '@litebus/bus'
import { defineContract, silentLogger, type MessageHandler } from '@litebus/core'
import { postgresStorage, type PostgresStorage } from '@litebus/storage-postgres'
import type pg from 'pg'

export const ship = defineContract<string>({ name: 'ship', version: 1 })

/** Returns a function that starts a bus on the emptied inbox of a migrated database, and records its storage's warnings. */
export function shippingOn(pool: pg.Pool, url: string) {
  return async function start<T>(
    wrap: (plain: PostgresStorage) => BusStorage<T>,
    handlers: MessageHandler<string, T>[] = [],
  ) {
    await pool.query('delete from litebus.inbox_queue; delete from litebus.inbox_message')
    const warnings: string[] = []
    const logger = { ...silentLogger, warn: (line: string) => warnings.push(line) }
    const bus = createBus({
      storage: wrap(postgresStorage({ connection: url, logger })),
      logger: silentLogger,
      sends: [ship],
      handlers,
    })
    await bus.start()
    return {
      bus,
      warnings,
      send: (id: string, transaction: unknown) => bus.send(ship, id, { transaction: transaction as T }),
      async shipped(): Promise<unknown[]> {
        const { rows } = await pool.query<{ id: string }>(
          "select convert_from(body, 'UTF8')::json as id from litebus.inbox_message where contract_name = 'ship' order by seq",
        )
        return rows.map(({ id }) => id)
      },
      [Symbol.asyncDispose]: () => bus[Symbol.asyncDispose](),
    }
  }
}
