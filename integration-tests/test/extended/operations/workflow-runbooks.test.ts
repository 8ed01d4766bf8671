import { once } from 'node:events'
import { expect, test } from '@jest/globals'
import { createBus, defineWorkflow, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineJob, reject, silentLogger as logger } from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { openShop } from '../../../support/operations/partitioned-shop.ts'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { eventually } from '../../../support/services/index.ts'
import { child, parent, workflow } from '../../../support/storages/workflow-service.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const placed = defineContract<string>({ name: 'placed', version: 1 })
const bill = defineContract<string>({ name: 'bill', version: 1, receiver: 'billing' })
const ship = defineJob<string, string>({ name: 'ship', version: 1 })
const invoiced = defineContract<{ order: string; tax: number }>({
  name: 'invoiced',
  version: 1,
  stream: 'billing',
})
const mail = defineContract<string>({ name: 'mail', version: 1 })

const commands = commandsOf('docs/operations/workflows.md')
const [faultyStep, hungChild] = [commands.slice(0, 4), commands.slice(4)]

/** The saga of a shop has each order billed by another service, and books its invoice. */
async function openServices() {
  const scope = new AsyncDisposableStack()
  const database = scope.use(await testDatabase(databaseKind, 'litebus_billing'))
  const { url, query } = database
  await query(
    'create table ledger (name text, effect text); create table books (name varchar(40) primary key, tax int)',
  )
  const entry = 'insert into ledger values ($1, $2)'
  const write = (transaction: unknown, order: string, effect: string) =>
    database.queryIn(transaction, entry, [order, effect])
  const note = async (order: string, effect: string) => {
    await query(entry, [order, effect])
  }
  const broker = memoryBroker()
  const start = async (options: Omit<BusOptions<unknown>, 'storage'>) => {
    const bus = scope.use(
      createBus({ storage: database.open(), transport: memoryTransport({ broker }), logger, ...options }),
    )
    await bus.start()
    return bus
  }
  const carrier = { hangs: false }
  const release = (rate: number) => [
    defineWorkflow({
      contract: bill,
      async handle(order, { step, transactionalStep, sleep, runAll }) {
        await transactionalStep('debit', ({ transaction }) => write(transaction, order, 'debited'))
        const tax = await step('tax', () => rate)
        await sleep('cooling off', order === 'asleep' ? 86_400_000 : 0)
        if ((await runAll('ship', ship, [order]))[0]?.state !== 'succeeded')
          return transactionalStep('refund', ({ transaction }) => write(transaction, order, 'refunded'))
        await transactionalStep('invoice', async ({ publish, send }) => {
          if (order === 'failed' && tax === 0) return reject({ code: 'NO_TAX' })
          await publish(invoiced, { order, tax }, { sendKey: order })
          return send(mail, order)
        })
      },
    }),
    defineHandler({
      contract: ship,
      async handle(order, { signal }) {
        if (order === 'refused') return reject({ code: 'REFUSED' })
        if (carrier.hangs) await note(order, 'called').then(() => once(signal, 'abort'))
        signal.throwIfAborted()
        await note(order, 'shipped')
        return 'parcel'
      },
    }),
    defineHandler({ contract: mail, handle: (order) => note(order, 'mailed') }),
  ]
  const saga = defineSaga({
    state: defineContract<string>({ name: 'order', version: 1 }),
    steps: (steps) => [
      steps.start(placed, {
        key: (order) => order,
        handle: (order, instance) => instance.send(bill, order).then(() => 'placed'),
      }),
      steps.on(invoiced, {
        key: ({ order }) => order,
        async handle({ order, tax }) {
          await query(
            {
              postgres: 'insert into books values ($1, $2) on conflict (name) do update set tax = $2',
              mysql: 'REPLACE INTO books VALUES ($1, $2)',
            },
            [order, tax],
          )
          return 'invoiced'
        },
      }),
    ],
  })
  const env = { LITEBUS_DATABASE_URL: url, LITEBUS_APPLICATION_USERS: 'app', USER: 'on-call' }
  const run = async (line = '', typed = '1', more = {}) => {
    const { code, out, err } = await runLine(line, { env: { ...env, ...more }, typed })
    return `exit ${String(code)}\n${out}\n${err}`
  }
  return Object.assign(scope, {
    ...{ database, carrier, run },
    shop: await start({ service: 'shop', sagas: [saga], sends: [bill] }),
    deploy: (rate: number) => start({ service: 'billing', handlers: release(rate), publishes: [invoiced] }),
    prints: (line: string, text: string) =>
      eventually(
        async () => {
          expect(await run(line)).toContain(text)
        },
        { expectation: text },
      ),
    hasOrders: (...orders: string[]) =>
      eventually(
        async () => {
          const lines = (
            effects: string,
          ) => `select concat_ws(' ', concat(name, ':'), ${effects}, min(tax)) as line
            from ledger left join books using (name) group by name order by name`
          const rows = await query<{ line: string }>({
            postgres: lines("string_agg(effect, ' ' order by effect)"),
            mysql: lines("GROUP_CONCAT(effect ORDER BY effect SEPARATOR ' ')"),
          })
          expect(rows.map(({ line }) => line)).toEqual(orders)
        },
        { expectation: 'the business tables' },
      ),
  })
}

test('the runbook for a faulty step corrects each invoice, and repeats no debit, refund, parcel or mail', async () => {
  await using services = await openServices()
  const { shop, deploy, run, prints, hasOrders } = services
  const faulty = await deploy(0)
  for (const order of ['asleep', 'failed', 'finished', 'refused']) await shop.send(placed, order)
  await hasOrders(
    'asleep: debited',
    'failed: debited shipped',
    'finished: debited mailed shipped 0',
    'refused: debited refunded',
  )
  await prints('litebus messages --service billing --state dead-letter', 'step invoice: dead letter')
  const [pause, plan, rerun, resume] = faultyStep
  expect(await run(pause)).toContain('exit 0')
  await faulty.stop()
  const fixed = await deploy(19)
  expect(await run(plan)).toMatch(
    /4 workflows selected.*invoiced \(1\).*"tax" \(4\).*compensated it: "refund".*the step "ship" run new child jobs/su,
  )
  expect(await run(rerun, '4')).toContain('exit 0\n4 workflows')
  expect(await run(rerun)).toContain('0 workflows')
  const { query, table } = services.database
  await query({
    postgres: `update ${table('inbox_step')} set due_at = due_at - interval '1 day'`,
    mysql: `UPDATE ${table('step')} SET doc = JSON_REPLACE(CONVERT(doc USING utf8mb4), '$.dueAt', 1)`,
  })
  expect(await run(resume)).toContain('exit 0')
  const repaired = ['asleep', 'failed', 'finished'].map((order) => `${order}: debited mailed shipped 19`)
  repaired.push('refused: debited refunded')
  await hasOrders(...repaired)
  await fixed.drain()
  await hasOrders(...repaired)
})

test('the runbook for a hung child ships its order, and refunds nothing', async () => {
  await using services = await openServices()
  const { shop, carrier, deploy, run, prints, hasOrders } = services
  await deploy(19)
  carrier.hangs = true
  await shop.send(placed, 'lamp')
  await hasOrders('lamp: called debited')
  const [list, cancel, redrive] = hungChild
  const [CHILD = ''] = /[0-9a-f-]{36}/u.exec(await run(list)) ?? []
  expect(await run(cancel, '1', { CHILD })).toContain('Parents that keep waiting: bill (1)')
  await prints('litebus doctor --service billing', CHILD)
  carrier.hangs = false
  expect(await run(redrive, '1', { CHILD })).toContain('exit 0')
  await hasOrders('lamp: called debited mailed shipped 19')
})

test('a redrive, a rerun from a step and an erasure find the families of each partition', async () => {
  await using shop = await openShop()
  let factor = 0
  const bus = await shop.start({
    handlers: [
      workflow(async ({ run, step }) => {
        const { result } = await run('row', child, 1)
        return step('sum', () => factor * result)
      }),
      defineHandler({ contract: child, handle: () => factor || reject({ code: 'BAD' }) }),
    ],
  })
  const sent = await Promise.all(['eu:1', 'us:1'].map((tenantId) => bus.send(parent, 1, { tenantId })))
  const allEnd = (status: Record<string, unknown>) =>
    eventually(
      async () => {
        for (const { id } of sent) expect(await bus.jobOf(parent, id).status()).toMatchObject(status)
      },
      { expectation: 'both workflows' },
    )
  await allEnd({ state: 'failed' })
  factor = 2
  expect(
    (await shop.run('litebus redrive --contract parent --all --reason fixed --confirm 2')).err,
  ).toContain('redriven too: child (2)')
  await allEnd({ result: 4 })
  factor = 3
  await shop.run('litebus rerun --contract parent --from-step sum --all --reason fixed --confirm 2')
  await allEnd({ result: 6 })
  const [id = ''] =
    /[0-9a-f-]{36}/u.exec(
      (await shop.run('litebus messages --contract child --state succeeded --tenant us:1')).out,
    ) ?? []
  const { out } = await shop.run(`litebus erase --message ${id} --reason request --confirm 1 --json`)
  expect(JSON.parse(out)).toMatchObject({
    erased: { finishedMessages: 1, copiedResults: 2 },
    isComplete: true,
  })
})

test('show names the rerun for a final failure, and a correction starts from the chosen step', async () => {
  await using shop = await openShop()
  const done: string[] = []
  const bus = await shop.start({
    handlers: [
      workflow(async ({ step }, zip) => {
        for (const name of ['charge', 'label']) await step(name, () => done.push(`${name} ${String(zip)}`))
        await step('ship', () => zip > 9999 || reject({ code: 'ZIP' })).finally(() => step('tidy', () => 1))
      }),
    ],
  })
  const { id } = await bus.send(parent, 1011, { tenantId: 'us:1' })
  await bus.drain()
  const { out } = await shop.run(`litebus show ${id}`)
  expect(out).toContain(`litebus rerun ${id} --from-step STEP`)
  expect(out).not.toContain('redrive --message')
  await shop.run('echo 10115 > zip.json')
  const correct = (step: string) =>
    shop.run(`litebus correct ${id} --file "$PWD/zip.json" --from-step ${step} --reason typo --confirm 1`)
  expect((await correct('lable')).err).toContain('nothing was changed')
  expect((await correct('label')).code).toBe(0)
  await bus.jobOf(parent, id).wait({ timeoutMs: 60_000 })
  expect(done).toEqual(['charge 1011', 'label 1011', 'label 10115'])
})

test('show offers both repairs after a timeout, and names the step that a rerun would repeat', async () => {
  await using shop = await openShop()
  const objection = defineContract<null>({ name: 'objection', version: 1 })
  const bus = await shop.start({
    handlers: [
      workflow(async ({ step, receive }) => {
        await receive('objection', objection, { timeoutMs: 1 })
        await step('pay', () => 1)
        return reject({ code: 'BUG' })
      }),
    ],
  })
  const { id } = await bus.send(parent, 1)
  await bus.jobOf(parent, id).wait({ timeoutMs: 60_000 })
  const { out } = await shop.run(`litebus show ${id}`)
  for (const text of [`redrive --message ${id}`, `rerun ${id} --from-step STEP`, '"pay"'])
    expect(out).toContain(text)
})
