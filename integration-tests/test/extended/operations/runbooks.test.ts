import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { createBus, defineWorkflow, sendSignal } from '@litebus/bus'
import { defineContract, defineJob, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const checkout = defineJob<string>({ name: 'checkout', version: 1 })
const paid = defineContract<unknown>({ name: 'paid', version: 1 })

const runbook = (heading: string): string[] => {
  const commands = commandsOf('docs/operations/runbooks.md', heading)
  expect(commands.length).toBeLessThanOrEqual(5)
  return commands
}

/** An order is named by its kind and a number. Those of the kind `late` have one attempt to charge. */
async function openShop() {
  const scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase('litebus_shop'))
  const pool = scope.adopt(new pg.Pool({ connectionString: url, max: 2 }), (opened) => opened.end())
  await pool.query('create table ledger (name text, reserved int, charged int)')
  const provider = { isUp: true }
  const workflow = defineWorkflow({
    contract: checkout,
    onCancel: 'throw',
    backoff: { initialDelayMs: 3_600_000 },
    async handle(order, { transactionalStep, receive }) {
      const book = (name: string, reserved: number, charged: number, options = {}) =>
        transactionalStep(
          name,
          async ({ transaction }) => {
            if (charged > 0 && !provider.isUp) throw new Error('the provider has answered 503')
            await (transaction as pg.ClientBase).query('insert into ledger values ($1, $2, $3)', [
              order,
              reserved,
              charged,
            ])
          },
          options,
        )
      await book('reserve', 1, 0)
      try {
        await receive('payment', paid, { timeoutMs: 3_600_000 })
        await book('charge', 0, 1, { maxAttempts: order.startsWith('late') ? 1 : 2 })
      } catch (error) {
        await book('release', -1, 0, { mustFinish: true })
        throw error
      }
    },
  })
  const bus = scope.use(
    createBus({
      service: 'shop',
      storage: postgresStorage({ connection: url }),
      handlers: [workflow],
      logger,
    }),
  )
  await bus.start()
  const env = { LITEBUS_DATABASE_URL: url, LITEBUS_APPLICATION_USERS: 'app', USER: 'on-call' }
  const run = async (line = '', typed = '') => {
    const { code, out, err } = await runLine(line, { env, typed })
    return `exit ${String(code)}\n${out}\n${err}`
  }
  const prints = (line: string | undefined, text: string | RegExp) =>
    eventually(
      async () => {
        expect(await run(line)).toMatch(text)
      },
      { expectation: String(text) },
    )
  let waiting = 0
  return Object.assign(scope, {
    ...{ provider, run, prints },
    /** Returns the ids when the orders wait for their payment. */
    place: async (kind: string, count: number) => {
      const entries = Array.from({ length: count }, (_, n) => ({ message: `${kind} ${String(n)}` }))
      const receipts = await bus.sendBatch(checkout, entries, { tenantId: kind })
      await prints(
        'litebus messages --service shop --count-by step',
        new RegExp(`payment +${String((waiting += count))}\\b`, 'u'),
      )
      return receipts.map(({ id }) => id)
    },
    pay: async (kind: string, ids: readonly string[]) => {
      for (const id of ids) await sendSignal(bus, paid, {}, { job: checkout, id, tenantId: kind })
      waiting -= ids.length
    },
    hasOrders: (...expected: string[]) =>
      eventually(
        async () => {
          const { rows } = await pool.query<{ line: string }>(
            `select format('%s %s: reserved %s, charged %s', count(*), kind, reserved, charged) as line
            from (select split_part(name, ' ', 1) as kind, sum(reserved) as reserved, sum(charged) as charged from ledger group by name) o
            group by kind, reserved, charged order by kind`,
          )
          expect(rows.map(({ line }) => line)).toEqual(expected)
        },
        { expectation: 'the ledger' },
      ),
  })
}

test("the runbook for a provider's outage reserves and charges each order once", async () => {
  await using shop = await openShop()
  const { provider, place, pay, run, prints, hasOrders } = shop
  const [list, pause, runNow, resume, rerun] = runbook('A provider is down')
  const [early, late, trying] = [await place('early', 2), await place('late', 3), await place('trying', 4)]
  await place('unpaid', 1)
  await pay('early', early)
  await prints('litebus messages --service shop --state succeeded --count-by contract', /checkout +2/u)
  provider.isUp = false
  await pay('late', late)
  await pay('trying', trying)
  await prints('litebus status --service shop', 'retry a step: 4')
  await prints(
    'litebus messages --service shop --state dead-letter',
    /(?:dead letter +Error: the provider has.*){3}/su,
  )
  expect(await run(list)).toMatch(/(?:step charge: waits.*Error: the provider has answered 503.*){4}/su)
  expect(await run(pause)).toContain('exit 0')
  provider.isUp = true
  expect(await run(runNow, '4')).toContain('exit 0\n4 messages')
  expect(await run(resume)).toContain('exit 0')
  expect(await run(rerun, '3')).toContain('exit 0\n3 workflows')
  await hasOrders(
    '2 early: reserved 1, charged 1',
    '3 late: reserved 1, charged 1',
    '4 trying: reserved 1, charged 1',
    '1 unpaid: reserved 1, charged 0',
  )
})

test('the runbook for a bulk cancellation releases the stock of one tenant', async () => {
  await using shop = await openShop()
  const { place, run, prints, hasOrders } = shop
  const [count, cancel, unfinished, failed] = runbook('Cancel many workflows')
  await place('acme', 30)
  await place('zenith', 2)
  expect(await run(count)).toMatch(/payment +30/u)
  expect(await run(cancel, '30')).toMatch(
    /exit 0.*clean up: checkout \(30\).*finished steps: "reserve" \(30\)/su,
  )
  await prints(unfinished, 'No message')
  expect(await run(failed)).toContain('No message')
  await hasOrders('30 acme: reserved 0, charged 0', '2 zenith: reserved 1, charged 0')
})

test('the runbook for 50 lost signals charges the paid orders once, and no other', async () => {
  await using shop = await openShop()
  await using folder = await mkdtempDisposable(join(tmpdir(), 'litebus-'))
  const { place, run, prints, hasOrders } = shop
  const [list, signal] = runbook('Signals were lost')
  const ids = await place('paid', 50)
  const [unpaid = ''] = await place('unpaid', 3)
  await writeFile(join(folder.path, 'paid.txt'), ids.join('\n'))
  await writeFile(join(folder.path, 'paid.json'), '{}')
  const cwd = process.cwd()
  process.chdir(folder.path)
  shop.defer(() => {
    process.chdir(cwd)
  })
  expect(await run(list)).toContain(unpaid)
  expect(await run(signal, '50')).toContain('exit 0\n50 signals sent')
  await prints(signal, '0 signals')
  await hasOrders('50 paid: reserved 1, charged 1', '3 unpaid: reserved 1, charged 0')
})

test.each(['A cron expression is wrong', 'The disk is full'])('the commands of "%s" run', async (heading) => {
  await using shop = await openShop()
  // With 3, `doctor` reports the settings of the test server.
  for (const line of runbook(heading))
    expect(await shop.run(line.replaceAll('report', 'checkout'))).toMatch(
      line.includes('doctor') ? /^exit [03]/u : /^exit 0/u,
    )
})
