import { afterAll, expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler } from '@litebus/core'
import { readSaga } from '@litebus/saga'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import { openConsole } from '../../../../packages/console/test/arrange.ts'
import { testedLibraries } from '../../../support/libraries/tested-libraries.ts'
import { openInstallation, writeGrants } from '../../../support/operations/installation.ts'
import { journalSaga, noted, opened, work } from '../../../support/sagas/journal-saga.ts'
import { until } from '../../../support/services/eventually.ts'

const installation = await openInstallation()
afterAll(() => installation[Symbol.asyncDispose]())
const { url, sql, cli } = installation
await sql('create table public.orders (id text primary key)')
const handlers = [defineHandler({ contract: work, handle: () => 1 })]
const say = async (...args: string[]) => JSON.stringify(await cli(...args))
const hour = 3_600_000

it.each(testedLibraries)(
  'a step commits and rolls back with the rows of $name',
  async ({ name: id, open }) => {
    await using scope = new AsyncDisposableStack()
    const library = scope.adopt(await open(url), (one) => one.close().then(() => undefined))
    const storage = library.storage(postgresStorage({ connection: url, schema: 'libraries' }))
    const saga = journalSaga({
      ...(storage.lendsTransactions === false && { transaction: library.transaction }),
      after: (text, { transaction }) => library.insert(transaction as never, text).then(() => text !== 'bad'),
    })
    const bus = scope.use(
      await createTestBus({ storage, sagas: [saga], handlers, middleware: [(_, next) => next()] }),
    )
    await bus.deliver(noted, { id, text: 'early', does: 'sendJob' })
    await bus.deliver(opened, { id, text: 'start', timeoutMs: hour })
    await bus.deliver(noted, { id, text: 'bad', does: 'sendJob', timeoutMs: 9 * hour })
    await bus.advance(hour)
    const steps = ['start', 'early', 'early 1', 'due']
    expect((await sql('delete from public.orders returning id')).rows).toEqual(
      steps.map((step) => ({ id: step })),
    )
    expect((await readSaga(bus, saga, id))?.state).toEqual(steps)
  },
)

it('runs only the steps under a role that middleware sets', async () => {
  const { name } = await installation.createRole([])
  const roles = new Set<unknown>()
  const signals = new Set<string>()
  const noteRole = async (transaction: unknown) =>
    roles.add(
      JSON.stringify((await (transaction as PostgresTransaction).query('select current_user as name')).rows),
    )
  const saga = journalSaga({
    after: (text, { transaction }) => noteRole(transaction).then(() => text !== 'bad'),
  })
  await using bus = await createTestBus({
    storage: postgresStorage({ connection: url, schema: 'roles' }),
    sagas: [saga],
    handlers,
    sendMiddleware: [
      async ({ contract, options: { transaction } }, next) => {
        if (transaction === undefined) return next()
        signals.add(contract.name)
        await noteRole(transaction)
        return next().finally(() => noteRole(transaction))
      },
    ],
    middleware: [
      async ({ transaction }, next) => {
        await transaction?.query(`set local role ${name}`)
        await next()
        await noteRole(transaction)
        await transaction?.query('reset role')
      },
    ],
  })
  for (const text of ['early', 'bad']) await bus.deliver(noted, { id: '7', text })
  await bus.deliver(opened, { id: '7', text: 'start', timeoutMs: hour })
  await bus.advance(hour)
  expect((await bus.readSaga(saga, '7'))?.state).toEqual(['start', 'early', 'due'])
  expect([...signals]).toEqual(['litebus.saga:journal'])
  expect([...roles]).toEqual([JSON.stringify([{ name }])])
})

it('runs with the documented grants, and operators find and end its instances', async () => {
  const role = await installation.createRole(writeGrants)
  const saga = journalSaga()
  await using bus = await installation.start({ sagas: [saga], handlers, migrate: false }, role.url)
  for (const tenantId of ['a', 'b']) {
    await bus.send(opened, { id: '7', text: 'secret', does: 'sendJob', timeoutMs: hour }, { tenantId })
    await until(async () => (await readSaga(bus, saga, '7', { tenantId }))?.state.length === 2)
  }
  expect(await say('sagas')).toMatch(/journal +7 +a +running.*work succeeded/u)
  expect(await say('show-saga', '7')).toContain('found several')
  expect(await say('show-saga', '7', '--tenant', 'a')).not.toContain('secret')
  expect(await say('show-saga', '7', '--tenant', 'a', '--state')).toMatch(
    /opened.*Timeout due: due at.*secret/u,
  )
  expect(
    await say('end-saga', '7', '--free-key', '--tenant', 'a', '--reason', 'test', '--confirm', '1'),
  ).toContain('1 instance ended')
  expect(await say('audit')).toMatch(/end.?saga/iu)

  const { storage } = installation
  const operator = openConsole({ storage })
  const viewer = openConsole({ storage, authorize: () => ({ actor: 'viewer', permissions: ['view'] }) })
  const instance = 'saga=journal&key=7&tenant=b'
  expect(await viewer.text('?page=sagas&q=7')).toMatch(/Instances.*Aborted.*Running/u)
  expect(await viewer.html(`?page=saga&${instance}`)).not.toMatch(/secret|End saga/u)
  expect(await operator.text(`?page=saga&${instance}`)).toMatch(/secret.*due:7.*work succeeded/su)
  await operator.post(await operator.action(`?page=endSaga&${instance}`), { reason: 'test', count: '1' })
  expect(await viewer.text('?page=sagas')).toContain('No instance matches')
})

it('shows a stuck instance in doctor, the CLI and the console, without a blocked key', async () => {
  const saga = journalSaga({
    after: (text, { send }) => text !== 'bad' && send(work, text, { afterMs: hour }),
  })
  await using bus = await installation.start({ sagas: [saga], handlers })
  for (const id of ['order-1', 'order-2']) await bus.send(opened, { id, text: 'start' })
  await bus.send(noted, { id: 'order-2', text: 'bad' })
  await bus.drain()
  expect(await say('doctor')).toMatch(/saga journal have a dead letter.*: 1\. Oldest keys: order-2/u)
  expect(await say('show-saga', 'order-2')).toMatch(/Stuck.*noted +dead letter +PLANNED.*work +waiting/u)
  const viewer = openConsole({ storage: installation.storage })
  for (const list of [await say('sagas', '--stuck'), await viewer.text('?page=sagas&show=stuck')])
    expect(new Set(list.match(/order-\d/gu))).toEqual(new Set(['order-2']))
  expect(await viewer.text('?page=saga&saga=journal&key=order-2')).toMatch(
    /It is stuck.*PLANNED.*Unfinished.*work/su,
  )
  await until(async () => !(await say('status')).includes('blocked-keys'))
})
