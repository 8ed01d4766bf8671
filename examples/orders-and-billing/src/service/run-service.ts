import { asyncApiOf, type MessageBus } from '@litebus/bus'
import type { Logger } from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import type { FastifyInstance } from 'fastify'
import type { Pool } from 'pg'
import type { ServiceConfig } from './config.ts'

interface Service {
  readonly bus: MessageBus<PostgresTransaction>
  readonly app: FastifyInstance
  readonly pool: Pool
  readonly createTables?: (pool: Pool) => Promise<void>
  readonly config: ServiceConfig
  readonly logger: Logger
}

/** Runs a bus and its HTTP server until SIGTERM or SIGINT. The exit code is 1 if the start fails or the stop times out. */
export async function runService({ bus, app, pool, createTables, config, logger }: Service): Promise<void> {
  if (process.argv.includes('--asyncapi')) {
    process.stdout.write(`${JSON.stringify(asyncApiOf(bus), null, 2)}\n`)
    return
  }
  app.get('/health/live', () => ({ status: 'up' }))
  app.get('/health/ready', async (_request, reply) => {
    const report = await bus.health()
    return reply.code(report.status === 'up' ? 200 : 503).send(report)
  })

  try {
    await createTables?.(pool)
    await bus.start()
    logger.info('listening', { url: await app.listen({ host: '127.0.0.1', port: config.port }) })
    const { outcome, elapsedMs } = await bus.run({ beforeStop: () => close(app, config.shutdownMs / 4) })
    logger.info('stopped', { outcome, elapsedMs: Math.round(elapsedMs) })
  } catch (error) {
    logger.error('could not start', { error: error instanceof Error ? error.message : String(error) })
    process.exitCode = 1
    await bus.stop()
  } finally {
    await pool.end()
  }
}

/** Lets open requests finish, but disconnects slow clients after `graceMs`. */
async function close(app: FastifyInstance, graceMs: number): Promise<void> {
  const grace = setTimeout(() => {
    app.server.closeAllConnections()
  }, graceMs)
  try {
    await app.close()
  } finally {
    clearTimeout(grace)
  }
}
