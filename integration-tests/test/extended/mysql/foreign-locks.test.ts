/* Other sessions lock rows and tables of the storage while jobs run. */
import { expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { mysqlStorage } from '@litebus/storage-mysql'
import { openSession } from '../../../../packages/storage-mysql/test/sessions.ts'
import { until } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import { startTcpProxy } from '../../../support/services/tcp-proxy.ts'
import { shopPrefix } from '../../../support/storages/mysql-shop.ts'

const job = defineJob<null>({ name: 'newsletter', version: 1 })
const common = { service: 'shop', logger: silentLogger }

await describeMysql('a lock of another session', (server) => {
  /** Starts a job that runs until `finish`, locks all tables as `mysqldump` does, and waits until the session's row has run out. */
  async function backUpBesideJob() {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await server.migratedDatabase(shopPrefix))
    const finished = Promise.withResolvers<undefined>()
    const signals: AbortSignal[] = []
    const handler = defineHandler({
      contract: job,
      handle: (_, { signal }) => (signals.push(signal), finished.promise),
    })
    const bus = scope.use(
      createBus({
        ...common,
        storage: mysqlStorage({ connection: url, isolation: 'read committed' }),
        handlers: [handler],
      }),
    )
    const finish = (): void => {
      finished.resolve(undefined)
    }
    scope.defer(finish)
    await bus.start()
    const { id } = await bus.send(job, null)
    await until(() => signals.length === 1)
    const backup = scope.use(await openSession(url))
    const tables = (await queryMysql(url, 'SHOW TABLES')).map(
      (row) => `${Object.values(row).join()} READ LOCAL`,
    )
    await backup.query(`LOCK TABLES ${tables.join()}`)
    const alive = `SELECT id FROM ${shopPrefix}session WHERE alive_until > UNIX_TIMESTAMP(NOW(6)) * 1e6`
    await until(async () => (await queryMysql(url, alive)).length === 0, { intervalMs: 500 })
    const owned = scope.move()
    return {
      ...{ url, signals, backup, job: bus.jobOf(job, id), finish },
      [Symbol.asyncDispose]: () => owned.disposeAsync(),
    }
  }

  it('on all tables does not abort a running job', async () => {
    await using scene = await backUpBesideJob()
    await scene.backup.query('UNLOCK TABLES')
    expect(scene.signals.map(({ aborted }) => aborted)).toEqual([false])
    scene.finish()
    expect(await scene.job.wait({ timeoutMs: 60_000 })).toMatchObject({ state: 'succeeded' })
    expect(scene.signals).toHaveLength(1)
  })

  it('on all tables aborts the job of an instance that loses its named lock meanwhile', async () => {
    await using scene = await backUpBesideJob()
    const [{ holder } = {}] = await queryMysql(
      scene.url,
      `SELECT IS_USED_LOCK(CONCAT('litebus:session:', id)) AS holder FROM ${shopPrefix}session`,
    )
    await queryMysql(scene.url, `KILL ${String(holder)}`)
    await until(() => scene.signals[0]?.aborted === true)
    expect(scene.signals).toHaveLength(1)
  })

  it('on the row of a failing workflow does not make it lose its step', async () => {
    await using database = await server.migratedDatabase(shopPrefix)
    const { hostname: host, port } = new URL(database.url)
    await using other = await openSession(database.url)
    // Two refused attempts to lock the row show that the run has tried to record its step.
    let rollbacks = 0
    const tap = () => (bytes: Buffer) => void (rollbacks += Number(bytes.includes('ROLLBACK')))
    await using proxy = await startTcpProxy({ host, port: Number(port), tap })
    const locked = Promise.withResolvers<number>()
    const workflow = defineWorkflow({
      contract: job,
      async handle(_, { step }) {
        try {
          await step('charge', () => Promise.reject(new Error('504')), { maxAttempts: 1 })
        } finally {
          await other.query('BEGIN')
          await other.query(`SELECT seq FROM ${shopPrefix}inbox_queue FOR UPDATE`)
          locked.resolve(rollbacks)
        }
      },
    })
    const storage = mysqlStorage({ connection: proxy.through(database.url), isolation: 'read committed' })
    await using bus = createBus({ ...common, storage, handlers: [workflow] })
    await bus.start()
    const { id } = await bus.send(job, null)
    const before = await locked.promise
    await until(() => rollbacks >= before + 2)
    await other.query('ROLLBACK')
    expect(await bus.jobOf(job, id).wait({ timeoutMs: 60_000 })).toMatchObject({ state: 'failed' })
    const operations = createOperations({ storage: bus.storage })
    expect((await operations.messages({ state: 'parked', step: 'charge' })).items).toMatchObject([
      { message: { id } },
    ])
  })
})
