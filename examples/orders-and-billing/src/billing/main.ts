import { createBus } from '@litebus/bus'
import { postgresStorage } from '@litebus/storage-postgres'
import fastify from 'fastify'
import { openTransport } from '../service/broker.ts'
import { readConfig } from '../service/config.ts'
import { jsonLogger } from '../service/json-logger.ts'
import { openPool } from '../service/open-pool.ts'
import { runService } from '../service/run-service.ts'
import { createBillingTables, invoiceHandler } from './invoices.ts'

const config = readConfig(process.env, 3002)
const logger = jsonLogger('billing')
const pool = openPool({ url: config.databaseUrl, max: 20, logger })

const bus = createBus({
  service: 'billing',
  storage: postgresStorage({ pool, logger }),
  transport: openTransport(config, pool, logger),
  handlers: [invoiceHandler(pool)],
  maxMessageBytes: 1024 * 1024,
  worker: { leaseMs: config.leaseMs },
  shutdownBudgetMs: config.shutdownMs,
  logger,
})

await runService({ bus, app: fastify(), pool, createTables: createBillingTables, config, logger })
