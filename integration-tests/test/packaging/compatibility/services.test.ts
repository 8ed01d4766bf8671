import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { addFirstExamples } from '../../../support/compatibility/first-examples.ts'
import { orderAndBill, orders } from '../../../support/processes/order-and-bill.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import { runQuickStart, type QuickStartProject } from '../../../support/readmes/quick-start.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

let project: ExampleProject
beforeAll(async () => {
  project = await createExampleProject()
  await addFirstExamples(project.folder)
})
afterAll(async () => {
  await project[Symbol.asyncDispose]()
})

await describeWithServices(
  'the first examples',
  ['postgres', 'rabbitmq', 'startPostgresNode'],
  (services) => {
    it('still carry an order to its invoice as the README shows', async () => {
      const quickStart: QuickStartProject = {
        add: (name, code) => project.add({ name, code }),
        run: (name, env) => project.run(name, env),
      }
      const code = readFileSync(
        new URL('../../../fixtures/first-release/programs/readme-3.ts', import.meta.url),
        'utf8',
      )
      expect(await runQuickStart(code, quickStart, services)).toEqual(['7'])
    }, 60_000)

    it('still bill every order once in two services', async () => {
      await using vhost = await services.rabbitmq.createVhost()
      const example = `${project.folder}/src/orders-and-billing`
      expect(await orderAndBill(services.postgres, { AMQP_URL: vhost.url }, example)).toBe(orders)
    }, 60_000)

    it('still lose nothing in the quickstart', async () => {
      await expect(project.run('quickstart/src/main')).resolves.toContain('lost 0')
    }, 90_000)
  },
)
