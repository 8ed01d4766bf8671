import { fileURLToPath } from 'node:url'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import type { PostgresService } from '../services/services.ts'
import { createExampleProject } from './example-project.ts'
import { examplesOf, type Example } from './read-examples.ts'

const pathOf = (file: string): string => fileURLToPath(new URL(file, import.meta.url))

/** The blocks of the pages on ORMs. Each runnable one writes an order and its message to the database that it is given. */
export function readTransactionExamples(): Promise<readonly Example[]> {
  return examplesOf(['docs/guides/transactions.md', 'examples/orms/README.md'])
}

/** Stands in for the client that Prisma generates in a user's project. */
export const prismaClient: Pick<Example, 'name' | 'code'> = {
  name: 'generated/prisma/client',
  code: `export * from '${pathOf('../libraries/prisma-client.ts')}'`,
}

/** Runs the runnable blocks on one new database, and counts the rows that they stored. */
export async function runTransactionExamples(
  examples: readonly Example[],
  postgres: PostgresService,
  { schema, axis }: { readonly schema: string; readonly axis: 'inbox' | 'outbox' } = {
    schema: 'litebus',
    axis: 'outbox',
  },
): Promise<{ readonly orders: number; readonly messages: number }> {
  await using project = await createExampleProject()
  await project.add(prismaClient)
  await using database = await postgres.createDatabase()
  await using storage = postgresStorage({ connection: database.url, schema, listen: false })
  await storage.schema.migrate()
  const pool = new pg.Pool({ connectionString: database.url })
  try {
    await pool.query('create table orders (id text primary key)')
    for (const example of examples.filter(({ runnable }) => runnable)) {
      await project.add(example)
      await project.run(example.name, { DATABASE_URL: database.url })
    }
    const { rows } = await pool.query('select id from orders')
    return { orders: rows.length, messages: (await storage[axis].query({})).records.length }
  } finally {
    await pool.end()
  }
}
