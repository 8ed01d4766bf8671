import { expect, it } from '@jest/globals'
import { silentLogger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgres } from '../../../../integration-tests/support/services/index.ts'
import { deferredStorage } from '../../src/deferred-storage.ts'
import { citusStorage } from '../../src/index.ts'

const service = await postgres()

it('refuses a database without Citus', async () => {
  await using database = await service.createDatabase()
  await using storage = citusStorage({ connection: database.url, partitions: 2 })
  await expect(storage.schema.migrate()).rejects.toThrow(
    'found no Citus; use that version, or postgresStorage',
  )
})

it('opens a store at its first call, again after a failure, and with the settings made before', async () => {
  await using database = await service.migratedDatabase('litebus')
  await using template = postgresStorage({ connection: database.url, schema: 'none', logger: silentLogger })
  await using real = postgresStorage({ connection: database.url, logger: silentLogger })
  await real.inbox.partition?.record({ name: 'p0', home: 'p0', partitions: ['p0', 'p1'] })
  let opens = 0
  const storage = deferredStorage(template, () =>
    ++opens === 1 ? Promise.reject(new Error('down')) : Promise.resolve(real),
  )
  storage.inbox.partition?.bind('p0', () => true)
  expect(storage.inbox.ownsTransaction({})).toBe(false)
  expect(storage.inbox.explainError({ severity: 'ERROR', code: '40P01' })).toMatchObject({
    condition: 'deadlock',
  })
  await expect(real.transaction((transaction) => storage.inbox.append([], { transaction }))).rejects.toThrow(
    'use bus.transaction',
  )
  await expect(storage.inbox.probe()).rejects.toThrow('down')
  const [audit] = await Promise.all([
    storage.redriveAudit.read({})[Symbol.asyncIterator]().next(),
    storage.inbox.probe(),
  ])
  expect({ audit, opens }).toEqual({ audit: { done: true }, opens: 2 })
  expect(
    await storage.transaction((transaction) => Promise.resolve(storage.inbox.ownsTransaction(transaction))),
  ).toBe(true)
})
