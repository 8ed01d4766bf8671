import { describe, expect, it } from '@jest/globals'
import { citusStorage } from '@litebus/storage-citus'
import { postgresTransport } from '@litebus/transport-postgres'
import { litebus } from '../../../../packages/cli/test/run-litebus.ts'

describe.each([
  ['postgres://app@127.0.0.1:1/main?ssl-mode=verify-full', 'found ssl-mode'],
  ['postgres://app@127.0.0.1:1/main?dbname=shop', 'found dbname'],
])('the connection string %s', (connection, refusal) => {
  it('is refused by Citus and by the transport', () => {
    expect(() => citusStorage({ connection, partitions: 2 })).toThrow(refusal)
    expect(() => postgresTransport({ connection })).toThrow(new RegExp(`postgresTransport.*${refusal}`, 's'))
  })

  it('is refused by the CLI', async () => {
    expect(await litebus(['status', '--database', connection])).toMatchObject({
      code: 2,
      err: expect.stringContaining(refusal),
    })
  })
})

it('refuses a connection from a variable that is not set', () => {
  const connection = { connectionString: undefined }
  expect(() => postgresTransport({ connection })).toThrow('check the environment variable')
})

it("refuses another client's TLS setting for MySQL in the CLI", async () => {
  const { code, err } = await litebus(['status', '--database', 'mysql://app@127.0.0.1:1/shop?encrypt=true'])
  expect(err).toContain('found encrypt')
  expect(code).not.toBe(0)
})
