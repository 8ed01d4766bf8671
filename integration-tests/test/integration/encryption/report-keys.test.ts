import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, failureOf, reject } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { by } from '../../../support/operations/in-memory.ts'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { journalSaga, opened, work } from '../../../support/sagas/journal-saga.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const handlers = [
  defineHandler({
    contract: work,
    group: 'work',
    handle: (text) => (text === 'good' ? 7 : reject({ code: 'BAD', reason: secret })),
  }),
  defineHandler({ contract: failureOf(work), group: 'react', handle: () => undefined }),
]

it.each(storageKinds)('%s lists the key of the error text or result in a report', async (kind) => {
  await using data = await testStorage(kind)
  const start = (options = {}) =>
    createTestBus<unknown>({
      ...options,
      storage: data.open(),
      sagas: [journalSaga()],
      handlers,
    })
  await using before = await start()
  const operations = createOperations({ storage: before.storage })
  await operations.pause({ ...by, group: 'work' })
  for (const text of ['good', 'bad']) await before.deliver(opened, { id: text, text, does: 'sendJob' })
  for (const group of ['journal', 'react']) await operations.pause({ ...by, group })
  await operations.resume({ ...by, group: 'work' })
  await using bus = await start({ encryption })
  // Its reaction needs the key twice, and counts once.
  await bus.deliver(work, 'bad')
  await bus.storage.outbox.purge({ states: ['awaiting'] })
  expect(await operations.encryptionKeys()).toMatchObject([{ unfinished: 3 }, { keyId: 'k1', unfinished: 4 }])
})
