import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import {
  readQuickStart,
  runQuickStart,
  type QuickStartProject,
} from '../../../support/readmes/quick-start.ts'
import { prismaClient, readTransactionExamples } from '../../../support/readmes/transaction-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const transactionExamples = await readTransactionExamples()

let project: ExampleProject

beforeAll(async () => {
  project = await createExampleProject()
  await Promise.all([...transactionExamples, prismaClient].map((example) => project.add(example)))
})

afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

await describeWithServices('the how-to for transactions of libraries', ['postgres'], ({ postgres }) => {
  const programs = transactionExamples.filter(({ runnable }) => runnable)

  test('stores an order and its message with each of them', async () => {
    await using database = await postgres.createDatabase()
    await using storage = postgresStorage({ connection: database.url, listen: false })
    await storage.schema.migrate()
    const pool = new pg.Pool({ connectionString: database.url })
    await pool.query('create table orders (id text primary key)')
    for (const { name } of programs) await project.run(name, { DATABASE_URL: database.url })
    const { rows } = await pool.query('select id from orders')
    await pool.end()
    expect(rows).toHaveLength(7)
    expect((await storage.outbox.query({})).records).toHaveLength(7)
  }, 60_000)
})

await describeWithServices('the quick start of the repository', ['postgres', 'rabbitmq'], (services) => {
  test('carries an order through PostgreSQL and RabbitMQ to one invoice', async () => {
    const quickStart: QuickStartProject = {
      add: (name, code) => project.add({ name, code }),
      run: (name, env) => project.run(name, env),
    }
    expect(await runQuickStart(await readQuickStart(), quickStart, services)).toEqual(['7'])
  }, 60_000)
})
