import { expect, it } from '@jest/globals'
import { defineContract } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { readSaga } from '../src/index.ts'

it('reads through a facade whose own readSaga calls the function', async () => {
  const saga = { state: defineContract({ name: 'order', version: 1 }) }
  const facade = { storage: memoryStorage(), readSaga: (): Promise<unknown> => readSaga(facade, saga, '7') }
  expect(await facade.readSaga()).toBeUndefined()
})
