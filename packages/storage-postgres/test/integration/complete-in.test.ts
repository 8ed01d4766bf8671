import { afterAll, beforeAll, describe, expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import type { Lease } from '@litebus/core/adapter'
import pg from 'pg'
import { postgresStorage } from '../../src/index.ts'
import { databaseUrl, migratedSchema as schema } from '../postgres-fixture.ts'

const { inbox, ...storage } = postgresStorage({ connection: databaseUrl(), schema, listen: false })
const client = new pg.Client({ connectionString: databaseUrl() })

beforeAll(async () => {
  await client.connect()
})

afterAll(async () => {
  await client.end()
  await storage.close()
})

async function leased(): Promise<Lease> {
  await inbox.append([{ id: uuidV7(), contractName: 'a', contractVersion: 1, body: Buffer.from('{}') }])
  const [envelope] = (await inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 })).envelopes
  if (envelope === undefined) throw new Error('expected a message')
  return envelope.lease
}

describe.each(['repeatable read', 'serializable'])('a transaction of the application in %s', (level) => {
  it('completes a message', async () => {
    const lease = await leased()
    await client.query(`begin isolation level ${level}`)
    const completion = await inbox.completeIn(lease, client)
    await client.query('commit')
    expect(await completion?.outcome()).toBe('committed')
    expect((await inbox.get(lease.id))?.state).toBe('succeeded')
  })

  it('completes nothing under a lease that ended after its snapshot', async () => {
    const lease = await leased()
    await client.query(`begin isolation level ${level}; select 1`)
    await inbox.release([lease], { delayMs: 3_600_000 })
    const completion = inbox.completeIn(lease, client)
    await expect(completion).rejects.toMatchObject({ code: 'STORE_UNAVAILABLE', cause: { code: '40001' } })
    await client.query('commit')
    expect((await inbox.get(lease.id))?.state).toBe('awaiting')
  })
})
