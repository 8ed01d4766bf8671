import { expect, it } from '@jest/globals'
import { memoryStorage, type MemoryTransaction } from '../src/index.ts'

it('refuses the lock that would close a deadlock, as PostgreSQL does', async () => {
  const storage = memoryStorage()
  const cancel = (key: string, transaction: MemoryTransaction) =>
    storage.timers.cancel({ contractName: 'remind', key }, transaction)
  const [first, second] = [storage.begin(), storage.begin()]
  await cancel('a', first)
  await cancel('b', second)
  const waiting = cancel('b', first)
  await expect(cancel('a', second)).rejects.toThrow('deadlock')
  second.rollback()
  expect(await waiting).toBe('notFound')
})
