import { randomUUID } from 'node:crypto'
import { expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { postgres, until } from '../../../../integration-tests/support/services/index.ts'
import { postgresStorage } from '../../src/index.ts'

const hour = 3_600_000

it('a wake-up survives a lease that is still applying an earlier one', async () => {
  await using database = await (await postgres()).migratedDatabase()
  await using storage = postgresStorage({ connection: database.url, listen: false })
  const { inbox } = storage
  const lease = async () =>
    (await inbox.lease({ owner: 'w', limit: 100, leaseMs: hour, maxAttempts: 3 })).envelopes.map(
      (one) => one.lease,
    )
  // Wake-ups have a random order.
  const twenty = async () => {
    await inbox.append(
      Array.from({ length: 20 }, () => ({
        id: randomUUID(),
        contractName: 'a',
        contractVersion: 1,
        body: Buffer.from('1'),
      })),
    )
    return lease()
  }
  const [parents, first, last] = [await twenty(), await twenty(), await twenty()]
  for (const [index, parent] of parents.entries()) {
    const children = [first, last].map((all) => all[index]?.id ?? '')
    await inbox.steps.save(parent, { name: 'a', kind: 'children', position: 1, startedAt: 0, children })
  }
  await inbox.release(parents, { delayMs: hour })
  const end = (leases: typeof first) => inbox.settle(leases.map((one) => ({ kind: 'succeeded', lease: one })))
  await end(first)
  await storage.transaction(async (transaction) => {
    await transaction.query("select litebus.inbox_apply_wake_ups('', 0, 100)")
    await end(last)
    expect(await lease()).toEqual([])
  })
  expect([...(await lease()), ...(await lease())]).toHaveLength(20)
})

it('a parent watches a child whose row is locked for a moment, as by its lease', async () => {
  await using database = await (await postgres()).migratedDatabase()
  // On this clock, the wait for the lock never ends.
  await using storage = postgresStorage({ connection: database.url, listen: false, clock: manualClock() })
  const [parent, child] = [randomUUID(), randomUUID()]
  await storage.inbox.append(
    [parent, child].map((id) => ({ id, contractName: 'a', contractVersion: 1, body: Buffer.from('1') })),
  )
  let answer: boolean | undefined
  await storage.transaction(async (transaction) => {
    await transaction.query('select from litebus.inbox_queue for update')
    void storage.inbox.steps.workflows.watchChildren(parent, [child]).then((given) => (answer = given))
    const waiting =
      'select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))'
    await until(async () => answer !== undefined || (await transaction.query(waiting)).rows.length > 0)
  })
  await until(() => answer !== undefined)
  expect(answer).toBe(true)
})
