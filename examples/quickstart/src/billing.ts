import {
  defineTransactionalHandler,
  reject,
  type AnyMessageHandler,
  type TransactionalContext,
} from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { orderPlaced } from './demo-settings.ts'

interface Behavior {
  /** The order whose handler never finishes. */
  readonly hangOn?: string | undefined
  /** The foreign currency that this version accepts. */
  readonly knownCurrency?: string | undefined
  readonly onBegin?: (orderId: string, attempt: number) => void
}

/** The handler of the billing service, with the faults that the demonstration asks for. */
export function invoiceHandler({
  hangOn,
  knownCurrency,
  onBegin,
}: Behavior = {}): AnyMessageHandler<PostgresTransaction> {
  return defineTransactionalHandler({
    contract: orderPlaced,
    name: 'issue-invoice',
    async handle(
      { orderId, currency },
      { messageId, attempt, transaction }: TransactionalContext<PostgresTransaction>,
    ) {
      onBegin?.(orderId, attempt)
      if (currency !== undefined && currency !== knownCurrency) return reject({ code: 'UNKNOWN_CURRENCY' })
      await transaction.query(
        'insert into quickstart_effects (message_id, order_id, attempt) values ($1, $2, $3)',
        [messageId, orderId, attempt],
      )
      // Stands for a slow call in the middle of the work; the process is killed while it waits here.
      if (orderId === hangOn) await new Promise(() => setInterval(() => undefined, 1000))
      return undefined
    },
  })
}
