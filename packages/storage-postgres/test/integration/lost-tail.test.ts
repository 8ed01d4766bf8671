import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '../../src/index.ts'
import { poolWith } from '../pool-with.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
const request = { owner: 'w', limit: 50, leaseMs: 60_000, maxAttempts: 3 }

afterAll(async () => {
  await pool.end()
})

it('finds messages again whose completion was lost in a failover, in the process that had handled them', async () => {
  let isPromoted = false
  const failingOver = poolWith(pool, (statement, send) =>
    send({
      ...statement,
      text: isPromoted
        ? statement.text.replace('pg_postmaster_start_time()', "timestamptz '2001-01-01'")
        : statement.text,
    }),
  )
  await using storage = postgresStorage({ pool: failingOver, schema, listen: false })
  const { inbox } = storage
  const handleAll = async (): Promise<number> => {
    const { envelopes } = await inbox.lease(request)
    await inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
    return envelopes.length
  }
  for (let round = 0; round < 6; round += 1) {
    await inbox.append(
      Array.from({ length: 50 }, () => ({
        id: uuidV7(),
        contractName: 'a',
        contractVersion: 1,
        body: Buffer.from('{}'),
      })),
    )
    expect(await handleAll()).toBe(50)
  }
  // The state of a standby that did not receive the completions of the first messages.
  await pool.query(`with d as (delete from "${schema}".inbox_done where seq <= 40 returning seq)
    insert into "${schema}".inbox_queue (seq) select seq from d`)
  isPromoted = true
  // The first lease detects that the server has changed.
  expect((await handleAll()) + (await handleAll())).toBe(40)
})
