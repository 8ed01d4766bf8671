import { createBus } from '@litebus/bus'
import { postgresStorage } from '@litebus/storage-postgres'
import { readConfig } from '../service/config.ts'
import { jsonLogger } from '../service/json-logger.ts'
import { openPool } from '../service/open-pool.ts'
import { runService } from '../service/run-service.ts'
import { createReportApp } from './report-app.ts'
import { writeReport } from './report.ts'

const config = readConfig(process.env, 3004)
const logger = jsonLogger('reports')
const pool = openPool({ url: config.databaseUrl, max: 10, logger })

const bus = createBus({
  service: 'reports',
  storage: postgresStorage({ pool, logger }),
  handlers: [writeReport],
  groups: { model: { rateLimit: { max: 2, perMs: 1000 }, stepsOnly: true } },
  worker: { leaseMs: config.leaseMs },
  shutdownBudgetMs: config.shutdownMs,
  logger,
})

await runService({ bus, app: createReportApp(bus), pool, config, logger })
