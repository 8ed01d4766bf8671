import { fileURLToPath } from 'node:url'
import { expect, it, jest } from '@jest/globals'
import { checkWorkflows, createBus, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { createConsole } from '@litebus/console'
import { silentLogger as logger, type MessageSender } from '@litebus/core'
import type { PostgresStorage } from '@litebus/storage-postgres'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { drizzleOnPg } from '../../../support/libraries/drizzle.ts'
import { openBilling } from '../../../support/operations/installation.ts'
import { runCli } from '../../../support/processes/run-cli.ts'
import { eventually } from '../../../support/services/index.ts'
import { child, hour, note, parent, workflow, type Flow } from '../../../support/storages/workflow-service.ts'
import type { DatabaseOfKind } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))
const release = pathOf('../../../fixtures/workflow-release.ts')
const checkout =
  (charge: string): Flow =>
  async ({ step, sleep }) => {
    await step(charge, () => undefined)
    await sleep('packing', hour)
  }
const optionsOf = ({ open }: DatabaseOfKind, flow: Flow) => ({
  service: 'billing',
  storage: open({ logger }),
  handlers: [workflow(flow, { onCancel: 'throw' })],
  sends: [child, note],
  logger,
})

/** A service whose jobs wait, and which is not running. */
async function withJobs(flow: Flow, count: number, kind = databaseKind) {
  const installation = await openBilling(kind)
  await using bus = await createTestBus(optionsOf(installation, flow))
  const ids: string[] = []
  for (let n = 0; n < count; n++) ids.push((await bus.deliver(parent, n)).id)
  return { ...installation, ids }
}

async function dumpOf(service: DatabaseOfKind) {
  const tables = await service.query<{ name: string }>({
    postgres:
      "select 'litebus_billing.' || tablename as name from pg_tables where schemaname = 'litebus_billing' order by 1",
    mysql:
      'SELECT table_name AS name FROM information_schema.tables WHERE table_schema = DATABASE() ORDER BY 1',
  })
  const rowsOf = ({ name }: { name: string }) =>
    service.query({
      postgres: `select xmin::text, xmax::text, t::text from ${name} t order by 3`,
      mysql: `SELECT * FROM ${name}`,
    })
  const sequences = await service.query({
    postgres: 'select sequencename, last_value from pg_sequences order by 1',
    mysql: `SHOW CREATE TABLE ${service.table('inbox_queue')}`,
  })
  return [await Promise.all(tables.map(rowsOf)), sequences]
}

it('changes no table and runs no step, even with a role that may write', async () => {
  const work = jest.fn(() => undefined)
  const calls: Flow[] = [
    ({ step }) => step('new', work),
    ({ transactionalStep }) => transactionalStep('new', work),
    ({ sleep }) => sleep('new', 0),
    ({ receive }) => receive('new', note, { timeoutMs: 0, last: true }),
    ({ run }) => run('new', child, 1),
    ({ runAll }) => runAll('new', child, [1, 2]),
    ({ step }) => step('new', work, { signal: AbortSignal.abort() }),
    ({ step }) => step('new', work, { mustFinish: true, storeAttemptFirst: true }),
    () => Promise.resolve('ended'),
  ]
  const held: (() => Promise<unknown>)[] = [
    () =>
      bus.transaction((transaction) =>
        service.queryIn(transaction, `delete from ${service.table('inbox_queue')}`),
      ),
    () => bus.jobOf(parent, String(service.ids[0])).cancel(),
    () => bus.drain(),
    () => bus.runOnce(),
    async () =>
      bus.storage.transaction?.(async (transaction) => {
        await service.queryIn(transaction, `insert into ${service.table('voucher')} values (1)`)
        await bus.send(note, 'in a transaction of the application', { transaction })
      }),
  ]
  const jobs = calls.length + held.length + 1
  await using service = await withJobs(({ sleep }) => sleep('packing', hour), jobs)
  const options = optionsOf(service, async (context, n) => {
    context.reportProgress(n)
    for (const sender of [context as unknown as MessageSender<unknown>, bus]) {
      await sender.send(note, 'a')
      await sender.publish(note, 'b')
      await sender.sendBatch(note, [{ message: 'c' }])
      await sender.publishBatch(note, [{ message: 'd' }])
      await sender.schedule(note, 'e', { key: 'pending', afterMs: 1 })
      await sender.scheduleRecurring(note, 'f', { key: 'f', missed: 'once', everyMs: hour })
      await sender.cancel(note, { key: 'pending' })
      await sendSignal(sender, note, 'g', { job: parent, id: context.messageId })
    }
    await held[n - calls.length]?.()
    void context.sleep('packing', hour)
    return (calls[n] ?? calls[0])?.(context, n)
  })
  await using storage = options.storage
  const bus = createBus({ ...options, storage })
  await bus.prepare()
  await service.query(`create table ${service.table('voucher')} (id integer)`)
  await bus.schedule(note, 'timer', { key: 'pending', afterMs: hour })
  await bus.jobOf(parent, String(service.ids.at(-1))).cancel()
  const before = await dumpOf(service)
  expect(await checkWorkflows(bus)).toMatchObject({ conflicts: 0, jobs, unchecked: held.length })
  expect(await dumpOf(service)).toEqual(before)
  expect(work).not.toHaveBeenCalled()
  await bus.stop()
})

it('reads through the storage of an ORM', async () => {
  await using service = await withJobs(checkout('charge'), 1, 'PostgreSQL')
  const orm = service.scope.adopt(await drizzleOnPg(service.url), (one) => one.close().then(() => undefined))
  const options = optionsOf(service, checkout('bill card'))
  await using plain = options.storage
  const bus = createBus({ ...options, storage: orm.storage(plain as PostgresStorage) })
  expect(await checkWorkflows(bus)).toMatchObject({ jobs: 1, conflicts: 1 })
})

it('litebus check-workflows needs only the reading role, and passes only what it has checked', async () => {
  await using service = await withJobs(checkout('charge'), 2)
  await service.assignTo('billing')
  await using sender = await createTestBus(optionsOf(service, checkout('charge')))
  await sender.schedule(parent, 3, { key: 'later', afterMs: hour })
  const { url } = await service.createLogin('read')
  const check = async (env: Record<string, string>, ...flags: string[]) => {
    const { code, out, err } = await runCli(['check-workflows', release, ...flags], {
      DATABASE_URL: url,
      ...env,
    })
    return [code, flags.includes('--json') ? (JSON.parse(out) as unknown) : out + err]
  }
  expect(await check({})).toEqual([0, 'Jobs: 3, with conflicts: 0, unchecked: 0.\n'])
  expect(await check({ STEP: 'bill card' })).toEqual([
    3,
    `conflict: parent, jobs: 2, such as ${String(service.ids[0])}
  They have stored "charge", but the function now calls "bill card" there, so they would wait.
  Raise revision, and keep the former path for jobs with an earlier context.revision.

Jobs: 3, with conflicts: 2, unchecked: 0.
`,
  ])
  expect(await check({ WRAP: 'yes' }, '--json')).toMatchObject([3, { unchecked: 2 }])
  const ofShop = await check({ SERVICE: 'shop' })
  expect(ofShop).toEqual([1, expect.stringMatching(/litebus_shop.*: correct service/u)])
  expect(ofShop).toEqual([1, expect.not.stringMatching(/start|migrate: true/u)])
  expect(await check({ SERVICE: 'shop', PLACE: 'litebus_billing' })).toEqual([
    2,
    expect.stringMatching(/belongs? to billing/u),
  ])
}, 300_000)

it('litebus check-workflows lets a module that starts its bus change no table', async () => {
  await using service = await withJobs(checkout('charge'), 2)
  await service.assignTo('billing')
  await service.storage.advanceTime?.(2 * hour)
  const before = await dumpOf(service)
  const env = { DATABASE_URL: service.url, STEP: 'bill card', START: 'yes' }
  expect(await runCli(['check-workflows', release, '--json'], env)).toMatchObject({
    code: 3,
    out: expect.stringContaining('"conflicts":2'),
  })
  expect(await dumpOf(service)).toEqual(before)
}, 120_000)

it('litebus check-workflows shows its progress on a terminal, and refuses what it would ignore', async () => {
  await using service = await withJobs(checkout('charge'), 2)
  const env = jest.replaceProperty(process, 'env', { ...process.env, DATABASE_URL: service.url })
  const { bus } = await import('../../../fixtures/workflow-release.ts').finally(() => {
    env.restore()
  })
  service.scope.defer(async () => bus.storage[Symbol.asyncDispose]?.())
  expect(await litebus(['check-workflows', release], { typed: '' })).toMatchObject({
    code: 0,
    err: 'Jobs so far: 2',
  })
  expect(await litebus(['check-workflows', release, '--service', 'shop'])).toMatchObject({
    code: 2,
    err: expect.stringContaining('expected no --service'),
  })
  expect(await litebus(['check-workflows', pathOf('../../../support/payloads/keys.ts')])).toMatchObject({
    code: 2,
    err: expect.stringContaining('to export bus'),
  })
})

it('doctor and the console name a change that a running instance has met', async () => {
  await using service = await withJobs(checkout('charge'), 2)
  await service.storage.advanceTime?.(2 * hour)
  await service.start({ handlers: [workflow(checkout('bill card'), { onChange: 'warn' })] })
  await eventually(
    async () => {
      expect((await service.cli('doctor')).out).toMatch(
        /2 jobs, such as \S+, have gone on without the stored step "charge", and called "bill card"/u,
      )
    },
    { expectation: 'the instance to announce the change', timeoutMs: 90_000 },
  )
  await using site = createConsole({
    storage: service.storage,
    authorize: () => ({ actor: 'on-call', permissions: ['view'] }),
  })
  const page = await site.fetch(new Request('http://localhost/admin/litebus/?page=stalls'))
  expect(await page.text()).toContain('have gone on without the stored step')
}, 120_000)
