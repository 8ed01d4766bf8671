import { expect, test } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { defineContract, defineJob, retry } from '@litebus/core'
import { openInstallation } from '../../../support/operations/installation.ts'
import { runLine } from '../../../support/operations/runbook.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { eventually } from '../../../support/services/index.ts'

const month = 30 * 86_400_000
const checkout = defineJob<string>({ name: 'checkout', version: 1 })
const approved = defineContract<null>({ name: 'approved', version: 1 })
const runNow = "litebus run-now --contract checkout --step 'return period' --all --reason early"
const patiently = { expectation: 'the jobs have reached their waits', timeoutMs: 60_000 }

/** A service whose jobs have begun without `onCancel`, and are in each state that `run-now` can reach. */
async function openShop(orders: readonly string[]) {
  const shop = await openInstallation()
  const effects: string[] = []
  const later = retry({ code: 'LATER', afterMs: month })
  const release = (options: { onCancel?: 'throw' }) =>
    shop.start({
      handlers: [
        defineWorkflow({
          contract: checkout,
          ...options,
          async handle(order, { step, sleep, receive, attempt }) {
            if (order === 'failing') return (effects.push('failed'), later)
            if (order === 'failed once' && attempt === 1) return retry({ code: 'ONCE', afterMs: 0 })
            const charge = () =>
              step('charge', () => (effects.push(order), order.includes('declined') ? later : undefined))
            if (order === 'declined in a race') return Promise.race([charge(), sleepAfterFailure()])
            await charge()
            if (order === 'unapproved') await receive('approval', approved, { timeoutMs: month })
            return sleep('return period', month)

            async function sleepAfterFailure() {
              await step('wait for the charge', () =>
                eventually(async () => {
                  const { rowCount } = await shop.sql(
                    "select from inbox_step where failure_code = 'LATER' and attempts = 1",
                  )
                  expect(rowCount).toBe(orders.filter((one) => one.includes('declined')).length)
                }, patiently),
              )
              await sleep('return period', month)
            }
          },
        }),
      ],
    })
  const untilIdle = () =>
    eventually(async () => {
      const busy =
        'select from inbox_queue where lease_expires_at is not null or (due_at > now()) is not true'
      expect((await shop.sql(busy)).rowCount).toBe(0)
    }, patiently)
  let bus = await release({})
  const ids = new Map<string, string>()
  for (const order of orders)
    ids.set(order, (await bus.send(checkout, order, order === 'next month' ? { afterMs: month } : {})).id)
  await untilIdle()
  return Object.assign(shop, {
    effects,
    ids,
    async deploy(options: { onCancel?: 'throw' }) {
      await bus.stop()
      bus = await release(options)
    },
    /** Runs a command of the page, and types the count if it asks for one. */
    async run(line: string, typed?: string) {
      const env = { USER: 'on-call', LITEBUS_DATABASE_URL: shop.url, LITEBUS_SERVICE: 'billing' }
      const given = line.replace(' URL', ` '${shop.url}'`).replace(' NAME', ' billing')
      const ran = await runLine(given, { env, ...(typed !== undefined && { typed }) })
      await untilIdle()
      return ran
    },
  })
}

test('the commands of the upgrade start no delayed job and end no backoff', async () => {
  await using shop = await openShop([
    'today',
    'failed once',
    'unapproved',
    'next month',
    'declined',
    'failing',
  ])
  const before = [...shop.effects]
  const [migrate = '', doctor = ''] =
    readPage('UPGRADING.md').match(/(?<=`)litebus (?:migrate --|doctor)[^`]*/g) ?? []
  expect(await shop.run(migrate)).toMatchObject({ code: 0 })

  await shop.deploy({ onCancel: 'throw' })
  expect(await shop.run(doctor)).toMatchObject({ code: 0, out: 'No problems found.' })
  expect(shop.effects).toEqual(before)
}, 240_000)

test('the plan of run-now counts each delay and backoff, also one beside the selected wait', async () => {
  await using shop = await openShop(['today', 'next month', 'declined', 'declined in a race', 'failing'])
  const before = [...shop.effects]
  const { err: ofAll } = await shop.run('litebus run-now --contract checkout --dry-run')
  expect(ofAll).toContain('1 left out: they are only delayed')
  expect(ofAll).toContain('Backoffs that end early: 3.')
  expect(ofAll).toContain('Workflows that go on waiting: 1.')

  await shop.deploy({ onCancel: 'throw' })
  const { err } = await shop.run(runNow, 'no')
  expect(err).toContain('Backoffs that end early: 1.')
  expect(err).toContain(`while another branch waits: ${String(shop.ids.get('declined in a race'))}.`)
  expect((await shop.run(runNow.replace('--all', String(shop.ids.get('today'))), '1')).code).toBe(0)
  expect(shop.effects).toEqual(before)
}, 240_000)
