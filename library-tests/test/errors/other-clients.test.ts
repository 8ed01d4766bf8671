import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it } from '@jest/globals'
import { Redis } from 'ioredis'
import { createTransport } from 'nodemailer'
import { DataTypes, Sequelize } from 'sequelize'
import { leaksOf, expectAnswerAsPlain, logOf, type Catch } from '../../support/caught-error.ts'
import { errorOf, host, ignore, LocalServers } from '../../support/local-servers.ts'

const secret = ['TOP', 'SECRET'].join('')

const failures = {
  async ioredis(on: LocalServers) {
    const port = await on.redis('-OOM command not allowed')
    const client = new Redis({ host, port, protocol: 2, enableReadyCheck: false }).on('error', ignore)
    await client.set('session', secret).finally(() => {
      client.disconnect()
    })
  },
  async nodemailer(on: LocalServers) {
    const port = await on.smtp('220 hello', '550 no such user')
    const message = { from: 'shop@example.org', to: 'ann@example.org', text: secret }
    await createTransport({ host, port, ignoreTLS: true }).sendMail(message)
  },
  'a process that cannot start'() {
    throw spawnSync(`${import.meta.dirname}/absent`, ['--password', secret]).error ?? new Error('started')
  },
  'a process that fails': () => promisify(execFile)('false', ['--password', secret]),
  async 'a validation of Sequelize'() {
    const password = { type: DataTypes.TEXT, validate: { len: [20, 99] as [number, number] } }
    const accounts = new Sequelize({ dialect: 'postgres' }).define('account', { password })
    await accounts.build({ password: secret }).validate()
  },
}

async function failureOf(name: keyof typeof failures): Promise<unknown> {
  await using servers = new LocalServers()
  return await errorOf(() => failures[name](servers))
}

it.each(Object.keys(failures) as (keyof typeof failures)[])(
  'the error of %s leaves no secret',
  async (name) => {
    expect(await leaksOf(await failureOf(name), secret)).toEqual([])
  },
)

it.each<[keyof typeof failures, Catch]>([
  [
    'ioredis',
    (error) => [
      error.message,
      error.command.name,
      Array.isArray(error.command.args),
      typeof logOf(error.command.args),
    ],
  ],
  [
    'nodemailer',
    (error) => [error.responseCode, error.response, error.rejected, error.rejectedErrors[0].recipient],
  ],
  ['a process that cannot start', (error) => [error.code, error.path, typeof logOf(error.spawnargs)]],
  [
    'a validation of Sequelize',
    ({ errors: [item] }) => [item.path, item.type, item.validatorKey, item.message, typeof logOf(item)],
  ],
])('a catch decides on the error of %s as on the original', async (name, decide) => {
  await expectAnswerAsPlain(await failureOf(name), decide)
})

it.each<object>([
  { params: { page: 2 } },
  { query: 'shoes', params: ['red'], parameters: { page: 2 }, args: [1] },
  { client: { id: 7, name: 'Acme' }, req: 'r-1' },
  { command: { name: 'ship', id: 7, args: ['lamp'] } },
  { url: 'https://shop.example/orders/7' },
])("an application's own members %j stay", async (members) => {
  const read: Catch = (error) => Object.keys(members).map((name) => error[name])
  await expectAnswerAsPlain(Object.assign(new Error('failed'), members), read)
})

it('a plain client with methods leaves no key', async () => {
  expect(
    await leaksOf(Object.assign(new Error('failed'), { client: { key: secret, send: ignore } }), secret),
  ).toEqual([])
})
