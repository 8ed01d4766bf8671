import { randomUUID } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { postgres } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'

const server = await postgres()

it('deletes by group, and reads the messages of other groups only once', async () => {
  await using database = await server.createDatabase()
  await using storage = postgresStorage({ connection: database.url })
  const { inbox, schema } = storage
  await schema.migrate()
  for (const group of ['audit', 'audit', 'audit', 'default', 'mail']) {
    await inbox.append([
      { id: randomUUID(), group, contractName: 'a', contractVersion: 1, body: Buffer.from('1') },
    ])
    const { envelopes } = await inbox.lease({ group, owner: 'o', limit: 1, leaseMs: 60_000, maxAttempts: 1 })
    for (const { lease } of envelopes) await inbox.completeInTransaction(lease, () => Promise.resolve())
  }
  const retain = async (isExcluded: boolean, dedupRetentionMs: number) => {
    let after: string | undefined
    let examined: number | undefined
    for (let run = 0; run < 6; run += 1) {
      const request = { retentionMs: 0, dedupRetentionMs, limit: 2 }
      const progress = await inbox.runGroupRetention?.(request, { groups: ['audit'], isExcluded, after })
      after = progress?.next
      examined = progress?.examined
    }
    expect(examined).toBe(0)
    return (await inbox.query({})).records.map(
      ({ message, payload }) => `${String(message.group)} ${payload}`,
    )
  }
  expect(await retain(true, 0)).toEqual(Array(3).fill('audit stored'))
  expect(await retain(false, 3_600_000)).toEqual(Array(3).fill('audit deleted'))
  expect(await retain(true, 0)).toHaveLength(3)
  expect(await retain(false, 0)).toEqual([])
})
