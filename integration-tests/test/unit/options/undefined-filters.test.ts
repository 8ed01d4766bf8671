import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler } from '@litebus/core'
import { createInboxProcessor } from '@litebus/inbox'
import { createOutboxProcessor } from '@litebus/outbox'
import { createProcessor } from '@litebus/processing'
import { memoryStorage } from '@litebus/storage-memory'

const unset: object = { tenants: undefined, contracts: undefined }
const dispatcher = { dispatch: () => ({ kind: 'succeeded' }) as const }
const handlers = [
  defineHandler({ contract: defineContract({ name: 'a', version: 1 }), handle: () => undefined }),
]

describe('filters that are undefined', () => {
  const { inbox, outbox } = memoryStorage()
  const bus = { storage: memoryStorage(), handlers }

  it.each([
    ['a processor', () => createProcessor({ ...unset, store: outbox, dispatcher })],
    ['an inbox processor', () => createInboxProcessor({ ...unset, store: inbox, handlers })],
    ['an outbox processor', () => createOutboxProcessor({ ...unset, store: outbox, dispatcher })],
    ['the worker of a bus', () => createBus({ ...bus, worker: unset })],
    ['a group of a bus', () => createBus({ ...bus, groups: { default: unset } })],
  ])('are refused by %s', (_, create) => {
    expect(create).toThrow(/expected a value for tenants, found undefined.*for contracts/su)
  })

  it.each(['query', 'purge', 'requeue'] as const)('are refused by %s of a store', async (method) => {
    await expect(inbox[method]({ ...unset, states: ['parked'] })).rejects.toThrow(
      'expected a value for tenants, found undefined',
    )
  })
})
