import { expect } from '@jest/globals'
import type { HealthReport } from '@litebus/host'
import pg from 'pg'
import { createShopService, shopContracts } from '../../fixtures/workers/shop.ts'
import type { PostgresService } from '../services/index.ts'
import type { Account, Login } from './secured-broker.ts'

export const serviceNames = ['orders', 'shipping'] as const
export type ServiceName = (typeof serviceNames)[number]

/** Two services on PostgreSQL with default options. `orders` publishes, and `shipping` handles. */
export interface Deployment {
  /** Replaces the running instances. */
  deploy(login: Omit<Login, 'logger'>): Promise<void>
  /** Commits a row and its event. */
  placeOrder(): Promise<void>
  /** Throws unless each order has been handled once, in the order of its key. */
  expectShipped(): Promise<void>
  health(service: ServiceName): Promise<HealthReport>
  /** Warnings and errors. */
  readonly warnings: Readonly<Record<ServiceName, string[]>>
  /** All log lines and health reports. */
  readonly output: readonly string[]
}

/** Starts nothing before the first `deploy`. */
export async function createDeployment(
  resources: AsyncDisposableStack,
  postgres: PostgresService,
  { account, prefix }: { readonly account: Account; readonly prefix: string },
): Promise<Deployment> {
  const { url } = resources.use(await postgres.createDatabase())
  const pool = resources.adopt(new pg.Pool({ connectionString: url, max: 20 }), (own) => own.end())
  await pool.query('create table handled (id serial, handler text, key text, step int)')
  await pool.query('create table placed (key text, step int)')
  const warnings: Deployment['warnings'] = { orders: [], shipping: [] }
  const output: string[] = []
  const buses = new Map<ServiceName, ReturnType<typeof createShopService>>()
  const stop = async (): Promise<void> => {
    await Promise.all([...buses.values()].map((bus) => bus.stop()))
  }
  resources.defer(stop)
  const busOf = (name: ServiceName) => {
    const bus = buses.get(name)
    if (bus === undefined) throw new Error(`expected ${name} to be deployed`)
    return bus
  }
  const loggerOf = (name: ServiceName): Login['logger'] => {
    const info = (...line: unknown[]): void => void output.push(JSON.stringify(line))
    const warn = (...line: unknown[]): void => {
      info(...line)
      warnings[name].push(JSON.stringify(line))
    }
    return { debug: info, info, warn, error: warn }
  }
  let step = 0

  return {
    warnings,
    output,
    async deploy(login) {
      await stop()
      for (const name of serviceNames) {
        const logger = loggerOf(name)
        const transport = account.connect({ ...login, logger })
        buses.set(name, createShopService(name, { prefix, pool, transport, logger }))
      }
      await Promise.all([...buses.values()].map((bus) => bus.start()))
    },
    async placeOrder() {
      step += 1
      const order = { key: `customer-${String(step % 3)}`, step }
      const bus = busOf('orders')
      await bus.transaction(async (transaction) => {
        await transaction.query('insert into placed values ($1, $2)', [order.key, order.step])
        await bus.publish(shopContracts(prefix).placed, order, { transaction, orderingKey: order.key })
      })
    },
    async expectShipped() {
      const handled = await pool.query('select key, step from handled order by key, id')
      const placed = await pool.query('select key, step from placed order by key, step')
      expect(placed.rows).toHaveLength(step)
      expect(handled.rows).toEqual(placed.rows)
    },
    async health(name) {
      const report = await busOf(name).health()
      output.push(JSON.stringify(report))
      return report
    },
  }
}
