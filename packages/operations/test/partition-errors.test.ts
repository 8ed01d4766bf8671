import { expect, it } from '@jest/globals'
import { memoryStorage } from '@litebus/storage-memory'
import { combinePartitions } from '../src/index.ts'

it('a view of partitions explains an error as the storage of a partition does', () => {
  const [error, denied] = [new Error('no grant'), { condition: 'denied', code: 'NO_GRANT' } as const]
  const other = memoryStorage()
  Object.assign(other.inbox, { explainError: (found: unknown) => (found === error ? denied : undefined) })
  const stores = new Map([
    ['a', memoryStorage()],
    ['b', other],
  ])
  const { inbox } = combinePartitions({ partitions: { stores, home: 'a', partitionOf: () => 'a' } })
  expect([inbox.explainError(error), inbox.explainError(new Error('other'))]).toEqual([denied, undefined])
})
