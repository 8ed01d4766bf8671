/* A worker of the billing service, with the faults that the demonstration asks for. */
import { createBus } from '@litebus/bus'
import { handlersFor, reject } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { orderPlaced } from '../demo-settings.ts'
import { runWorker, tell } from '../worker-news.ts'

const { MYSQL_URL: connection, PREFIX: prefix = '', HANG_ON: hangOn, KNOWS_CURRENCY: known } = process.env
const storage = mysqlStorage({ connection, tablePrefix: `${prefix}billing_`, isolation: 'read committed' })

const issueInvoice = handlersFor(storage).defineTransactionalHandler({
  contract: orderPlaced,
  async handle({ orderId, currency }, { attempt, transaction }) {
    if (currency !== undefined && currency !== known) return reject({ code: 'UNKNOWN_CURRENCY' })
    await transaction.query('INSERT INTO ?? VALUES (?)', [`${prefix}invoices`, orderId])
    tell({ kind: 'began', orderId, attempt })
    // Stands for a slow call in the middle of the work; the process is killed while it waits here.
    if (orderId === hangOn) await new Promise(() => setInterval(() => undefined, 1000))
    return undefined
  },
})

await runWorker(createBus({ service: 'billing', storage, handlers: [issueInvoice] }))
