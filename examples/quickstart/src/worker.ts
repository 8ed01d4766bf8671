import { createBus } from '@litebus/bus'
import { postgresStorage } from '@litebus/storage-postgres'
import { invoiceHandler } from './billing.ts'

/** What a worker tells the process that started it. */
export type WorkerNews =
  { readonly kind: 'ready' } | { readonly kind: 'began'; readonly orderId: string; readonly attempt: number }

const tell = (news: WorkerNews): void => {
  process.send?.(news)
}
const { DATABASE_URL: connection, HANG_ON: hangOn, KNOWS_CURRENCY: knownCurrency } = process.env
const onBegin = (orderId: string, attempt: number): void => {
  tell({ kind: 'began', orderId, attempt })
}

const bus = createBus({
  service: 'billing',
  storage: postgresStorage({ connection }),
  handlers: [invoiceHandler({ hangOn, knownCurrency, onBegin })],
})

// Whoever started this process is gone: nobody would end it any more.
process.once('disconnect', () => process.exit(1))
await bus.start()
tell({ kind: 'ready' })
await bus.run()
process.channel?.unref()
