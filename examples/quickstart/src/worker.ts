import { createBus } from '@litebus/bus'
import { postgresStorage } from '@litebus/storage-postgres'
import { invoiceHandler } from './billing.ts'
import { runWorker, tell } from './worker-news.ts'

const { DATABASE_URL: connection, HANG_ON: hangOn, KNOWS_CURRENCY: knownCurrency } = process.env
const onBegin = (orderId: string, attempt: number): void => {
  tell({ kind: 'began', orderId, attempt })
}

const bus = createBus({
  service: 'billing',
  storage: postgresStorage({ connection }),
  handlers: [invoiceHandler({ hangOn, knownCurrency, onBegin })],
})

await runWorker(bus)
