import { expect, test } from '@jest/globals'
import { createBus, type BusOptions } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { defineSaga } from '@litebus/saga'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import pg from 'pg'
import { by } from '../../../support/operations/in-memory.ts'
import { openShop, storeAt, task } from '../../../support/operations/partitioned-shop.ts'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { testDatabase, type DatabaseOfKind, type Statement } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'
import { rerunsOf } from '../../../support/operations/one-action.ts'
import { textOf } from '../../../support/operations/notes.ts'

const placed = defineContract<number>({ name: 'placed', version: 1 })
const paid = defineContract<{ order: { id: number } }>({ name: 'paid', version: 1, stream: 'billing' })
const invoiced = defineContract<[id: number, tax: number]>({
  name: 'invoiced',
  version: 1,
  stream: 'billing',
})
const charge = defineContract<[id: number, cents: number]>({ name: 'charge', version: 1 })

const upsert = (table: string): Statement => ({
  postgres: `insert into ${table} values ($1, $2) on conflict (id) do update set tax = $2`,
  mysql: `REPLACE INTO ${table} VALUES ($1, $2)`,
})

let database: DatabaseOfKind
const write = (
  { transaction }: { readonly transaction?: unknown },
  statement: Statement,
  values: unknown[],
) => database.queryIn(transaction, statement, values)

const release = (tax: number) => [
  defineHandler({
    contract: paid,
    group: 'invoices',
    transactional: true,
    async handle({ order: { id } }, context) {
      await write(context, upsert('invoice'), [id, tax])
      await context.publish(invoiced, [id, tax], { sendKey: 'invoice', orderingKey: String(id) })
      await context.send(charge, [id, 100 + tax])
    },
  }),
  defineHandler({
    contract: charge,
    transactional: true,
    handle: (row, context) => write(context, 'insert into charge values ($1, $2)', row),
  }),
]
const bookkeeping = defineHandler({
  contract: invoiced,
  transactional: true,
  handle: (row, context) => write(context, upsert('books'), row),
})
const checkout = defineSaga({
  state: defineContract<number>({ name: 'checkout', version: 1 }),
  steps: ({ start, on }) => [
    start(placed, { key: String, handle: (id) => id }),
    on(paid, {
      key: ({ order }) => String(order.id),
      async handle(_, id, saga) {
        await write(saga, 'insert into shipment values ($1)', [id])
        saga.complete()
        return id
      },
    }),
  ],
})

test('the runbook for a faulty release repairs both services, holds up no order, and charges nobody twice', async () => {
  await using scope = new AsyncDisposableStack()
  database = scope.use(await testDatabase(databaseKind, 'litebus_billing'))
  const { url: connection, query, table } = database
  await query(`create table invoice (id int primary key, tax int); create table books (id int primary key, tax int);
    create table charge (id int, cents int); create table shipment (id int)`)
  const broker = memoryBroker()
  const start = async (options: Omit<BusOptions<unknown>, 'storage'>) => {
    const transport = memoryTransport({ broker })
    const bus = scope.use(
      createBus({ storage: database.open(), transport, logger: silentLogger, ...options }),
    )
    await bus.start()
    return bus
  }
  const deploy = (tax: number) =>
    start({ service: 'billing', publishes: [paid, invoiced], handlers: release(tax) })
  const sales = await start({ service: 'shop', handlers: [bookkeeping], sagas: [checkout] })
  let billing = await deploy(0)
  const order = async (id: number) => {
    await sales.send(placed, id)
    await billing.publish(paid, { order: { id } }, { orderingKey: String(id) })
  }
  /** For each shipment: its tax in both services, and its charges. */
  const expectOrders = (...expected: string[]) =>
    eventually(
      async () => {
        const rows = await query<{
          line: string
        }>(`select concat_ws(' ', i.tax, b.tax, c.cents) as line
        from shipment left join invoice i using (id) left join books b using (id) left join charge c using (id) order by id`)
        expect(rows.map(({ line }) => line)).toEqual(expected)
      },
      { expectation: 'the orders' },
    )
  const lines = commandsOf('docs/operations/faulty-release.md')
  const env = {
    LITEBUS_DATABASE_URL: connection,
    LITEBUS_APPLICATION_USERS: 'app',
    USER: 'on-call',
    FIXED_AT: '',
  }
  const next = async (typed = '') => {
    const { code, out, err } = await runLine(lines.shift() ?? '', { env, typed })
    return `${String(code)}: ${err} ${out}`
  }
  const [wrong, repaired, right] = ['0 0 100', '19 19 100', '19 19 119']

  await order(4710)
  await expectOrders(wrong)
  await billing.drain()
  await query({
    postgres: `update ${table('inbox_done')} set ended_at = now() - interval '3 h'`,
    mysql: `UPDATE ${table('inbox_queue')} SET ended_at = ended_at - 3 * 3600e6, place = place - 3 * 3600e6`,
  })
  for (const id of [4711, 4712, 4713]) await order(id)
  await expectOrders(wrong, wrong, wrong, wrong)

  expect(await next()).toMatch(/^0: .*invoices/su)
  const paused = await next()
  expect(paused).toMatch(/^0: .*handling only/su)
  await order(4714)
  await expectOrders(wrong, wrong, wrong, wrong, '')
  expect(textOf(await rerunsOf({ storage: billing.storage }).preview({ contract: 'paid' }))).toContain(
    'has paused the contract paid',
  )
  await billing.stop()
  env.FIXED_AT = new Date().toISOString()
  billing = await deploy(19)
  expect(await next()).toMatch(/^0: /u)
  await expectOrders(wrong, wrong, wrong, wrong, right)

  expect(await next()).toMatch(/^0: .*3 of charge\. Will be withheld.*3 of invoiced.*3 messages would be/su)
  expect(await next('1')).toMatch(/^3: /u)
  await expectOrders(wrong, repaired, wrong, wrong, right)
  expect(await next('2')).toMatch(/^0: .*has withheld 1 of charge/su)
  await billing.drain()
  await expectOrders(wrong, repaired, repaired, repaired, right)
  expect(lines).toEqual([])
})

test('the choice of a rerun follows its copies to another group, in all partitions', async () => {
  await using shop = await openShop()
  const runs: string[] = []
  const deploy = (group: string, groups = {}) =>
    shop.start({
      groups,
      sagas: [],
      handlers: [
        defineHandler({ contract: placed, handle: () => void runs.push('follow-up') }),
        defineHandler({
          contract: task,
          group,
          handle: async (_, { send }) => {
            await send(placed, runs.push(group))
          },
        }),
      ],
    })
  const faulty = await deploy('old')
  for (const tenantId of ['eu:1', 'us:1']) await faulty.send(task, '', { tenantId })
  await faulty.drain()
  await faulty.stop()
  const fixed = await deploy('new', { new: { movedFrom: 'old' } })
  const { err } = await shop.run(
    'litebus rerun --contract task --send-nothing --all --reason fixed --confirm 2',
  )
  await fixed.drain()
  expect([err, runs.slice(4)]).toEqual([expect.stringContaining('Sent before: 2 of placed'), ['new', 'new']])
})

test('a payload search ends at the start of its period', async () => {
  await using shop = await openShop()
  const bus = await shop.start({ storage: storeAt(shop.urls.eu) })
  await bus.sendBatch(
    task,
    ['a', 'b', 'c'].map((message) => ({ message })),
  )
  await bus.drain()
  const client = shop.scope.adopt(new pg.Client(shop.urls.eu), (opened) => opened.end())
  await client.connect()
  await client.query("update litebus_shop.inbox_done set ended_at = now() - interval '3 h' where seq = 1")
  const filter = { state: 'succeeded', handledFrom: new Date(Date.now() - 3_600_000) } as const
  const after = async (seq: string) =>
    bus.storage.operations.work.scanPayloads('inbox', filter, 'x', { limit: 1, after: [seq] })
  expect([await after('3'), await after('2')]).toMatchObject([[{}], []])
})

test('a payload search and a rerun cover all partitions, also if they share an id', async () => {
  await using shop = await openShop()
  const bus = await shop.start()
  const messageId = crypto.randomUUID()
  await bus.send(task, 'wrong', { tenantId: 'eu:1', messageId })
  await bus.send(task, 'right', { tenantId: 'us:1', messageId })
  await bus.send(task, 'wrong', { tenantId: 'us:2' })
  await bus.drain()
  const options = { storage: bus.storage, credentials: { application: ['app'] } }
  const selection = { state: 'succeeded', contract: 'task', payload: { field: '', equals: 'wrong' } } as const
  const { items } = await createOperations(options).messages(selection)
  expect(items.map(({ message }) => message.tenantId)).toEqual(['us:2', 'eu:1'])
  await rerunsOf(options).act({ ...selection, sends: [] }, by)
  await bus.drain()
  expect(shop.handled.slice(3).sort()).toEqual(['eu:1 wrong', 'us:2 wrong'])
})

test('each rerun reaches all handlers into which the fix has split the faulty one', async () => {
  await using shop = await openShop()
  const runs: Record<string, string[]> = {}
  const deploy = (names: readonly string[], groups = {}) =>
    shop.start({
      storage: storeAt(shop.urls.eu),
      handlers: names.map((group) =>
        defineHandler({
          contract: task,
          group,
          handle: (_, { messageId }) => void (runs[group] ??= []).push(messageId),
        }),
      ),
      groups,
      sagas: [],
    })
  const faulty = await deploy(['default'])
  await faulty.send(task, '')
  await faulty.drain()
  await faulty.stop()
  const fixed = await deploy(['a', 'b'], { a: { movedFrom: 'default' }, b: { movedFrom: 'default' } })
  const reruns = rerunsOf({ storage: fixed.storage, credentials: { application: ['app'] } })
  for (const again of [false, true]) {
    await reruns.act({ contract: task.name, again, sends: [] }, by)
    await fixed.drain()
  }
  for (const ids of [runs['a'], runs['b']]) expect(ids).toEqual([expect.any(String), ids?.[0]])
})
