import { fileURLToPath } from 'node:url'
import pg from 'pg'
import type { PostgresService, RabbitmqService } from '../services/index.ts'
import { readExamples } from './read-examples.ts'

export interface QuickStartProject {
  /** Adds a program beside the others. */
  readonly add: (name: string, code: string) => Promise<unknown>
  /** Runs one to its end. */
  readonly run: (name: string, env: Readonly<Record<string, string>>) => Promise<unknown>
}

const placeOneOrder = `
import { ingress, placeOrder, pool, relay, worker } from './quick-start.ts'
const client = await pool.connect()
await client.query('begin')
await placeOrder(client, '7')
await client.query('commit')
client.release()
while ((await pool.query('select from invoices')).rowCount === 0)
  await new Promise((resolve) => setTimeout(resolve, 50))
await Promise.all([relay.stop(), ingress.stop(), worker.stop()])
process.exit()
`

/** The program that assembles the components itself. */
export async function readQuickStart(
  readme: string = fileURLToPath(new URL('../../../docs/guides/components.md', import.meta.url)),
): Promise<string> {
  const [example, ...others] = (await readExamples(readme, 'readme')).filter(({ runnable }) => runnable)
  if (example === undefined || others.length > 0)
    throw new Error(`expected one runnable example in ${readme}, found ${String(others.length)} more or none`)
  return example.code
}

/** Runs the quick start in a project with one order, and returns the orders that were invoiced. */
export async function runQuickStart(
  code: string,
  project: QuickStartProject,
  services: { readonly postgres: PostgresService; readonly rabbitmq: RabbitmqService },
): Promise<readonly string[]> {
  await using database = await services.postgres.createDatabase()
  await using vhost = await services.rabbitmq.createVhost()
  const pool = new pg.Pool({ connectionString: database.url })
  try {
    await pool.query('create table orders (order_id text); create table invoices (order_id text)')
    await project.add('quick-start', `${code}\nexport { pool }\n`)
    await project.add('place-one-order', placeOneOrder)
    await project.run('place-one-order', { DATABASE_URL: database.url, AMQP_URL: vhost.url })
    const { rows } = await pool.query<{ order_id: string }>('select order_id from invoices')
    return rows.map((row) => row.order_id)
  } finally {
    await pool.end()
  }
}
