/* Runs the programs of the previous release's manual on the current packages. */
import { join } from 'node:path'
import { afterAll, expect, it } from '@jest/globals'
import {
  examplesAt,
  examplesWithout,
  manual,
  specialPages,
} from '../../../support/compatibility/previous-manual.ts'
import { addExampleApplications } from '../../../support/compatibility/released-examples.ts'
import { orderAndBill, orders } from '../../../support/processes/order-and-bill.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import {
  readQuickStart,
  runQuickStart,
  type QuickStartProject,
} from '../../../support/readmes/quick-start.ts'
import { runTransactionExamples } from '../../../support/readmes/transaction-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { mysql } from '../../../support/services/services.ts'

const project = await createExampleProject()
afterAll(async () => {
  await project[Symbol.asyncDispose]()
})
await addExampleApplications(project, manual)
const examples = await examplesWithout(...Object.values(specialPages))
for (const example of examples) await project.add(example)

it.each(examples.filter(({ runnable }) => runnable))('$name prints what its page shows', async (example) => {
  expect(await project.run(example.name)).toBe(example.output ?? '')
})

it.each((await examplesAt(specialPages.mysql)).filter(({ runnable }) => runnable))(
  '$name prints what its page shows on MySQL',
  async (example) => {
    await using database = await (await mysql()).createDatabase()
    await project.add(example)
    expect(await project.run(example.name, { MYSQL_URL: database.url })).toBe(example.output)
  },
  120_000,
)

/** These write to a database, and end by themselves. */
const onPostgres = [
  'README/shop',
  'docs-start-tutorial/jobs',
  'docs-start-tutorial/trial',
  'docs-choosing-from-bullmq/search',
  'docs-choosing-from-pg-boss/sync',
  'docs-choosing-from-an-outbox/orders',
]

await describeWithServices('with servers,', ['postgres', 'rabbitmq', 'startPostgresNode'], (services) => {
  it.each(onPostgres)('%s prints what its page shows', async (name) => {
    await using database = await services.postgres.createDatabase()
    const { output } = examples.find((one) => one.name === name) ?? {}
    expect(await project.run(name, { DATABASE_URL: database.url })).toBe(output)
  })

  it('the example of a workflow prints what it prints on its own packages', async () => {
    await using released = await createExampleProject(manual.folder)
    await addExampleApplications(released, manual)
    const printed = await released.run('quickstart/src/workflow')
    expect(printed).toContain('succeeded')
    expect(await project.run('quickstart/src/workflow')).toBe(printed)
  }, 120_000)

  it('the components carry an order to its invoice', async () => {
    const quickStart: QuickStartProject = {
      add: (name, code) => project.add({ name, code }),
      run: (name, env) => project.run(name, env),
    }
    const code = await readQuickStart(join(manual.folder, specialPages.components))
    expect(await runQuickStart(code, quickStart, services)).toEqual(['7'])
  })

  it('each ORM stores an order and its message', async () => {
    const place = { schema: 'litebus_shop', axis: 'inbox' } as const
    expect(
      await runTransactionExamples(await examplesAt(specialPages.orms), services.postgres, place),
    ).toEqual({
      orders: 8,
      messages: 8,
    })
  }, 120_000)

  it('two services bill every order once', async () => {
    await using vhost = await services.rabbitmq.createVhost()
    const example = `${project.folder}/src/orders-and-billing`
    expect(await orderAndBill(services.postgres, { AMQP_URL: vhost.url }, example)).toBe(orders)
  })

  // The program compares each of its counts with the expected value, and exits with 1 if any differs.
  it('the quickstart loses nothing', async () => {
    await expect(project.run('quickstart/src/main', {}, 170_000)).resolves.toContain('lost 0')
  }, 180_000)
})
