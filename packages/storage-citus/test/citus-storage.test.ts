import { describe, expect, it } from '@jest/globals'
import { schemaSource } from '@litebus/storage-postgres/internal'
import pg from 'pg'
import { checkCoordinator } from '../src/cluster/checks.ts'
import { configOf } from '../src/cluster/connections.ts'
import { citusStorage } from '../src/index.ts'
import { resolveCitusOptions } from '../src/options.ts'
import { fenced } from '../src/schema/fence.ts'
import { schemaVersion } from '../src/schema/layout.ts'
import { namesOf } from '../src/schema/names.ts'

describe('citusStorage', () => {
  it('never changes the partition of a tenant', async () => {
    await using storage = citusStorage({ connection: 'postgres://coordinator/shop', partitions: 7 })
    expect(['a', 'acme', 'ünï', '42'].map(storage.partitions.partitionOf)).toEqual(['p2', 'p5', 'p6', 'p0'])
  })

  it('knows every migration of the store', () => {
    expect(schemaSource.version).toBe(schemaVersion)
  })

  it('fences every function that can be called to read a table', () => {
    const unfenced = schemaSource
      .functions('s', new Map())
      .filter(
        (text) => /create (?:or replace )?function/u.test(text) && !/returns trigger|immutable/u.test(text),
      )
      .filter((text) => !fenced(namesOf('s', new Map()), text).includes('citus_enter'))
    expect(unfenced).toEqual([])
  })

  it.each(['13.1-1', '14.0-1'])('refuses Citus %s', async (version) => {
    await expect(checkCoordinator(() => Promise.resolve([[version]]))).rejects.toThrow(
      `expected Citus 13.2 on the server of connection, found ${version}`,
    )
  })

  it.each([
    'postgres://app:p%3F@coordinator:6432/shop',
    'postgres://app:p%3F@/shop?host=coordinator&port=6432',
    { connectionString: 'postgres://app:p%3F@coordinator/shop?application_name=x' },
    { host: 'coordinator', user: 'app', password: 'p?', database: 'shop' },
  ])('reaches a worker with the credentials of %j', (connection) => {
    const options = resolveCitusOptions({
      connection,
      partitions: 1,
      workerAddress: ({ host, port }) => ({ host: `${host}.example`, port: port + 1 }),
    })
    const { host, port, user, password, database } = new pg.Client(
      configOf(options, { host: 'w1', port: 5432 }),
    )
    expect([host, port, user, password, database]).toEqual(['w1.example', 5433, 'app', 'p?', 'shop'])
  })
})
