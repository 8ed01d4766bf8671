import { afterAll, expect, it } from '@jest/globals'
import { postgresStorage } from '../../src/index.ts'
import { messagesOf } from '../gated-lease.ts'
import { databaseUrl, dropSchema, freshSchema } from '../postgres-fixture.ts'

const schema = freshSchema()

afterAll(() => dropSchema(schema))

it('fails a handler that leaves a role set which may not complete its message, and says why', async () => {
  await using storage = postgresStorage({ connection: databaseUrl(), schema, listen: false })
  await storage.schema.migrate()
  await storage.inbox.append(messagesOf(undefined, 1))
  const { envelopes } = await storage.inbox.lease({ owner: 'w', limit: 1, leaseMs: 60_000, maxAttempts: 3 })
  const completions = envelopes.map(({ lease }) =>
    storage.inbox.completeInTransaction(lease, async (transaction) => {
      // As for row security.
      await transaction.query('set local role pg_monitor')
    }),
  )
  // Not STORE_UNAVAILABLE, which says that the transaction may have been committed.
  await expect(Promise.all(completions)).rejects.toMatchObject({ code: '42501' })
})
