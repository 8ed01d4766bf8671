import { createBus } from '@litebus/bus'
import { postgresStorage } from '@litebus/storage-postgres'
import { orderPlaced } from '../contracts.ts'
import { openTransport } from '../service/broker.ts'
import { readConfig } from '../service/config.ts'
import { jsonLogger } from '../service/json-logger.ts'
import { openPool } from '../service/open-pool.ts'
import { publishTwice } from '../service/publish-twice.ts'
import { runService } from '../service/run-service.ts'
import { orderApp } from './order-app.ts'
import { createOrderTable } from './place-order.ts'

const config = readConfig(process.env, 3001)
const logger = jsonLogger('orders')
const pool = openPool({ url: config.databaseUrl, max: 10, logger })
const transport = openTransport(config, pool, logger)

const bus = createBus({
  service: 'orders',
  storage: postgresStorage({ pool, logger }),
  transport: config.publishTwice ? publishTwice(transport) : transport,
  publishes: [orderPlaced],
  maxMessageBytes: 1024 * 1024,
  requireTransaction: true,
  relay: { leaseMs: config.leaseMs },
  shutdownBudgetMs: config.shutdownMs,
  logger,
})

await runService({ bus, app: orderApp(bus), pool, createTables: createOrderTable, config, logger })
