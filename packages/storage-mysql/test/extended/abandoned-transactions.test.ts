import { randomUUID } from 'node:crypto'
import { expect, it } from '@jest/globals'
import type { Lease } from '@litebus/core/adapter'
import { describeMysql } from '../../../../integration-tests/support/services/mysql/describe-mysql.ts'
import { until } from '../../../../integration-tests/support/services/eventually.ts'
import { queryMysql } from '../../../../integration-tests/support/services/mysql/query-mysql.ts'
import type { MysqlService } from '../../../../integration-tests/support/services/services.ts'
import { startTcpProxy } from '../../../../integration-tests/support/services/tcp-proxy.ts'
import { mysqlStorage, type MysqlStorage, type MysqlTransaction } from '../../src/index.ts'
import { createAccount } from '../accounts.ts'
import { recordingLogger } from '../recording-logger.ts'

const terms = { limit: 1, leaseMs: 600_000, maxAttempts: 10 }

/** Two instances with one lease each. The test stops renewing that of `frozen`, as a frozen process would. */
async function arrange(
  server: MysqlService,
  { hasTwoLogins = false, tap }: { hasTwoLogins?: boolean; tap?: (bytes: Buffer) => void } = {},
) {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await server.migratedDatabase())
  await queryMysql(url, 'CREATE TABLE account (id INT PRIMARY KEY)')
  const account = hasTwoLogins ? scope.use(await createAccount(url)) : undefined
  await account?.grant('SELECT, INSERT, UPDATE, DELETE')
  const logger = recordingLogger()
  const frozen = scope.use(mysqlStorage({ connection: url, isolation: 'read committed' }))
  const { hostname: host, port } = new URL(url)
  const proxy = scope.use(await startTcpProxy({ host, port: Number(port), ...(tap && { tap: () => tap }) }))
  const healthy = scope.use(
    mysqlStorage({ connection: proxy.through(account?.url ?? url), logger, isolation: 'read committed' }),
  )
  async function leaseOne({ inbox }: MysqlStorage, owner: string): Promise<Lease> {
    await inbox.append([
      { id: randomUUID(), contractName: 'job', contractVersion: 1, body: new Uint8Array() },
    ])
    return (await inbox.lease({ ...terms, owner })).envelopes[0]?.lease as Lease
  }
  const [lost, kept] = [await leaseOne(frozen, 'frozen'), await leaseOne(healthy, 'healthy')]
  const thawed = Promise.withResolvers<undefined>()
  const owned = scope.move()
  return {
    ...{ frozen, healthy, logger, lost, kept },
    /** Starts a transaction that locks a row and then stands still. `thaw` returns its result or its error. */
    async freezeIn(open: (work: (transaction: MysqlTransaction) => Promise<void>) => unknown) {
      const locked = Promise.withResolvers<number>()
      const ended = Promise.resolve(
        open(async (transaction) => {
          await transaction.query('INSERT INTO account VALUES (1)')
          locked.resolve(transaction.threadId)
          await thawed.promise
        }),
      ).catch((error: unknown) => error)
      const isStill = `SELECT 1 FROM information_schema.processlist WHERE id = ${String(await locked.promise)} AND time >= 2`
      await until(async () => (await queryMysql(url, isStill)).length > 0, { intervalMs: 200 })
      return { thaw: () => (thawed.resolve(undefined), ended) }
    },
    expire: () => queryMysql(url, "UPDATE litebus_inbox_queue SET place = 0 WHERE owner = 'frozen'"),
    takeOver: async () => (await healthy.inbox.lease({ ...terms, owner: 'healthy' })).envelopes.length,
    isLocked: () =>
      queryMysql(url, 'SELECT * FROM account FOR UPDATE NOWAIT').then(
        () => false,
        () => true,
      ),
    [Symbol.asyncDispose]: () => (thawed.resolve(undefined), owned.disposeAsync()),
  }
}

const ofStep = { group: 'default', signal: new AbortController().signal }
const step = { name: 'invoice', kind: 'step', position: 0, startedAt: 0, endedAt: 0 } as const

await describeMysql('the transaction of a frozen instance', (server) => {
  it.each(['handler', 'step'])(
    'ends when another instance takes over the message of its %s',
    async (kind) => {
      await using scene = await arrange(server)
      const { inbox } = scene.frozen
      const { thaw } = await scene.freezeIn((work) =>
        kind === 'handler'
          ? inbox.completeInTransaction(scene.lost, work)
          : inbox.steps.saveInTransaction(scene.lost, (handle) => work(handle).then(() => step), ofStep),
      )
      expect([await scene.takeOver(), await scene.isLocked()]).toEqual([0, true])
      await scene.expire()
      expect(await scene.takeOver()).toBe(1)
      await until(async () => !(await scene.isLocked()))
      expect(await thaw()).not.toBe('applied')
      expect(scene.logger.lines).toEqual([expect.stringContaining('outlived its lease')])
    },
  )

  it('ends when another instance only renews its own leases', async () => {
    await using scene = await arrange(server)
    await scene.freezeIn((work) => scene.frozen.inbox.completeInTransaction(scene.lost, work))
    await scene.expire()
    await scene.healthy.inbox.renew([scene.kept], terms.leaseMs)
    await until(async () => !(await scene.isLocked()))
    expect(scene.logger.lines).toHaveLength(1)
  })

  it.each(['succeeded', 'failed'])(
    'is left alone if the application has opened it, on the connection of a step that has %s',
    async (end) => {
      await using scene = await arrange(server)
      const work = () => (end === 'failed' ? Promise.reject(new Error(end)) : Promise.resolve(step))
      await Promise.allSettled([scene.frozen.inbox.steps.saveInTransaction(scene.lost, work, ofStep)])
      const { thaw } = await scene.freezeIn((own) => scene.frozen.transaction(own))
      await scene.expire()
      expect(await scene.takeOver()).toBe(1)
      expect(await thaw()).toBeUndefined()
    },
  )

  it('is not reported as ended behind a proxy that answers KILL itself, and gets no second KILL', async () => {
    const seen = { kills: 0, searches: 0 }
    function tap(bytes: Buffer): void {
      if (bytes.includes('UPPER(info)')) seen.searches += 1
      if (!bytes.includes('KILL ')) return
      seen.kills += 1
      bytes.write('DO  ', bytes.indexOf('KILL '))
    }
    await using scene = await arrange(server, { tap })
    await scene.freezeIn((work) => scene.frozen.inbox.completeInTransaction(scene.lost, work))
    await scene.expire()
    const search = () => scene.healthy.inbox.renew([scene.kept], terms.leaseMs)
    await search()
    await until(() => scene.logger.lines.length > 0)
    await until(() => search().then(() => seen.searches >= 4))
    expect(scene.logger.lines).toEqual([expect.stringContaining('sends no further KILL')])
    expect([seen.kills, await scene.isLocked()]).toEqual([1, true])
  })

  it('is reported by an instance whose login may not end it, and cannot commit', async () => {
    await using scene = await arrange(server, { hasTwoLogins: true })
    const { thaw } = await scene.freezeIn((work) =>
      scene.frozen.inbox.completeInTransaction(scene.lost, work),
    )
    await scene.expire()
    expect(await scene.takeOver()).toBe(1)
    expect(scene.logger.lines).toEqual([expect.stringContaining('let all instances use one login')])
    expect(await thaw()).toBe('leaseLost')
  })
})
