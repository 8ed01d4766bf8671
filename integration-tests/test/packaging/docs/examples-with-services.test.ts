import { expect, test } from '@jest/globals'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import {
  readQuickStart,
  runQuickStart,
  type QuickStartProject,
} from '../../../support/readmes/quick-start.ts'
import {
  readTransactionExamples,
  runTransactionExamples,
} from '../../../support/readmes/transaction-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices('the guide to ORM transactions', ['postgres'], ({ postgres }) => {
  test('stores an order and its message with each of them', async () => {
    const examples = await readTransactionExamples()
    expect(
      await runTransactionExamples(examples, postgres, { schema: 'litebus_shop', axis: 'inbox' }),
    ).toEqual({ orders: 8, messages: 8 })
  }, 120_000)
})

await describeWithServices('the guide to the components', ['postgres', 'rabbitmq'], (services) => {
  test('carries an order through PostgreSQL and RabbitMQ to one invoice', async () => {
    await using project = await createExampleProject()
    const quickStart: QuickStartProject = {
      add: (name, code) => project.add({ name, code }),
      run: (name, env) => project.run(name, env),
    }
    expect(await runQuickStart(await readQuickStart(), quickStart, services)).toEqual(['7'])
  }, 60_000)
})
