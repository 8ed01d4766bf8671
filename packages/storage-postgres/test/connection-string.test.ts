import { inspect } from 'node:util'
import { describe, expect, it } from '@jest/globals'
import pg from 'pg'
import { postgresStorage } from '../src/index.ts'
import { clientConfig } from '../src/pool/connection-config.ts'
import { readConnectionString } from '../src/pool/connection-string.ts'

const url = 'postgresql://app:hunter2@127.0.0.1:6000/shop'
const place = { host: '127.0.0.1', port: 6000, user: 'app', password: 'hunter2', database: 'shop' }

/** What the driver makes of a connection. */
function settingsOf(connection: string) {
  const { host, port, user, password, database, ssl } = new pg.Client(clientConfig(connection))
  return { host, port, user, password, database, ssl }
}

describe('a connection string', () => {
  it.each([
    [`"${url}"`, place],
    [` '${url}'\r\n`, place],
    [`psql '${url}'`, place],
    ['jdbc:postgresql://127.0.0.1:6000/shop?user=app&password=hunter2&ssl=false', { ...place, ssl: false }],
    ['host=127.0.0.1 port = 6000 dbname=shop user=app password=hunter2', place],
    [
      String.raw`host=::1 dbname='my shop' password='it\'s @/#%; ü'`,
      { host: '::1', database: 'my shop', password: "it's @/#%; ü" },
    ],
    ['host=/run/postgresql dbname=shop', { host: '/run/postgresql', database: 'shop' }],
    ['dbname=shop user=app port=6000', { database: 'shop', user: 'app', port: 6000 }],
    [`${url}?sslrootcert=system`, { ...place, ssl: {} }],
    ['host=127.0.0.1 sslmode=verify-full sslrootcert=system', { ssl: {} }],
  ])('works as %s', (connection, settings) => {
    expect(settingsOf(connection)).toEqual(expect.objectContaining(settings))
  })

  it.each([
    url,
    'postgres://',
    'postgres://app:a,b@127.0.0.1/shop?options=-c%20search_path=a,b',
    'postgres://app@/shop?host=/run/postgresql',
    'socket:/run/postgresql?db=shop',
    'postgres://app:a@b@127.0.0.1/shop@eu?user=app@example.com/a',
    '/run/postgresql shop',
    'shop?host=127.0.0.1',
  ])('that pg can read is passed on as it is: %s', (connectionString) => {
    expect(readConnectionString(connectionString)).toEqual({ text: connectionString })
  })

  it.each([
    ['postgres://app:hunter2@127.0.0.1:1,127.0.0.1:2/shop', 'found several'],
    ['jdbc:postgresql://127.0.0.1:1,127.0.0.1:2/shop?password=hunter2', 'found several'],
    ['host=127.0.0.1,127.0.0.2 password=hunter2', 'found several'],
    ['postgres://app:hunter2,a/b@127.0.0.1:1/shop', 'percent-encode'],
    ['postgres://app:a@127.0.0.1/hunter2@127.0.0.1:1/shop', 'an @ after the host'],
    ['postgres://app:a@127.0.0.1#hunter2@127.0.0.1', 'an @ after the host'],
    ['PGPASSWORD=hunter2 psql -h 127.0.0.1 -U app shop', 'another form'],
    [`DATABASE_URL=${url}`, 'another form'],
    ['mysql://app:hunter2@127.0.0.1:3306/shop', 'use mysqlStorage'],
    ['jdbc:mariadb://127.0.0.1/shop?password=hunter2', 'use mysqlStorage'],
    ['Server=127.0.0.1;Database=shop;Password=hunter2', 'another form'],
    ['host=127.0.0.1;password=hunter2', 'another form'],
    [`"${url}`, 'another form'],
    ['app:hunter2@127.0.0.1/shop', 'another form'],
    ['service=shop password=hunter2', 'the keyword service'],
    ['jdbc:postgresql://127.0.0.1:1/shop?currentSchema=a&password=hunter2', 'currentSchema'],
  ])('%s is refused for its cause, without its password', async (connection, cause) => {
    await using storage = postgresStorage({ connection })
    const error = await storage.schema.version().catch((thrown: unknown) => thrown)
    expect(error).toMatchObject({ code: 'STORE_UNAVAILABLE', message: expect.stringContaining(cause) })
    expect(inspect(error)).not.toContain('hunter2')
  })
})
