import { createBus } from '@litebus/bus'
import { defineHandler, isLiteBusError } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import fastify from 'fastify'
import { openTransport } from '../service/broker.ts'
import { readConfig } from '../service/config.ts'
import { jsonLogger } from '../service/json-logger.ts'
import { openPool } from '../service/open-pool.ts'
import { runService } from '../service/run-service.ts'
import { checkout, paymentReceived, refund, type Payment } from './checkout.ts'

const config = readConfig(process.env, 3003)
const logger = jsonLogger('checkout')
const pool = openPool({ url: config.databaseUrl, max: 10, logger })

/** The example has no payment provider, so it logs the call. */
const refundHandler = defineHandler({
  contract: refund,
  handle(_, { messageId }) {
    logger.info('refund', { idempotencyKey: messageId })
  },
})

const bus = createBus({
  service: 'checkout',
  storage: postgresStorage({ pool, logger }),
  transport: openTransport(config, pool, logger),
  sagas: [checkout],
  handlers: [refundHandler],
  worker: { leaseMs: config.leaseMs },
  shutdownBudgetMs: config.shutdownMs,
  logger,
})

const app = fastify()
app.post<{ Body: Payment }>('/payments', async ({ body }, reply) => {
  try {
    const receipt = await bus.send(paymentReceived, body)
    return await reply.code(202).send(receipt)
  } catch (error) {
    if (!isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
    return reply.code(400).send({ error: error.message })
  }
})
app.get<{ Params: { orderId: string } }>('/checkouts/:orderId', async ({ params }, reply) => {
  const instance = await bus.readSaga(checkout, params.orderId)
  return instance?.state ?? reply.code(404).send({ error: 'expected a known order' })
})

await runService({ bus, app, pool, config, logger })
