/* Runs each user of the manual with exactly the grants that its page has. */
import { expect, test } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { mysqlStorage } from '@litebus/storage-mysql'
import { createAccount } from '../../../../packages/storage-mysql/test/accounts.ts'
import { readPage } from '../../../support/readmes/pages.ts'
import { until } from '../../../support/services/index.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'
import { queryMysql } from '../../../support/services/mysql/query-mysql.ts'

const grants = readPage('docs/storages/mysql-operations.md').match(/^GRANT .*;$/gm) ?? []
const task = defineContract<string>({ name: 'task', version: 1 })
const by = { actor: 'ada', reason: 'incident' }
const lacksRight = /lacks a right/

await describeMysql('the users of the manual', (server) => {
  test('each can do its own work, and not that of another', async () => {
    await using database = await server.createDatabase()
    await using scope = new AsyncDisposableStack()
    async function logInAs(role: string) {
      const { user, url } = scope.use(await createAccount(database.url))
      const own = grants.filter((grant) => grant.includes(`'${role}'`))
      expect(own).not.toEqual([])
      const sql = own
        .join('\n')
        .replaceAll(`'${role}'`, user)
        .replaceAll(' shop.', ` ${new URL(url).pathname.slice(1)}.`)
      await queryMysql(database.url, sql)
      const storage = scope.use(mysqlStorage({ connection: url, isolation: 'read committed' }))
      return { url, storage, operations: createOperations({ storage }) }
    }
    const [migration, application] = [await logInAs('migration'), await logInAs('application')]
    const [operator, reader] = [await logInAs('operator'), await logInAs('reader')]

    for (const { storage } of [application, operator, reader])
      await expect(storage.schema.migrate()).rejects.toThrow(lacksRight)
    await migration.storage.schema.migrate()
    await expect(migration.storage.inbox.probe()).rejects.toThrow(lacksRight)

    const handled: string[] = []
    let isDown = true
    const handler = defineHandler({
      contract: task,
      handle: (text) => (isDown && text === 'first' ? reject({ code: 'DOWN' }) : void handled.push(text)),
    })
    await using bus = createBus({
      storage: mysqlStorage({ connection: application.url, isolation: 'read committed' }),
      handlers: [handler],
      logger,
    })
    await bus.start()
    const { id } = await bus.transaction((transaction) =>
      bus.send(task, 'first', { orderingKey: 'k', transaction }),
    )
    await bus.send(task, 'second', { orderingKey: 'k', idempotency: { key: 'once' } })
    await bus.schedule(task, 'later', { key: 'k', afterMs: 3_600_000 })
    await until(async () => (await reader.operations.blockedKeys()).items.length === 1)
    isDown = false

    const { operations: inspect } = reader
    expect(await inspect.overview()).toMatchObject({ inbox: { parked: 1, keysBlocked: 1 }, instances: 1 })
    expect((await inspect.find('once')).items).toHaveLength(1)
    expect(await inspect.message('inbox', id)).toMatchObject({ message: { state: 'parked' } })
    expect(await inspect.payload('inbox', id)).toHaveProperty('body')
    expect((await inspect.timers()).items).toMatchObject([{ key: 'k' }])
    expect(await inspect.preview({ action: 'cancel', orderingKey: 'k' })).toMatchObject({ count: 1 })
    expect(await inspect.previewErasure({ orderingKey: 'k', cancelUnfinished: true })).toMatchObject({
      erased: { deadLetters: 1 },
    })
    for (const list of [
      'groups',
      'workers',
      'heldKeys',
      'stalls',
      'history',
      'scheduleStates',
      'auditTrail',
      'replays',
      'sagas',
      'encryptionKeys',
    ] as const)
      await inspect[list]()
    await inspect.planReplay({})
    for (const { operations } of [reader, operator])
      expect(
        (await operations.doctor()).filter(({ check }) => check === 'permissions' || check === 'schema'),
      ).toEqual([])

    expect(JSON.stringify(await migration.operations.doctor())).not.toContain('lacks')

    const plan = await inspect.deadLetters.plan({})
    const repairs = ({ operations }: typeof reader) => [
      () => operations.act({ action: 'correct', id, body: '"corrected"' }, by),
      () =>
        operations.deadLetters.execute(plan, {
          approval: { approver: 'ada', reason: 'fixed', scope: ['inbox'], expiresAt: new Date(4e12) },
          watchMs: 0,
        }),
      () => operations.act({ action: 'purge', ids: [id] }, by),
      () => operations.erase({ orderingKey: 'k', cancelUnfinished: true, followUps: true }, by),
    ]
    for (const repair of repairs(application))
      await expect(repair()).rejects.toThrow("found the application's role")
    for (const repair of [
      ...repairs(reader),
      () => inspect.pause(by),
      () => inspect.replay({ ...by, toAll: true }),
    ])
      await expect(repair()).rejects.toThrow(lacksRight)
    expect(await inspect.overview()).toMatchObject({ inbox: { parked: 1 }, pauses: [] })

    const [correct, redrive, purge, erase] = repairs(operator)
    await operator.operations.pause(by)
    await correct?.()
    await redrive?.()
    await operator.operations.resume(by)
    // The worker learns of the end of the pause at its next poll.
    await until(() => handled.length >= 2)
    await bus.drain()
    expect(handled).toEqual(['corrected', 'second'])
    expect(await operator.operations.replay({ ...by, toAll: true })).toMatchObject({ isFinished: true })
    expect(await purge?.()).toMatchObject({ count: 1 })
    expect(await erase?.()).toMatchObject({ erased: { finishedMessages: 1, timers: 1 }, isComplete: true })
  })
})
