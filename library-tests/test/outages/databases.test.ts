/* A handler uses another database than the storage's, and that database is down. */
import { describe, expect, it } from '@jest/globals'
import { createConnection } from 'mysql2/promise'
import pg from 'pg'
import { errorOf, host, ignore, LocalServers } from '../../support/local-servers.ts'
import { isWaitedOut } from '../../support/outage.ts'
import { postgresClients } from '../../support/sql-clients.ts'

type Condition = (servers: LocalServers) => Promise<number>

/** Answers the start of a session with an error of PostgreSQL. */
const refusing =
  (state: string): Condition =>
  (on) => {
    const fields = Buffer.from(`SFATAL\0VFATAL\0C${state}\0Mno\0\0`)
    const packet = Buffer.concat([Buffer.from([0x45, 0, 0, 0, fields.length + 4]), fields])
    return on.tcp((socket) => socket.once('data', () => socket.end(packet)))
  }

describe.each(Object.entries(postgresClients))('%s', (name, run) => {
  const conditions: [string, boolean, Condition][] = [['a closed port', true, (on) => on.closed()]]
  // The class of this error in Sequelize says "connection error".
  if (name !== 'Sequelize') conditions.push(['a wrong password', false, refusing('28P01')])
  // postgres.js connects again by itself in these cases.
  if (name !== 'postgres.js')
    conditions.push(
      ['a proxy without a backend', true, (on) => on.cutting()],
      ['too many connections', true, refusing('53300')],
      ['a server that is starting', true, refusing('57P03')],
    )

  it.each(conditions)('with %s is waited out: %s', async (_, isOutage, condition) => {
    await using servers = new LocalServers()
    const url = `postgresql://shop@${host}:${String(await condition(servers))}/shop`
    const error = await errorOf(() => run(url, 'ann', 'token'))
    const wrapped = new Error('the work has failed', { cause: error })
    expect([await isWaitedOut(error), await isWaitedOut(wrapped)]).toEqual([isOutage, isOutage])
  })
})

it.each([
  ['a pool', (settings: pg.PoolConfig) => new pg.Pool(settings).query('select 1')],
  ['a client', (settings: pg.PoolConfig) => new pg.Client(settings).on('error', ignore).connect()],
])('the connection timeout of %s of pg is waited out', async (_, connect) => {
  await using servers = new LocalServers()
  const settings = { host, port: await servers.silent(), user: 'shop', connectionTimeoutMillis: 20 }
  expect(await isWaitedOut(await errorOf(() => connect(settings)))).toBe(true)
})

it.each<[string, boolean, Condition]>([
  ['a closed port', true, (on) => on.closed()],
  ['a closed connection', true, (on) => on.tcp((socket) => socket.end())],
  ['too many connections', true, (on) => on.mysql(1040, 'Too many connections')],
  ['a shutdown', true, (on) => on.mysql(1053, 'Server shutdown in progress')],
  ['a read-only server', true, (on) => on.mysql(1290, 'running with the --read-only option')],
  ['a forbidden file', false, (on) => on.mysql(1290, 'running with the --secure-file-priv option')],
  ['a wrong password', false, (on) => on.mysql(1045, 'Access denied')],
])('mysql2 with %s is waited out: %s', async (_, isOutage, condition) => {
  await using servers = new LocalServers()
  const port = await condition(servers)
  expect(await isWaitedOut(await errorOf(() => createConnection({ host, port })))).toBe(isOutage)
})
