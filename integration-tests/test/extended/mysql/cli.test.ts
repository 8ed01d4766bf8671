import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { expect, it } from '@jest/globals'
import { createBus, type BusStorage } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { run } from '../../../../packages/cli/src/index.ts'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'

const task = defineContract<string>({ name: 'task', version: 1 })
const key = `o'Brien \\ "ü"`

await describeMysql('the CLI with a URL', (server) => {
  it('inspects a service, redrives the dead letter of a blocked key, and erases that key', async () => {
    await using database = await server.migratedDatabase('litebus_shop_')
    const cli = (...args: string[]) =>
      litebus(['--database', database.url, '--service', 'shop', ...args], { env: { USER: 'ada' } })
    const handled: string[] = []
    let isDown = true
    const handler = defineHandler({
      contract: task,
      handle: (text) => (isDown ? reject({ code: 'DOWN' }) : void handled.push(text)),
    })
    await using bus = createBus({
      service: 'shop',
      storage: mysqlStorage({ connection: database.url, isolation: 'read committed' }),
      handlers: [handler],
      logger: silentLogger,
    })
    await bus.start()
    const { id } = await bus.send(task, 'first', { orderingKey: key })
    await bus.send(task, 'second', { orderingKey: key })
    await eventually(
      async () => {
        expect((await cli('blocked-keys')).out).toContain(key)
      },
      { expectation: 'the key is blocked' },
    )
    isDown = false

    expect(await cli('migrate')).toMatchObject({ code: 0, out: expect.stringContaining('version 4 already') })
    for (const [command, shown] of Object.entries({
      status: 'inbox',
      groups: 'default',
      workers: String(process.pid),
      history: 'dead-lettered',
      messages: 'task',
      versions: 'task',
      'held-keys': key,
      'dead-letters groups': 'DOWN',
      [`show ${id}`]: 'DOWN',
      [`find ${id}`]: 'task',
      [`trace ${id}`]: 'task',
      [`payload ${id}`]: 'first',
    }))
      expect([command, await cli(...command.split(' '))]).toMatchObject([
        command,
        { code: 0, out: expect.stringContaining(shown) },
      ])
    const { findings } = JSON.parse((await cli('doctor', '--json')).out) as {
      findings: { problem: string }[]
    }
    expect(findings.map(({ problem }) => problem)).toEqual([expect.stringContaining('dead letter')])
    expect((await litebus(['--database', database.url, 'status'])).err).toContain(
      '--service shop (table prefix litebus_shop_)',
    )

    const redrive = ['dead-letters', 'redrive', '--key', key, '--reason', 'fixed', '--confirm', '1']
    expect(await cli(...redrive)).toMatchObject({ code: 2, err: expect.stringContaining('CREATE USER') })
    expect(await cli(...redrive, '--application', 'another')).toMatchObject({ code: 0 })
    await eventually(
      async () => {
        expect(await bus.storage.inbox.query({ states: ['succeeded'] })).toMatchObject({ records: [{}, {}] })
      },
      { expectation: 'both messages have succeeded' },
    )
    expect(handled).toEqual(['first', 'second'])

    const erase = ['erase', '--key', key, '--reason', 'request', '--confirm', '2', '--application', 'another']
    expect(await cli(...erase)).toMatchObject({ code: 0 })
    expect(await bus.storage.inbox.get(id)).toMatchObject({ payload: 'deleted' })
    expect((await cli('audit')).out).toMatch(/erase[^]*redrive|redrive[^]*erase/)
  })

  /** Starts a service, and gives it one dead letter with the ordering key `k`. */
  async function failIn(service: string, storage: BusStorage<unknown>, options = {}) {
    const handlers = [
      defineHandler({ contract: task, handle: () => reject({ code: `IN_${service.toUpperCase()}` }) }),
    ]
    await using bus = createBus({ service, storage, handlers, logger: silentLogger })
    await bus.start()
    const { id } = await bus.send(task, service, { orderingKey: 'k', ...options })
    await bus.drain()
    return id
  }

  it('finds a service under its own prefix, in the database that --schema names', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await server.migratedDatabase('old_'))
    await failIn('shop', mysqlStorage({ connection: url, tablePrefix: 'old_', isolation: 'read committed' }))
    const env = {
      LITEBUS_DATABASE_URL: scope.use(await server.createDatabase()).url.replace('mysql:', 'jdbc:mariadb:'),
      LITEBUS_SCHEMA: new URL(url).pathname.slice(1),
      LITEBUS_TABLE_PREFIX: 'another_',
    }
    const { out, err } = await litebus(['--service', 'shop', 'redrive', '--dry-run'], { env })
    expect(out).toContain('IN_SHOP')
    expect(err).toContain(`Database ${new URL(url).host}/${env.LITEBUS_SCHEMA}, table prefix old_`)
  })

  it('names the services before each command that selects none, also after a migration of the default tables', async () => {
    await using database = await server.migratedDatabase('litebus_shop_')
    await failIn('shop', mysqlStorage({ connection: database.url, isolation: 'read committed' }))
    for (const command of ['migrate', 'blocked-keys', 'erase --key k --dry-run'])
      expect((await litebus(['--database', database.url, ...command.split(' ')])).err).toMatch(
        /^Warning: no service is selected.*--service shop/u,
      )
  })

  it('takes each form of connection string that a bus takes, and prints the same warning once', async () => {
    await using database = await server.migratedDatabase('litebus_shop_')
    const { hostname: host, port, username: user, password, pathname } = new URL(database.url)
    const name = pathname.slice(1)
    for (const connection of [
      ` "${database.url}?reconnect=true" `,
      `jdbc:${database.url}?autoReconnect=true`,
      `Server=${host}; Port=${port}; Database=${name}; Uid=${user}; Pooling=true; Pwd=${password}`,
      `mysql -h ${host} -P ${port} -u ${user} --compress --password=${password} ${name}`,
    ]) {
      const warnings: string[] = []
      await mysqlStorage({
        connection,
        logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
      }).close()
      expect(warnings).toEqual([expect.stringContaining('that the storage ignores')])
      for (const command of ['status', 'migrate']) {
        const { code, err } = await litebus(['--database', connection, '--service', 'shop', command])
        expect([connection, code, err.split(String(warnings[0])).length]).toEqual([connection, 0, 2])
      }
    }
  })

  it('refuses the commands that need PostgreSQL', async () => {
    await using database = await server.migratedDatabase()
    for (const command of ['transport queues', 'partitions remove eu --reason test'])
      expect([command, (await litebus(['--database', database.url, ...command.split(' ')])).code]).toEqual([
        command,
        2,
      ])
  })

  it('serves and traces two services on MySQL beside one on PostgreSQL', async () => {
    await using scope = new AsyncDisposableStack()
    const { url } = scope.use(await server.createDatabase())
    const other = scope.use(await testDatabase('PostgreSQL', 'litebus_mail'))
    const causationId = await failIn('shop', mysqlStorage({ connection: url, isolation: 'read committed' }))
    await failIn('billing', mysqlStorage({ connection: url, isolation: 'read committed' }), { causationId })
    await failIn('mail', other.open(), { causationId })
    const config = join(scope.use(await mkdtempDisposable(join(tmpdir(), 'litebus-'))).path, 'mail.json')
    await writeFile(config, JSON.stringify({ database: other.url, service: 'mail' }))
    const shop = ['--database', url, '--service', 'shop', '--with-config', config]

    const { out, err } = await litebus(['trace', 'k', ...shop])
    expect(err).toContain('Searched billing, shop, mail')
    expect(out.match(/IN_\w+/gu)?.toSorted()).toEqual(['IN_BILLING', 'IN_MAIL', 'IN_SHOP'])

    const printed = Promise.withResolvers<string>()
    const terminal = {
      out: printed.resolve,
      err: () => undefined,
      env: {},
      isInteractive: false,
      ask: () => Promise.resolve(undefined),
    }
    const listening = process.listeners('SIGTERM')
    const serving = run(['console', '--read-only', '--with-service', 'billing', ...shop], terminal)
    const address = await Promise.race([printed.promise, serving.then(String)])
    for (const service of ['shop', 'billing', 'mail']) {
      const page = await fetch(new URL(`?page=dead-letters&service=${service}`, address))
      expect([...new Set((await page.text()).match(/IN_\w+/gu))]).toEqual([`IN_${service.toUpperCase()}`])
    }
    process.listeners('SIGTERM').find((one) => !listening.includes(one))?.('SIGTERM')
    expect(await serving).toBe(0)
  })
})
