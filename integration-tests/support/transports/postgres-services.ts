import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { postgresTransport } from '@litebus/transport-postgres'
import pg from 'pg'
import { litebus } from '../../../packages/cli/test/run-litebus.ts'
import { postgres } from '../services/index.ts'

export const placed = defineContract<number>({ name: 'placed', version: 1, stream: 'orders' })
export const charge = defineContract<number>({ name: 'charge', version: 1, receiver: 'billing' })

type Options = Partial<BusOptions<PostgresTransaction>>

/** A database for the services orders and billing, which by default also carries their messages. */
export async function openServices() {
  const scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase('litebus_orders'))
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (own) => own.end())
  const warnings: string[] = []
  const warn = (...line: unknown[]): void => void warnings.push(JSON.stringify(line))
  const logger = { ...silentLogger, warn, error: warn }
  const handled: number[] = []
  const handlers = [placed, charge].map((contract) =>
    defineHandler({ contract, handle: (n) => void handled.push(n) }),
  )
  const start = async (options: Options) => {
    const bus = scope.use(createBus({ storage: postgresStorage({ connection: url }), logger, ...options }))
    await bus.start()
    return bus
  }
  const transport = () => postgresTransport({ connection: url, logger })
  return Object.assign(scope, {
    url,
    pool,
    warnings,
    handled,
    start,
    orders: (more?: Options) =>
      start({ service: 'orders', publishes: [placed], sends: [charge], transport: transport(), ...more }),
    billing: (more?: Options) => start({ service: 'billing', handlers, transport: transport(), ...more }),
    cli: (line: string) => litebus(line.split(' '), { env: { LITEBUS_DATABASE_URL: url } }),
  })
}
