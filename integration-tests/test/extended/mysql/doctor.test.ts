/* The findings of `doctor` that concern the server. They need a server of their own, since they change its settings. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, silentLogger } from '@litebus/core'
import type { Finding } from '@litebus/core/adapter'
import { createOperations } from '@litebus/operations'
import { mysqlStorage } from '@litebus/storage-mysql'
import { createAccount } from '../../../../packages/storage-mysql/test/accounts.ts'
import { openSession } from '../../../../packages/storage-mysql/test/sessions.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'
import type { ServiceNode } from '../../../support/services/service-node.ts'

async function doctor(
  connection: string,
  application: readonly string[] = ['another'],
): Promise<readonly Finding[]> {
  await using storage = mysqlStorage({ connection, statementTimeoutMs: 3000, isolation: 'read committed' })
  const findings = await createOperations({ storage, credentials: { application } }).doctor()
  for (const { problem, remedy } of findings)
    expect(problem + remedy).not.toMatch(/vacuum|pg_|postgres|pgbouncer/i)
  return findings
}

await describeWithServices('doctor', ['startMysqlNode'], ({ startMysqlNode }) => {
  describe.each(['MySQL', 'MariaDB'] as const)('on %s', (flavour) => {
    let node: ServiceNode
    let url: string
    beforeAll(async () => {
      node = await startMysqlNode({
        flavour,
        settings: { log_bin: 'log', server_id: '1', binlog_format: 'ROW' },
      })
      // MariaDB's anonymous accounts would take precedence over those of the tests.
      await node.ctl(['CREATE DATABASE shop', "DELETE FROM user WHERE user = ''", 'FLUSH PRIVILEGES'])
      url = node.url.replace(/mysql$/, 'shop')
      await using storage = mysqlStorage({ connection: url, isolation: 'read committed' })
      await storage.schema.migrate()
    })
    afterEach(() =>
      node.ctl([
        "SET GLOBAL init_connect = '', time_zone = 'SYSTEM', read_only = OFF, max_connections = 151",
      ]),
    )
    afterAll(async () => {
      await node[Symbol.asyncDispose]()
    })

    /** Waits for a finding, runs the statements of its remedy as an administrator, and returns the findings that are left. */
    async function cure(
      problem: RegExp,
      connection = url,
      application?: readonly string[],
    ): Promise<readonly Finding[]> {
      let remedy = ''
      await eventually(
        async () => {
          const findings = await doctor(connection, application)
          expect(findings).toContainEqual(
            expect.objectContaining({ problem: expect.stringMatching(problem) }),
          )
          remedy = findings.find((one) => problem.test(one.problem))?.remedy ?? ''
        },
        { expectation: `the finding ${String(problem)}` },
      )
      const statements = remedy.match(/^.*;$/gm) ?? []
      expect(statements).not.toEqual([])
      await queryMysql(node.url, statements.join('\n'))
      // The server ends a killed session or statement in the background.
      await until(
        async () => !(await doctor(connection, application)).some((one) => problem.test(one.problem)),
      )
      return doctor(connection, application)
    }

    async function createOperator(rights = 'SELECT, INSERT, UPDATE, DELETE') {
      const account = await createAccount(url)
      await account.grant(rights)
      await node.ctl([`GRANT PROCESS ON *.* TO ${account.user}`])
      return account
    }

    test('finds a long transaction, but not a new one on a server in another time zone', async () => {
      await using operator = await createOperator()
      using session = await openSession(url)
      session.on('error', () => undefined)
      await session.query('BEGIN')
      await session.query('SELECT * FROM litebus_service')
      await node.ctl(["SET GLOBAL time_zone = '+12:00'"])
      expect(await doctor(operator.url)).toEqual([])
      // The clock of each new session, except those of administrators, is ten minutes ahead.
      await node.ctl(["SET GLOBAL init_connect = 'SET timestamp = UNIX_TIMESTAMP() + 600'"])
      expect(
        await cure(
          new RegExp(`^Session ${String(session.threadId)} has had a transaction open for 6\\d\\d seconds`),
          operator.url,
        ),
      ).toEqual([])
    })

    test('finds the statement that waits for the metadata lock of the queue', async () => {
      using holder = await openSession(url)
      using changer = await openSession(node.url)
      await holder.query('BEGIN')
      await holder.query('SELECT * FROM litebus_inbox_queue')
      const change = changer
        .query('ALTER TABLE shop.litebus_inbox_queue ADD COLUMN mine INT')
        .then(String, String)
      expect(
        await cure(new RegExp(`^Session ${String(changer.threadId)} has waited for the metadata lock`)),
      ).toEqual([])
      expect(await change).toContain('interrupted')
    })

    test('names a locked table to a login that cannot see other sessions', async () => {
      await using account = await createAccount(url)
      await account.grant('SELECT')
      using holder = await openSession(url)
      await holder.query('LOCK TABLES litebus_inbox_queue WRITE')
      expect(await doctor(account.url)).toContainEqual(
        expect.objectContaining({
          severity: 'error',
          problem: expect.stringContaining('lock of the table litebus_inbox_queue'),
        }),
      )
      await holder.query('UNLOCK TABLES')
      expect(
        await cure(/cannot see other sessions, so long transactions .* were not checked/, account.url),
      ).toEqual([])
    })

    test.each(flavour === 'MySQL' ? ['read_only', 'super_read_only'] : ['read_only'])(
      'finds %s',
      async (setting) => {
        await using operator = await createOperator()
        await node.ctl([`SET GLOBAL ${setting} = ON`])
        expect(await cure(/^The server is read-only/, operator.url)).toEqual([])
        await queryMysql(operator.url, 'DELETE FROM litebus_cell')
      },
    )

    test('finds that few connections are left', async () => {
      using sessions = new DisposableStack()
      for (let count = 0; count < 37; count += 1) sessions.use(await openSession(url))
      await node.ctl(['SET GLOBAL max_connections = 41'])
      expect(await cure(/of the server's 41 connections are in use/)).toEqual([])
    })

    test.each([
      ['an operator', 'SELECT, INSERT, DELETE', false, /lacks UPDATE on litebus_service, .* more rights/],
      [
        'the application',
        'SELECT',
        true,
        /lacks INSERT on litebus_service, UPDATE on litebus_service, DELETE on/,
      ],
      ['a reader', 'SHOW VIEW', false, /lacks SELECT on litebus_migration/],
    ])('finds the rights that %s lacks', async (_, rights, isApplication, problem) => {
      await using account = await createOperator(rights)
      expect(await cure(problem, account.url, isApplication ? [account.user] : undefined)).toEqual([])
    })

    test('accepts rights that a login has through a role', async () => {
      await using account = await createAccount(url)
      await node.ctl([
        'CREATE ROLE repairs',
        'GRANT SELECT, INSERT, UPDATE, DELETE ON shop.* TO repairs',
        'GRANT PROCESS ON *.* TO repairs',
        `GRANT repairs TO ${account.user}`,
        `SET DEFAULT ROLE repairs ${flavour === 'MySQL' ? 'TO' : 'FOR'} ${account.user}`,
      ])
      expect(await doctor(account.url, [account.user])).toEqual([])
    })

    test('finds a table of the application that a rollback does not undo', async () => {
      await queryMysql(url, 'CREATE TABLE `old orders` (id INT) ENGINE = MyISAM')
      expect(await cure(/can exist without their messages: old orders/)).toEqual([])
    })

    test.each([
      [
        'a binary log of statements',
        "SET GLOBAL binlog_format = 'STATEMENT'",
        /^Set (binlog_format) to (ROW)\.$/,
        'SET GLOBAL $1 = $2',
      ],
      [
        'a table of LiteBus with another engine',
        'ALTER TABLE litebus_fact ENGINE = MyISAM',
        /^Run (ALTER TABLE .*)\.$/,
        '$1',
      ],
    ])('finds %s, which the start refuses', async (_, harm, remedy, statement) => {
      await queryMysql(url, harm)
      const [finding] = await doctor(url)
      expect(finding).toMatchObject({
        severity: 'error',
        problem: expect.stringContaining('No bus can start'),
        remedy: expect.stringMatching(remedy),
      })
      await queryMysql(url, String(finding?.remedy.replace(remedy, statement)))
      expect(await doctor(url)).toEqual([])
    })

    test('does not recommend the transport of PostgreSQL to a service without a transport', async () => {
      const sends = [defineContract<string>({ name: 'charge', version: 1, receiver: 'billing' })]
      const storage = mysqlStorage({ connection: url, tablePrefix: 'orders_', isolation: 'read committed' })
      await using bus = createBus({ service: 'orders', storage, sends, migrate: true, logger: silentLogger })
      await bus.start()
      expect(await createOperations({ storage: bus.storage }).doctor()).toContainEqual(
        expect.objectContaining({ remedy: expect.stringMatching(/^Give these services a transport\. /) }),
      )
    })

    test('finds a server that is read-only as the readers of Aurora are', async () => {
      await using reader = await startMysqlNode({ flavour, settings: { innodb_read_only: 'ON' } })
      expect(await doctor(reader.url)).toContainEqual(
        expect.objectContaining({ severity: 'error', remedy: expect.stringContaining('innodb_read_only') }),
      )
    })

    test.each([
      ['accepts the next schema version if it serves this release', 1, 2, 0],
      ['refuses the next schema version if it does not', 1, 1, 1],
      ['refuses a schema that is two versions ahead', 2, 2, 1],
    ])('%s', async (_, ahead, completion, errors) => {
      await queryMysql(
        url,
        `INSERT INTO litebus_migration SELECT MAX(version) + ${String(ahead)}, 1, ${String(completion)} FROM litebus_migration`,
      )
      const findings = await doctor(url).finally(() =>
        queryMysql(url, 'DELETE FROM litebus_migration ORDER BY version DESC LIMIT 1'),
      )
      expect(findings.filter(({ problem }) => problem.includes('schema version'))).toHaveLength(errors)
    })

    test('finds a missing table, and a database without tables', async () => {
      await queryMysql(url, 'RENAME TABLE litebus_replay TO lost; CREATE DATABASE unused')
      expect(await doctor(url)).toContainEqual(
        expect.objectContaining({ problem: 'The table litebus_replay is missing.' }),
      )
      await queryMysql(url, 'RENAME TABLE lost TO litebus_replay')
      expect((await doctor(url.replace(/shop$/, 'unused')))[0]?.remedy).toContain('run litebus migrate')
    })
  })
})
