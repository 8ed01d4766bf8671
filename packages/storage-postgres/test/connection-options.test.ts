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
  ])('is refused if it is %s', (_, connection) => {
    for (const options of [{ connection }, { connection: 'postgres://127.0.0.1/a', listen: connection }])
      expect(() => postgresStorage(options as object)).toThrow('check the environment variable')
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
    [`${url}?username=admin`, 'username'],
    [`${url}?ssl-mode=verify-full`, 'ssl-mode'],
    [`${url}?sslMode=require`, 'sslMode'],
    [`${url}?slmode=require`, 'slmode'],
    [`${url}?sslmode=requir`, 'sslmode'],
    [`${url}?sslmode=no-verify&sslaccept=strict`, 'sslaccept'],
    [`${url}?encrypt=true`, 'encrypt'],
    [`${url}?hostaddr=127.0.0.2`, 'hostaddr'],
    [`${url}?require_auth=scram-sha-256`, 'require_auth'],
    [`${url}?gssencmode=require`, 'gssencmode'],
  ])('is refused if pg would not do what a setting says: %s', (connection, setting) => {
    const refusal = new RegExp(`^(?!.*secret).*take effect, found ${setting}:`, 's')
    expect(() => postgresStorage({ connection })).toThrow(refusal)
    expect(() => postgresStorage({ connection: url, listen: { connectionString: connection } })).toThrow(
      refusal,
    )
  })

  it.each([
    [{ host: '127.0.0.1', sslmode: 'require' }, 'found sslmode'],
    [{ host: '127.0.0.1', user: 'app', dbname: 'shop' }, 'found dbname'],
    [{ connectionString: url, database: 'shop' }, 'found database'],
  ])('is refused for such a member of an object, also in a pool: %j', (connection, refusal) => {
    expect(() => postgresStorage({ connection })).toThrow(refusal)
    expect(() => postgresStorage({ pool: new pg.Pool(connection) })).toThrow(refusal)
  })

  it('causes one warning if it asks for the primary, as the strings of some providers do', () => {
    const connection = `${url}?target_session_attrs=read-write`
    expect(warningsFor({ connection, listen: connection })).toEqual([{ settings: 'target_session_attrs' }])
  })

  it.each([`${url}?sslmode=require&channel_binding=require`, 'host=127.0.0.1 channel_binding=require'])(
    'passes channel binding on to pg: %s',
    (connection) => {
      expect(new pg.Client(clientConfig(connection))).toMatchObject({ enableChannelBinding: true })
    },
  )

  it.each([
    `${url}?schema=public&pgbouncer=true&connection_limit=1&pool_timeout=5&connect_timeout=3`,
    `${url}?sslmode=verify-full&application_name=shop&options=-c%20jit%3Doff&host=127.0.0.1&port=5432`,
    `${url}?dbname=main&username=app&target_session_attrs=any&channel_binding=prefer&gssencmode=disable`,
    `${url}?sslmode=require&channel_binding=require`,
    `${url}?sslmode=require&supa=base-pooler.x&pool=5&sslaccept=strict`,
    `${url}?sslmode=disable&sslaccept=accept_invalid_certs`,
    'jdbc:postgresql://127.0.0.1/main?user=app&ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory',
    { connectionString: url, database: 'main', ssl: true },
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
