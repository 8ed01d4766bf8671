import { afterAll, expect, it } from '@jest/globals'
import pg from 'pg'
import { uuidV7 } from '@litebus/core/internal'
import type { LeasedEnvelope } from '@litebus/core/adapter'
import { eventually } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'
import { leaseNext } from '../gated-lease.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const pool = new pg.Pool({ connectionString: databaseUrl(), max: 3 })
const storage = postgresStorage({ pool, schema, listen: false })
const perRun = 5

const append = (): Promise<unknown> =>
  storage.inbox.append(
    Array.from({ length: 2 * perRun }, () => ({
      id: uuidV7(),
      contractName: 'a',
      contractVersion: 1,
      body: Buffer.from('{}'),
      orderingKey: 'key',
    })),
  )
const leaseRun = (): Promise<readonly LeasedEnvelope[]> => {
  const request = { owner: 'worker', limit: perRun, leaseMs: 60_000, maxAttempts: 5, maxPerKey: perRun }
  return leaseNext(storage.inbox, request)
}
const settle = (envelopes: readonly LeasedEnvelope[]): Promise<unknown> =>
  storage.inbox.settle(envelopes.map(({ lease }) => ({ kind: 'succeeded', lease })))
const safeFrom = async (): Promise<number> => {
  const { rows } = await pool.query<{ safe_from: string }>(`select safe_from from "${schema}".inbox_lane`)
  return Number(rows[0]?.safe_from)
}

afterAll(async () => {
  await storage.close()
  await pool.end()
})

it('scans a key from its latest run, so that an old snapshot leaves few dead entries to skip', async () => {
  // Any open write transaction in the cluster holds a position back until it ends.
  await eventually(
    async () => {
      await append()
      await settle(await leaseRun())
      const run = await leaseRun()
      const position = await safeFrom()
      await settle(run)
      expect(position).toBe(Number(run[0]?.lease.sequence))
    },
    { expectation: 'the position to follow' },
  )
})
