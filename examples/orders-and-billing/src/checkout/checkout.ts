import { defineContract, defineJob, type JobContract, type MessageContract } from '@litebus/core'
import { defineSaga, type JobEnd, type Saga } from '@litebus/saga'
import { z } from 'zod'
import { orderId, orderPlaced } from '../contracts.ts'

const payment = z.object({ orderId, paymentId: z.string().min(1).max(100) })

/** What the payment provider reports. */
export type Payment = z.infer<typeof payment>

interface Checkout {
  readonly stage: 'unpaid' | 'paid' | 'cancelled'
  readonly payments: readonly {
    readonly id: string
    readonly refund?: 'pending' | 'succeeded' | 'failed' | 'cancelled'
  }[]
}

/** The provider can report a payment twice, and before the order has arrived here. */
export const paymentReceived: MessageContract<Payment> = defineContract({
  name: 'payment-received',
  version: 1,
  schema: payment,
})

/** A job, because it calls the provider. */
export const refund: JobContract<Payment, void> = defineJob({ name: 'refund', version: 1, schema: payment })

/** Cancels an order that is not paid within a minute. Refunds a late payment, and a second one. */
export const checkout: Saga<Checkout> = defineSaga({
  state: defineContract<Checkout>({ name: 'checkout', version: 1 }),
  timeouts: {
    unpaid(state, saga) {
      saga.complete()
      return { ...state, stage: 'cancelled' }
    },
  },
  steps: ({ start, on, onJob }) => [
    start(orderPlaced, {
      key: (order) => order.orderId,
      handle(_, saga) {
        saga.setTimeout('unpaid', { afterMs: 60_000 })
        return { stage: 'unpaid', payments: [] }
      },
    }),
    on(paymentReceived, {
      key: (received) => received.orderId,
      handle({ paymentId }, _, saga) {
        saga.complete()
        return { stage: 'paid', payments: [{ id: paymentId }] }
      },
      async late(received, state, saga) {
        if (state.payments.some(({ id }) => id === received.paymentId)) return state
        await saga.send(refund, received)
        return { ...state, payments: [...state.payments, { id: received.paymentId, refund: 'pending' }] }
      },
    }),
    onJob(refund, { handle: recordRefund, late: recordRefund }),
  ],
})

function recordRefund(job: JobEnd<Payment, void>, state: Checkout): Checkout {
  const payments = state.payments.map((one) =>
    one.id === job.message?.paymentId ? { ...one, refund: job.state } : one,
  )
  return { ...state, payments }
}
