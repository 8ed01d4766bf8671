import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, defineTransactionalHandler, retry } from '@litebus/core'
import { postgresStorage, type PostgresTransaction } from '@litebus/storage-postgres'
import pg from 'pg'
import { checkOutRelease, previousRelease } from '../../../support/compatibility/release-checkout.ts'
import { createExampleProject } from '../../../support/readmes/example-project.ts'
import { eventually, postgres } from '../../../support/services/index.ts'

const server = await postgres()

/** Leaves a row in each state, then sends and handles messages until the table `finish` has a row. */
const oldInstance = `
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, defineTransactionalHandler, reject, retry } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
const [step, sample] = ['step', 'sample'].map((name) => defineContract({ name, version: 1 }))
const lines = []
const log = (text, fields) => lines.push([text, fields])
const logger = { debug() {}, info() {}, warn: log, error: log }
const storage = postgresStorage({ pool, logger })
const results = { parked: reject({ code: 'NO' }), retryScheduled: retry({ code: 'LATER', afterMs: 3_600_000 }) }
const bus = createBus({ storage, logger, handlers: [
  defineHandler({ contract: sample, handle: (state) => results[state] }),
  defineTransactionalHandler({ contract: step, async handle(n, { transaction }) {
    await transaction.query("insert into effects (release, n) values ('old', $1)", [n])
  } }),
] })
await bus.start()
for (const state of ['succeeded', 'parked', 'retryScheduled', 'awaiting']) {
  const { id } = await bus.send(sample, state, {
    tenantId: 'acme', orderingKey: state, correlationId: 'c', headers: { price: '5 €' }, idempotency: { key: state },
    visibility: { afterMs: state === 'awaiting' ? 3_600_000 : 0 },
  })
  while ((await storage.inbox.get(id)).state !== state);
  await pool.query('insert into samples values ($1, $2)', [id, JSON.stringify(await storage.inbox.get(id))])
}
let sent = 0
while ((await pool.query('select from finish')).rowCount === 0) {
  // Sending is faster than handling, so the backlog needs a limit.
  if ((await pool.query('select pg_sleep(0.05) from effects having count(*) < $1', [sent - 100])).rowCount > 0) continue
  await bus.send(step, sent, sent % 5 === 0 ? {} : { orderingKey: String(sent % 5) })
  sent++
}
await bus.stop()
await pool.end()
console.log(JSON.stringify({ sent, lines: lines.filter(([text, fields]) => !['NO', 'LATER'].includes(fields?.code) && !/block|delayed message/.test(text)) }))
`

test('an instance of the previous release works beside a new service under load across the migration and a rollback', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.createDatabase())
  const pool = scope.adopt(new pg.Pool({ connectionString: url }), (open) => open.end())
  await pool.query(
    'create table effects (at serial, release text, n int); create table samples (id text, record json); create table finish ()',
  )
  const project = scope.use(await createExampleProject((await checkOutRelease(previousRelease)).folder))
  await project.add({ name: 'old', code: oldInstance })
  const running = project.run('old', { DATABASE_URL: url }, 170_000)
  const finish = () => pool.query('insert into finish default values').then(() => running)
  scope.defer(async () => {
    await finish()
  })
  const countOf = async (release: string) =>
    (await pool.query('select from effects where release = $1', [release])).rows.length
  const untilMoreBy = async (release: string) => {
    const before = await countOf(release)
    await eventually(
      async () => {
        expect(await countOf(release)).toBeGreaterThan(before + 50)
      },
      { expectation: `the ${release} instance to work`, timeoutMs: 60_000 },
    )
  }
  await untilMoreBy('old')

  const mail = defineContract<number>({ name: 'mail', version: 1 })
  const mailed: number[] = []
  let isFailing = false
  const step = defineTransactionalHandler<number, PostgresTransaction>({
    contract: defineContract({ name: 'step', version: 1 }),
    async handle(n, { attempt, transaction, send, schedule }) {
      // Later messages of the key fall asleep behind a retry.
      if (attempt === 1 && (isFailing || n % 21 === 0))
        return retry({ code: 'BUSY', afterMs: isFailing ? 3_600_000 : 50 })
      await transaction.query("insert into effects (release, n) values ('new', $1)", [n])
      await (n % 2 === 0
        ? send(mail, n, { orderingKey: String(n % 5) })
        : schedule(mail, n, { key: String(n), afterMs: 0 }))
      return undefined
    },
  })
  const handlers = [
    step,
    // The service adopts the tables because it handles every contract in them.
    defineHandler({ contract: defineContract({ name: 'sample', version: 1 }), handle: () => undefined }),
    defineHandler({ contract: mail, group: 'mail', handle: (n) => void mailed.push(n) }),
  ]
  const deploy = () =>
    scope.use(createBus({ service: 'billing', storage: postgresStorage({ connection: url }), handlers }))
  const rolledBack = deploy()
  await rolledBack.start()
  await untilMoreBy('new')
  await untilMoreBy('old')
  const untilRowsSleep = (doSleep: boolean) =>
    eventually(
      async () => {
        const { rows } = await pool.query(
          'select from litebus.inbox_queue where is_asleep and group_name = $1',
          [''],
        )
        expect(doSleep ? rows.length > 10 : rows.length === 0).toBe(true)
      },
      { expectation: doSleep ? 'rows to sleep' : 'the old instance to handle them', timeoutMs: 60_000 },
    )
  isFailing = true
  await untilRowsSleep(true)
  await rolledBack.stop()
  isFailing = false
  await pool.query(
    `update litebus.inbox_queue set due_at = now() where due_at > now() and failures @> '[{"k": "BUSY"}]'`,
  )
  await untilRowsSleep(false)
  await untilMoreBy('old')
  const bus = deploy()
  await bus.start()
  await untilMoreBy('new')
  const { sent, lines } = JSON.parse(await finish()) as { sent: number; lines: [string, unknown][] }
  // It would have logged a row of the group as skipped. During the rollback, it may notice that nobody runs the group.
  expect(lines.filter(([text]) => !text.includes('no instance runs it'))).toEqual([])

  await eventually(
    async () => {
      const byNew = await countOf('new')
      expect([byNew + (await countOf('old')), mailed.length]).toEqual([sent, byNew])
    },
    { expectation: 'each message to be handled once' },
  )
  const handled = (await pool.query<{ n: number }>('select n from effects order by at')).rows.map(
    ({ n }) => n,
  )
  expect(new Set(handled).size).toBe(sent)
  for (const key of [1, 2, 3, 4]) {
    const ofKey = handled.filter((n) => n % 5 === key)
    expect(ofKey).toEqual(ofKey.toSorted((a, b) => a - b))
  }
  const { rows: samples } = await pool.query<{ id: string; record: unknown }>('select * from samples')
  const records = await Promise.all(samples.map(({ id }) => bus.storage.inbox.get(id)))
  expect(records).toHaveLength(4)
  expect(JSON.parse(JSON.stringify(records))).toEqual(samples.map(({ record }) => record))
}, 180_000)
