import { afterAll, beforeAll, expect, it } from '@jest/globals'
import { uuidV7, copyForGroup } from '@litebus/core/internal'
import { testDatabase } from '../../../../integration-tests/support/storages/test-database.ts'
import { databaseKind } from '../../../../integration-tests/support/storages/tested-storages.ts'
import { openDatabase, type Database } from '../arrange.ts'
import { litebus, type Ran } from '../run-litebus.ts'

let database: Database
const id = uuidV7()
const act = [
  '--application',
  'app',
  '--approver',
  'on-call',
  '--reason',
  'fixed',
  '--watch',
  '0s',
  '--no-stages',
]
const billing = (...args: readonly string[]): Promise<Ran> =>
  litebus(['--database', database.url, '--service', 'billing', 'dead-letters', ...args], {
    env: { [databaseKind === 'PostgreSQL' ? 'LITEBUS_SCHEMA' : 'LITEBUS_TABLE_PREFIX']: 'other' },
  })

async function park(
  messageId: string,
  group: string,
  { text = 'failed', contractName = 'placed' } = {},
): Promise<void> {
  const { inbox } = database.storage
  const message = { id: messageId, contractName, contractVersion: 1, body: Buffer.from('{}') }
  await inbox.append([
    copyForGroup({ ...message, orderingKey: `key-${messageId}`, correlationId: 'cart-7' }, group),
  ])
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 9, group })
  await inbox.settle(
    envelopes.map(({ lease }) => ({ kind: 'deadLettered', lease, category: 'UNKNOWN', code: 'X', text })),
  )
}

beforeAll(async () => {
  database = await openDatabase(databaseKind)
  await database.assignTo('billing')
})

afterAll(async () => {
  await database[Symbol.asyncDispose]()
})

it.each(['status', 'dead-letters groups'])(
  '%s lists the services if its tables are missing',
  async (command) => {
    const { code, err } = await litebus([
      '--database',
      database.url,
      '--service',
      'biling',
      ...command.split(' '),
    ])
    expect([code, err]).toEqual([1, expect.stringMatching(/"litebus_biling_?" has no .*--service billing/)])
  },
)

it('finds a service that owns the default tables, with read permission only', async () => {
  await using other = await testDatabase(databaseKind)
  await other.assignTo('old-shop')
  const { url } = await other.createLogin('read')
  expect(await litebus(['--database', url, '--service', 'old-shop', 'status'])).toMatchObject({
    code: 0,
    err: '',
  })
})

it('shows dead letters per handler group, and redrives one group alone', async () => {
  for (const group of ['mail', 'ledger']) await park(id, group)
  expect((await billing('groups')).out).toMatch(/handler group.*\n.* mail .*\n.* ledger /)
  const { out } = await billing('show', id.toUpperCase())
  expect(out).toMatch(/handlerGroup +mail\norderingKey +key-.*\ncorrelationId +cart-7[\s\S]*ledger/)
  await park(id, 'default')
  const { code, err } = await billing('redrive', '--all', ...act, '--handler-group', 'mail', '--confirm', '1')
  expect([code, err]).toEqual([
    0,
    expect.stringMatching(/(?:schema|table prefix) cli_[\s\S]*outcome of 1 moved messages is unknown/),
  ])
  const { records } = await database.storage.inbox.query({ contracts: ['placed'], limit: 9 })
  expect(Object.fromEntries(records.map(({ message, state }) => [message.group ?? '', state]))).toEqual({
    mail: 'awaiting',
    ledger: 'parked',
    '': 'parked',
  })
  const listed = await billing('list', '--json', '--handler-group', 'default', '--key', `key-${id}`)
  expect(JSON.parse(listed.out)).toMatchObject([{ messageId: id }])
})

it('labels a group with its most frequent error, and selects by error text', async () => {
  for (const text of [
    'no address',
    'order 17 answered 503',
    `order ${id} answered 503`,
    'order 3 answered 409',
  ])
    await park(uuidV7(), 'pay', { text, contractName: 'paid' })
  const { out, err } = await billing('groups', '--contract', 'paid')
  expect(out).toContain('order 17 answered 503')
  expect(err).toContain('2 of 4  order * answered 503')
  for (const [text, count] of [
    ['order * answered 503', 2],
    ['order 17', 1],
  ] as const)
    expect(JSON.parse((await billing('list', '--json', '--error', text)).out)).toHaveLength(count)
})

it('warns if a confirmed count meets no dead letter', async () => {
  const { code, err } = await billing('redrive', '--all', ...act, '--cause', 'a,b', '--confirm', '500')
  expect([code, err]).toEqual([0, expect.stringContaining('expected 500 dead letters')])
})
