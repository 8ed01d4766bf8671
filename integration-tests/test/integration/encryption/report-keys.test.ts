import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, failureOf, reject } from '@litebus/core'
import { createServiceOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { postgresStorage } from '@litebus/storage-postgres'
import { by } from '../../../support/operations/in-memory.ts'
import { encryption, secret } from '../../../support/payloads/keys.ts'
import { journalSaga, opened, work } from '../../../support/sagas/journal-saga.ts'
import { postgres } from '../../../support/services/index.ts'

const server = await postgres()
const handlers = [
  defineHandler({
    contract: work,
    group: 'work',
    handle: (text) => (text === 'good' ? 7 : reject({ code: 'BAD', reason: secret })),
  }),
  defineHandler({ contract: failureOf(work), group: 'react', handle: () => undefined }),
]

it.each(['memory', 'PostgreSQL'])(
  '%s lists the key of the error text or result in a report',
  async (kind) => {
    await using database = await server.createDatabase()
    const memory = memoryStorage()
    const start = (options = {}) =>
      createTestBus<unknown>({
        ...options,
        storage: kind === 'memory' ? memory.another() : postgresStorage({ connection: database.url }),
        sagas: [journalSaga()],
        handlers,
      })
    await using before = await start()
    const operations = createServiceOperations({ storage: before.storage })
    await operations.pause({ ...by, group: 'work' })
    for (const text of ['good', 'bad']) await before.deliver(opened, { id: text, text, does: 'sendJob' })
    for (const group of ['journal', 'react']) await operations.pause({ ...by, group })
    await operations.resume({ ...by, group: 'work' })
    await using bus = await start({ encryption })
    // Its reaction needs the key twice, and counts once.
    await bus.deliver(work, 'bad')
    await bus.storage.outbox.purge({ states: ['awaiting'] })
    expect(await operations.encryptionKeys()).toMatchObject([
      { unfinished: 3 },
      { keyId: 'k1', unfinished: 4 },
    ])
  },
)
