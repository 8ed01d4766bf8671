import { describe, expect, it } from '@jest/globals'
import { defineContract, defineHandler, silentLogger } from '@litebus/core'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { createBus, defineWorkflow, type BusOptions } from '../src/index.ts'

const contract = defineContract<string>({ name: 'signed-up', version: 1 })
const handle = () => undefined
const workflow = defineWorkflow({ contract, handle })
const revised = defineWorkflow({ contract, revision: 2, handle })
const transactional = defineHandler({ contract, transactional: true, handle })

function storageWithout(path: string) {
  const storage = memoryStorage()
  const names = path.split('.')
  const last = names.pop() ?? ''
  Reflect.deleteProperty(
    names.reduce<object>((owner, name) => Reflect.get(owner, name) as object, storage),
    last,
  )
  return storage
}

async function warningsAtStart(options: BusOptions<MemoryTransaction>): Promise<unknown[]> {
  const warnings: unknown[] = []
  const logger = { ...silentLogger, warn: (...line: unknown[]) => void warnings.push(line) }
  await using bus = createBus({ ...options, logger })
  await bus.start()
  return warnings
}

describe('a storage that leaves a feature out', () => {
  const warning = (text: string) => [
    [expect.stringContaining(text), { contractName: 'signed-up', group: 'default' }],
  ]

  it.each([
    ['inbox.steps', workflow],
    ['inbox.steps', { ...workflow, handle }],
    ['inbox.steps.workflows', workflow],
    ['inbox.steps.workflows.lifetime', revised],
  ])('starts with a warning if a workflow needs %s', async (path, handler) => {
    expect(await warningsAtStart({ storage: storageWithout(path), handlers: [handler] })).toEqual(
      warning(`has no ${path}`),
    )
  })

  it('starts with a warning if it cannot open the transaction of a handler', async () => {
    const storage = { ...memoryStorage(), lendsTransactions: false }
    expect(await warningsAtStart({ storage, handlers: [transactional] })).toEqual(warning('completeIn'))
  })

  it.each([
    ['inbox.steps', transactional],
    ['inbox.steps.workflows.lifetime', workflow],
  ])('starts silently if no handler needs %s', async (path, handler) => {
    expect(await warningsAtStart({ storage: storageWithout(path), handlers: [handler] })).toEqual([])
  })

  it('starts silently on an instance that runs no handlers', async () => {
    const storage = storageWithout('inbox.steps')
    expect(await warningsAtStart({ storage, handlers: [workflow], sendOnly: true })).toEqual([])
  })
})
