import { randomUUID } from 'node:crypto'
import { expect, it } from '@jest/globals'
import pg from 'pg'
import { postgres } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'

it('a sender whose snapshot is older than the closing of its signal cannot store it', async () => {
  await using scope = new AsyncDisposableStack()
  const { url } = scope.use(await (await postgres()).migratedDatabase())
  const { inbox } = scope.use(postgresStorage({ connection: url, listen: false }))
  const sender = scope.adopt(new pg.Client(url), (client) => client.end())
  await sender.connect()
  const workflows = inbox.steps.workflows
  const jobId = randomUUID()
  await inbox.append([{ id: jobId, contractName: 'a', contractVersion: 1, body: Buffer.from('1') }])
  const { envelopes } = await inbox.lease({ owner: 'w', limit: 1, leaseMs: 3_600_000, maxAttempts: 3 })
  await sender.query('begin isolation level repeatable read; select 1')
  for (const { lease } of envelopes) expect(await workflows.closeSignals(lease, 'last', ['paid'])).toBe(true)
  const signal = { id: randomUUID(), jobId, jobName: 'a', tenantId: undefined, name: 'paid', value: '1' }
  const sent = workflows.signal(Promise.resolve({ ...signal, limits: { count: 1, bytes: 9 } }), sender)
  await expect(sent).rejects.toMatchObject({ cause: { code: '40001' } })
})
