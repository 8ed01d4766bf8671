import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import {
  checkOutRelease,
  releases,
  type ReleaseCheckout,
} from '../../../support/compatibility/release-checkout.ts'
import { addExampleApplications, releasedExamples } from '../../../support/compatibility/released-examples.ts'
import { orderAndBill, orders } from '../../../support/processes/order-and-bill.ts'
import { createExampleProject, type ExampleProject } from '../../../support/readmes/example-project.ts'
import {
  readQuickStart,
  runQuickStart,
  type QuickStartProject,
} from '../../../support/readmes/quick-start.ts'
import { runTransactionExamples } from '../../../support/readmes/transaction-examples.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

await describeWithServices(
  'on the current packages,',
  ['postgres', 'rabbitmq', 'startPostgresNode'],
  (services) => {
    describe.each(Object.entries(releases))('the examples of the %s release', (ordinal, commit) => {
      const resources = new AsyncDisposableStack()
      let release: ReleaseCheckout
      let project: ExampleProject
      beforeAll(async () => {
        release = await checkOutRelease(commit)
        project = resources.use(await createExampleProject())
        await addExampleApplications(project, release)
      })
      afterAll(() => resources.disposeAsync())

      it('still carry an order to its invoice as the manual shows', async () => {
        const quickStart: QuickStartProject = {
          add: (name, code) => project.add({ name, code }),
          run: (name, env) => project.run(name, env),
        }
        const page = ['first', 'second'].includes(ordinal) ? 'README.md' : 'docs/guides/components.md'
        const code = await readQuickStart(`${release.folder}/${page}`)
        expect(await runQuickStart(code, quickStart, services)).toEqual(['7'])
      })

      it('still bill every order once in two services', async () => {
        await using vhost = await services.rabbitmq.createVhost()
        const example = `${project.folder}/src/orders-and-billing`
        expect(await orderAndBill(services.postgres, { AMQP_URL: vhost.url }, example)).toBe(orders)
      })

      // The program compares each of its counts with the expected value, and exits with 1 if any differs.
      it('still lose nothing in the quickstart', async () => {
        await expect(project.run('quickstart/src/main', {}, 170_000)).resolves.toContain('lost 0')
      }, 180_000)
    })

    it('the ORM examples of the second release still store an order and its message', async () => {
      const release = await checkOutRelease(releases.second)
      const examples = await releasedExamples(release, 'docs/how-to/your-transaction.md')
      expect(await runTransactionExamples(examples, services.postgres)).toEqual({ orders: 7, messages: 7 })
    }, 120_000)
  },
)
