import { expect, test } from '@jest/globals'
import { defineContract, defineHandler } from '@litebus/core'
import { createReruns, createServiceOperations } from '@litebus/operations'
import pg from 'pg'
import { by } from '../../../support/operations/in-memory.ts'
import { openShop, storeAt, task } from '../../../support/operations/partitioned-shop.ts'
import { commandsOf, runLine } from '../../../support/operations/runbook.ts'

const placed = defineContract<{ order: { id: number } }>({ name: 'placed', version: 1 })
const charge = defineContract<number>({ name: 'charge', version: 1 })

const release = (tax: number) => [
  defineHandler({
    contract: placed,
    group: 'invoices',
    transactional: true,
    async handle({ order: { id } }, { transaction, send }) {
      await (transaction as pg.ClientBase).query(
        'insert into invoice values ($1, $2) on conflict (id) do update set tax = $2',
        [id, tax],
      )
      await send(charge, id)
    },
  }),
  defineHandler({
    contract: charge,
    transactional: true,
    async handle(id, { transaction }) {
      await (transaction as pg.ClientBase).query('insert into charge values ($1)', [id])
    },
  }),
]

test('the runbook for a faulty release repairs its invoices, and charges nobody twice', async () => {
  await using shop = await openShop()
  const client = shop.scope.adopt(new pg.Client(shop.urls.eu), (opened) => opened.end())
  await client.connect()
  await client.query('create table invoice (id int primary key, tax int); create table charge (id int)')
  const deploy = (tax: number) =>
    shop.start({ storage: storeAt(shop.urls.eu), handlers: release(tax), sagas: [] })
  const faulty = await deploy(0)
  for (const id of [4710, 4711, 4712, 4713]) {
    await faulty.send(placed, { order: { id } })
    await faulty.drain()
    if (id === 4710)
      await client.query(
        "update litebus_shop.inbox_done set ended_at = now() - interval '3 h'; update invoice set tax = 16",
      )
  }
  await faulty.stop()
  const fixed = await deploy(19)
  const env = { LITEBUS_DATABASE_URL: shop.urls.eu, LITEBUS_APPLICATION_USERS: 'app', USER: 'on-call' }
  const steps = []
  for (const line of commandsOf('docs/operations/faulty-release.md')) {
    const { out, err } = await runLine(line, { env, typed: line.includes('--up-to') ? '1' : '2' })
    await fixed.drain()
    const { rows } = await client.query<{ tax: number }>(
      'select tax from invoice join charge using (id) order by id',
    )
    steps.push([out + err, rows.map(({ tax }) => tax)])
  }
  expect(steps).toEqual([
    [expect.stringMatching(/invoices.*Searched 8 messages, to the end/su), [16, 0, 0, 0]],
    [expect.stringContaining('3 messages would be queued again'), [16, 0, 0, 0]],
    [expect.stringContaining('1 message queued again'), [16, 19, 0, 0]],
    [expect.stringContaining('2 messages queued again'), [16, 19, 19, 19]],
  ])
  expect((await runLine('litebus run-now --service shop --contract placed', { env })).err).toContain(
    'litebus rerun',
  )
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
  const { items } = await createServiceOperations(options).messages(selection)
  expect(items.map(({ message }) => message.tenantId)).toEqual(['us:2', 'eu:1'])
  await createReruns(options).act(selection, by)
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
  const reruns = createReruns({ storage: fixed.storage, credentials: { application: ['app'] } })
  for (const again of [false, true]) {
    await reruns.act({ contract: task.name, again }, by)
    await fixed.drain()
  }
  for (const ids of [runs['a'], runs['b']]) expect(ids).toEqual([expect.any(String), ids?.[0]])
})
