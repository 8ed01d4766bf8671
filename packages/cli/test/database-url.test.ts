import { expect, it } from '@jest/globals'
import { postgresStorageDefaults } from '@litebus/storage-postgres/internal'
import { postgresTransportDefaults } from '@litebus/transport-postgres'
import { defaultSchemas, isMysqlUrl } from '../src/database-url.ts'

it('knows the default schemas of the packages for PostgreSQL', () => {
  expect(defaultSchemas).toEqual({
    storage: postgresStorageDefaults.schema,
    transport: postgresTransportDefaults.schema,
  })
})

it.each([
  'postgres://app@db.example/shop?options=a;b',
  'jdbc:postgresql://db.example/shop',
  'psql postgres://app@db.example/mysql',
  'host=db.example',
  'host=db.example password=a;b=c',
  "password='a;b' host=db.example",
  '/run/postgresql',
])('leaves %s to PostgreSQL', (text) => {
  expect(isMysqlUrl(text)).toBe(false)
})
