import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { clientConfig, connectionOf } from '../src/connection.ts'
import { postgresStorage } from '../src/index.ts'

describe('the connection of a storage', () => {
  it.each<readonly [string, unknown]>([
    ['blank text', ''],
    ['a number', 5432],
    ['a misspelt name', { conectionString: 'postgres://db' }],
    ['a variable that is not set', { connectionString: undefined }],
    ['an empty variable', { host: '', max: 5 }],
  ])('is refused when it is %s, instead of defaulting to localhost', (_, connection) => {
    for (const options of [{ connection }, { connection: 'postgres://127.0.0.1/a', listen: connection }]) {
      expect(() => postgresStorage(options as never)).toThrow(/connection string or an object with/)
    }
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
