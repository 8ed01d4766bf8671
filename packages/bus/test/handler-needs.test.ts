import { describe, expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { createBus, type BusOptions } from '../src/index.ts'

const contract = defineContract<string>({ name: 'signed-up', version: 1 })
const handle = () => undefined
const transactional = defineHandler({ contract, transactional: true, handle })

async function warningsAtStart(options: BusOptions<MemoryTransaction>): Promise<unknown[]> {
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (...line: unknown[]) => void warnings.push(line) }
  await using bus = createBus({ ...options, logger })
  await bus.start()
  return warnings
}

describe('a storage that lends no transactions', () => {
  const warning = (text: string) => [
    [expect.stringContaining(text), { contractName: 'signed-up', group: 'default' }],
  ]

  it('starts with a warning if it cannot open the transaction of a handler', async () => {
    const storage = { ...memoryStorage(), lendsTransactions: false }
    expect(await warningsAtStart({ storage, handlers: [transactional] })).toEqual(warning('completeIn'))
  })

  it('starts silently on an instance that runs no handlers', async () => {
    const storage = { ...memoryStorage(), lendsTransactions: false }
    expect(await warningsAtStart({ storage, handlers: [transactional], sendOnly: true })).toEqual([])
  })
})
