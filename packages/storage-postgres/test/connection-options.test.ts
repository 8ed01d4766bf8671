import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { silentLogger } from '@litebus/core'
import { clientConfig, connectionOf } from '../src/pool/connection-config.ts'
import { postgresStorage } from '../src/index.ts'

describe('the connection of a storage', () => {
  it.each<readonly [string, unknown]>([
    ['blank text', ''],
    ['a misspelt name', { conectionString: 'postgres://db' }],
    ['a variable that is not set', { connectionString: undefined }],
    ['an empty variable', { host: '', max: 5 }],
  ])('causes a warning if it is %s', (_, connection) => {
    for (const options of [{ connection }, { connection: 'postgres://127.0.0.1/a', listen: connection }]) {
      const warnings: string[] = []
      postgresStorage({
        ...(options as object),
        logger: { ...silentLogger, warn: (text) => warnings.push(text) },
      })
      expect(warnings).toEqual([expect.stringContaining('names no server')])
    }
  })

  const warningsFor = (options: object) => {
    const warnings: unknown[] = []
    postgresStorage({ ...options, logger: { ...silentLogger, warn: (_, fields) => warnings.push(fields) } })
    return warnings
  }
  const url = 'postgres://app:secret@127.0.0.1/main'

  it.each([
    ['host=127.0.0.1 user=app dbname=main database=shop', 'database'],
    [`${url}?dbname=shop`, 'dbname'],
    [`${url}?username=admin&ssl_mode=require`, 'username, ssl_mode'],
    [`${url}?sslMode=require`, 'sslMode'],
    [`${url}?slmode=require`, 'slmode'],
    [`${url}?sslmode=requir`, 'sslmode'],
    [`${url}?target_session_attrs=read-write&hostaddr=127.0.0.2`, 'target_session_attrs, hostaddr'],
    [`${url}?channel_binding=require&require_auth=scram-sha-256`, 'channel_binding, require_auth'],
    [`${url}?sslpassword=secret&gssencmode=require`, 'sslpassword, gssencmode'],
    ['jdbc:postgresql://127.0.0.1/main?user=app&targetServerType=primary', 'targetServerType'],
  ])('causes one warning if pg ignores a setting of %s', (connection, settings) => {
    const expected = [{ settings, database: 'main', role: 'app' }]
    expect(warningsFor({ connection })).toEqual(expected)
    expect(warningsFor({ connection, listen: connection })).toEqual(expected)
    expect(warningsFor({ connection: url, listen: { connectionString: connection } })).toEqual(expected)
  })

  it('causes that warning for the pool of the application too', () => {
    const pool = new pg.Pool({ connectionString: `${url}?dbname=shop` })
    expect(warningsFor({ pool })).toEqual([{ settings: 'dbname', database: 'main', role: 'app' }])
  })

  it.each([
    `${url}?schema=public&pgbouncer=true&connection_limit=1&pool_timeout=5&connect_timeout=3`,
    `${url}?sslmode=verify-full&application_name=shop&options=-c%20jit%3Doff&host=127.0.0.1&port=5432`,
    `${url}?dbname=main&username=app&target_session_attrs=any&channel_binding=prefer&gssencmode=disable`,
    { connectionString: `${url}?channel_binding=require`, enableChannelBinding: true },
  ])('causes no warning if its ignored settings change neither server nor login: %j', (connection) => {
    expect(warningsFor({ connection })).toEqual([])
  })

  it('is refused if it is a number', () => {
    expect(() => postgresStorage({ connection: 5432 as never })).toThrow(
      /connection string or an object with/,
    )
  })

  it.each<object>([{}, { max: 5, statement_timeout: 1000 }, { host: '127.0.0.1', anything: 1 }])(
    'may take its target from the environment, and have options that this package does not know: %j',
    (connection) => {
      expect(() => postgresStorage({ connection: connection as never })).not.toThrow()
    },
  )

  it('keeps the password of a pool, which its options hide', async () => {
    const password = () => 'token'
    const pool = new pg.Pool({ host: '127.0.0.1', user: 'a', password })
    expect({ ...clientConfig(connectionOf(pool) ?? '') }).toMatchObject({ user: 'a', password })
    await pool.end()
  })
})
