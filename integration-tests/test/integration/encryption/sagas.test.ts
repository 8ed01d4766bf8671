import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, reject, silentLogger, type EncryptionOptions } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { readSaga } from '@litebus/saga'
import { postgresStorage } from '@litebus/storage-postgres'
import { memoryStorage } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { columnsContaining } from '../../../support/payloads/byte-search.ts'
import { encryption, keys, rotated, secret } from '../../../support/payloads/keys.ts'
import { journalSaga, noted, opened, work } from '../../../support/sagas/journal-saga.ts'
import { postgres, until } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const server = await postgres()
const saga = journalSaga()
const handlers = [
  defineHandler({
    contract: work,
    handle: (text) => (text === secret ? 7 : reject({ code: 'BAD', reason: secret })),
  }),
]

it.each([
  [
    'finds a planted text in sagas without encryption',
    {},
    ['inbox_dead.failures', 'inbox_message.body', 'outbox_message.body', 'saga.body'],
  ],
  ['finds it in no state, kept message or report with encryption', { encryption }, []],
])('%s', async (_, options, columns) => {
  await using database = await server.migratedDatabase()
  await using bus = await createTestBus({
    ...options,
    storage: postgresStorage({ connection: database.url }),
    sagas: [saga],
    handlers,
  })
  for (const id of ['a', 'unstarted']) await bus.deliver(noted, { id, text: secret, does: 'sendJob' })
  await bus.deliver(opened, { id: 'a', text: 'open', timeoutMs: 600_000 })
  await bus.deliver(noted, { id: 'a', text: 'bad', does: 'sendJob' })
  await bus.advance(600_000)
  const state = ['open', secret, `${secret} 7`, 'bad', 'bad BAD', 'due']
  expect(await readSaga(bus, saga, 'a')).toMatchObject({ state })
  const operations = createOperations({ ...options, storage: bus.storage })
  expect(String(await operations.sagaState({ saga: 'journal', key: 'a' }))).toBe(JSON.stringify(state))
  expect(await operations.encryptionKeys()).toHaveLength(1)
  expect(await columnsContaining(database.url, secret)).toEqual(columns)
})

it('stores a delivery whose encryption key is missing, and holds the timeout for it', async () => {
  const storage = memoryStorage()
  const broker = memoryBroker()
  const common = () => ({ transport: memoryTransport({ broker }), logger: silentLogger })
  const command = { ...noted, receiver: 'journals' }
  const own = journalSaga({
    steps: ({ start, on }) => [
      start(opened, {
        key: ({ id }) => id,
        handle: (_, { setTimeout }) => (setTimeout('due', { afterMs: 0 }), []),
      }),
      on(command, { key: ({ id }) => id, handle: (_, state) => state }),
    ],
  })
  await using bus = createBus({
    ...common(),
    service: 'journals',
    storage,
    encryption: { ...encryption, keys: { k1: keys.k1, identity: keys.identity } },
    sagas: [own],
  })
  await using sender = createBus({
    ...common(),
    service: 'sender',
    storage: memoryStorage(),
    encryption: rotated,
    sends: [command],
  })
  for (const one of [bus, sender]) await one.start()
  await sender.send(command, { id: 'a', text: 'reply' })
  await until(async () => (await createOperations({ storage }).messages()).items.length === 1)
  await bus.send(opened, { id: 'a', text: 'open' })
  await bus.drain()
  expect((await readSaga(bus, own, 'a'))?.state).toEqual([])
})

it.each(storageKinds)(
  'a saga in %s waits for the key of its state, and lists that of a kept message',
  async (kind) => {
    await using scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const start = async (given: EncryptionOptions) =>
      scope.use(
        await createTestBus<unknown>({
          encryption: given,
          storage: data.open(),
          sagas: [saga],
          handlers,
        }),
      )
    await (await start(encryption)).deliver(noted, { id: 'a', text: 'first' })
    await (
      await start({ ...rotated, keys: { k2: keys.k2, identity: keys.identity } })
    ).deliver(noted, { id: 'a', text: 'second' })
    const bus = await start(rotated)
    const operations = createOperations({ storage: bus.storage })
    expect((await operations.messages()).items).toMatchObject([
      { message: { attempts: 0, orderingKey: 'a' } },
    ])
    await operations.act(
      { action: 'runNow', why: 'delayed' },
      { actor: 'on-call', reason: 'the key is back' },
    )
    await bus.runUntilIdle()
    expect(await operations.encryptionKeys()).toMatchObject([
      { keyId: 'k1', sagas: 1 },
      { keyId: 'k2', sagas: 1 },
    ])
    await bus.deliver(opened, { id: 'a', text: 'open' })
    expect(await readSaga(bus, saga, 'a')).toMatchObject({ state: ['open', 'first', 'second'] })
    expect(await operations.encryptionKeys()).toMatchObject([{ sagas: 0 }, { sagas: 1 }])
  },
)
