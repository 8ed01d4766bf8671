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
