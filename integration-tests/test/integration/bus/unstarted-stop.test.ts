import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { silentLogger as logger } from '@litebus/core'
import { job, openBilling } from '../../../support/operations/installation.ts'
import { eventually } from '../../../support/services/index.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

it('the stop of a bus that was never started closes its connections, but not those of a storage that is used again', async () => {
  await using billing = await openBilling(databaseKind)
  await billing.assignTo('billing')
  const { name, url } = await billing.createLogin('write')
  await using storage = billing.open({ connection: url, logger })
  const sessions = () =>
    billing.query({
      postgres: `select pid from pg_stat_activity where usename = '${name}'`,
      mysql: `SELECT id FROM information_schema.processlist WHERE user = '${name.replace(/@.*/u, '')}'`,
    })
  async function request(): Promise<unknown[]> {
    await using bus = createBus({ service: 'billing', storage, sends: [job], logger })
    await bus.send(job, 'alone')
    await bus.transaction(() => bus.send(job, 'in a transaction'))
    return await sessions()
  }
  expect(await request()).not.toEqual([])
  // The pools would close these connections themselves only after ten seconds.
  await eventually(
    async () => {
      expect(await sessions()).toEqual([])
    },
    { expectation: 'the connections to close', timeoutMs: 8000 },
  )
  const second = await request()
  expect(second).not.toEqual([])
  expect(await request()).toEqual(expect.arrayContaining(second))
  expect(await billing.storage.inbox.statusCounts()).toMatchObject({ awaiting: 6 })
})
