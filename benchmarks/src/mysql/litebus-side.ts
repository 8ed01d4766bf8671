import { createBus, type BusStorage } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
} from '@litebus/core'
import { insertInvoice, insertOrder, type Order, type Queue, type Setting } from './side.ts'

/** What the transactions of both storages have in common. */
interface Transaction {
  query(text: string): Promise<unknown>
}

const contract = defineContract<Order>({ name: 'order', version: 1 })

/** A bus with default options, except for `ofStorage`. While a worker runs, its own bus sends, as in a service that does both. */
export async function liteBus(
  { url: connection, onStart }: Setting,
  isTransactional: boolean,
  ofStorage: object,
): Promise<Queue> {
  const isMysql = connection.startsWith('mysql:')
  const open: (options: { connection: string }) => unknown = isMysql
    ? (await import('@litebus/storage-mysql')).mysqlStorage
    : (await import('@litebus/storage-postgres')).postgresStorage
  const handler = isTransactional
    ? defineTransactionalHandler<Order, Transaction>({
        contract,
        async handle(order, { transaction }) {
          onStart(order)
          await transaction.query(insertInvoice(order))
        },
      })
    : defineHandler({ contract, handle: onStart })
  const create = () =>
    createBus({
      storage: open({
        connection,
        ...(isMysql && { isolation: 'read committed' }),
        ...ofStorage,
      }) as BusStorage<Transaction>,
      handlers: [handler],
      logger,
    })
  const unstarted = create()
  await unstarted.prepare()
  let bus = unstarted
  return {
    send: (order) =>
      bus.transaction(async (transaction) => {
        await transaction.query(insertOrder(order))
        await bus.send(contract, order, { transaction })
      }),
    async work() {
      const worker = create()
      await worker.start()
      bus = worker
      return () => {
        bus = unstarted
        return worker.stop()
      }
    },
  }
}
