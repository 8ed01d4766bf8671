import { setTimeout as delay } from 'node:timers/promises'
import { createBus, defineWorkflow, type MessageBus } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineJob,
  reject,
  silentLogger,
  type JobContract,
  type Transport,
} from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { orderPlaced } from './demo-settings.ts'

const charge = defineContract<{ orderId: string }>({ name: 'invoice.charge', version: 1 })
const remind = defineContract<{ orderId: string }>({ name: 'invoice.remind', version: 1 })
const report = defineContract<{ until: string }>({ name: 'revenue.report', version: 1 })
const quote = defineJob<{ items: number }, { cents: number }>({ name: 'quote', version: 1 })
const approved = defineContract<unknown>({ name: 'refund.approved', version: 1 })

/** The workflow of a refund, which waits for an approval. */
export const refund: JobContract<{ orderId: string }, string> = defineJob({ name: 'refund', version: 1 })

const refundOrder = defineWorkflow({
  contract: refund,
  onCancel: 'stop',
  async handle({ orderId }, { step, receive }) {
    const cents = await step('look up', () => 4200)
    const approval = await receive('approval', approved, { timeoutMs: 86_400_000 })
    if (approval.state !== 'received') return 'not approved'
    return step('pay back', () => `${String(cents)} cents for ${orderId}`)
  },
})

/**
 * The billing service of the console demo. Each of `failsOnce` becomes a dead letter whose redrive succeeds. An order in
 * a foreign currency fails again when it is redriven.
 */
export function createBilling(
  connection: string,
  transport: Transport,
  failsOnce: Set<string>,
): MessageBus<PostgresTransaction> {
  const issueInvoice = defineHandler({
    contract: orderPlaced,
    async handle({ orderId, currency }, context) {
      if (typeof currency === 'string')
        return reject({ code: 'UNKNOWN_CURRENCY', reason: `no exchange rate for ${currency}` })
      if (failsOnce.delete(orderId))
        return reject({ code: 'TAX_RATE_MISSING', reason: `the tax service has no rate for ${orderId}` })
      await context.send(charge, { orderId })
      await context.schedule(remind, { orderId }, { key: orderId, afterMs: 300_000 })
      return undefined
    },
  })
  const chargeCard = defineHandler({
    contract: charge,
    group: 'payments',
    async handle({ orderId }, { attempt }) {
      await delay(Math.random() * 1500)
      if (attempt === 1 && orderId.endsWith('9')) throw new Error('the payment provider answered 503')
    },
  })
  return createBus({
    service: 'billing',
    storage: postgresStorage({ connection }),
    transport,
    handlers: [
      issueInvoice,
      chargeCard,
      refundOrder,
      defineHandler({ contract: quote, handle: ({ items }) => ({ cents: 1400 * items }) }),
      defineHandler({ contract: remind, handle: () => undefined }),
      defineHandler({ contract: report, handle: () => undefined }),
    ],
    schedules: [
      { contract: report, cron: '* * * * *', missed: 'once', message: (at) => ({ until: at.toISOString() }) },
    ],
    // The failures are intended, and would scroll the URL of the console away.
    logger: silentLogger,
  })
}
