import { expect, it } from '@jest/globals'
import { OptionsError, defineContract, defineHandler } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createBus, partitionedStorage } from '../src/index.ts'

/** The members of a store in the manual of release 1.7. */
const minimalMembers = [
  'append',
  'lease',
  'renew',
  'settle',
  'release',
  'completeInTransaction',
  'waitForWork',
  'isWorkSignalDegraded',
  'get',
  'query',
  'requeue',
  'purge',
  'statusCounts',
  'runRetention',
  'axis',
  'probe',
  'schemaInfo',
] as const

const handlers = [
  defineHandler({ contract: defineContract({ name: 'note', version: 1 }), handle: () => undefined }),
]

function minimalStorage() {
  const { inbox, outbox } = memoryStorage()
  const minimal = (store: typeof outbox) =>
    Object.fromEntries(minimalMembers.map((name) => [name, Reflect.get(store, name)]))
  return { inbox: minimal(inbox), outbox: minimal(outbox) } as never
}

function missingIn(create: () => unknown): string[] | undefined {
  try {
    create()
  } catch (error) {
    expect(error).toBeInstanceOf(OptionsError)
    return /found one without (.*?):/u.exec(String(error))?.[1]?.split(', ')
  }
  return []
}

it.each([
  ['a bus', () => createBus({ handlers, storage: minimalStorage() })],
  [
    'partitionedStorage',
    () =>
      partitionedStorage({
        partitions: { a: memoryStorage(), b: minimalStorage() },
        home: 'a',
        partitionOf: () => 'a',
      }),
  ],
])('%s refuses a storage with only an inbox and an outbox, and names what it lacks', (_, create) => {
  const missing = missingIn(create)
  expect(missing).toEqual(
    expect.arrayContaining(['inbox.ownsTransaction', 'inbox.jobs', 'outbox.forward', 'timers', 'forService']),
  )
  for (const present of ['inbox.append', 'inbox.partition', 'inbox.jobs.read', 'savepoint'])
    expect(missing).not.toContain(present)
})

it('names a member that is missing from a nested port', () => {
  const storage = memoryStorage()
  Reflect.deleteProperty(storage.inbox.steps.workflows.lifetime, 'peek')
  expect(missingIn(() => createBus({ handlers, storage }))).toEqual(['inbox.steps.workflows.lifetime.peek'])
})

it('requires savepoints only of a storage that opens transactions', () => {
  const storage = memoryStorage()
  Reflect.deleteProperty(storage, 'savepoint')
  expect(missingIn(() => createBus({ handlers, storage }))).toEqual(['savepoint'])
  Reflect.deleteProperty(storage, 'transaction')
  expect(missingIn(() => createBus({ handlers, storage }))).toEqual([])
})

it('accepts wrappers that copy or inherit the members of a storage', () => {
  const base = memoryStorage()
  for (const inbox of [{ ...base.inbox }, Object.create(base.inbox) as typeof base.inbox])
    expect(missingIn(() => createBus({ handlers, storage: { ...base, inbox } }))).toEqual([])
})
