import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, reject, silentLogger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'
import { eventually } from '../../../support/services/eventually.ts'
import { describeMysql } from '../../../support/services/mysql/describe-mysql.ts'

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
      storage: mysqlStorage({ connection: database.url }),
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

    expect(await cli('migrate')).toMatchObject({ code: 0, out: expect.stringContaining('version 1 already') })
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
})
