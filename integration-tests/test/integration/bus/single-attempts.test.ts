import { once } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
  type AnyMessageHandler,
} from '@litebus/core'
import { eventually } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'

const text = defineContract<number>({ name: 'text', version: 1 })
const twenty = Array.from({ length: 20 }, (_, index) => index)
const unanswered = () => Object.assign(new Error('no answer'), { status: 504 })

describe.each([
  ['its handler', { maxAttempts: 1 }, {}],
  ['its group', {}, { maxAttempts: 1 }],
])('a message with the single attempt of %s', (_, own, worker) => {
  it.each(['a plain', 'a batch'])('runs once in %s handler during an outage', async (kind) => {
    await using database = await testDatabase(databaseKind)
    const storage = database.open({ logger })
    const delivered: number[] = []
    const deliver = (...numbers: number[]) => {
      delivered.push(...numbers)
      throw unanswered()
    }
    const handler =
      kind === 'a plain'
        ? defineHandler({ contract: text, ...own, handle: (to) => deliver(to) })
        : defineBatchHandler({
            contract: text,
            ...own,
            handle: (items) => deliver(...items.map(({ message }) => message)),
          })
    await using bus = createBus({ storage, logger, worker, handlers: [handler] })
    await bus.sendBatch(
      text,
      twenty.map((message) => ({ message })),
    )
    await bus.start()
    await eventually(
      async () => {
        const { records } = await storage.inbox.query({})
        expect(records.map(({ state }) => state)).toEqual(twenty.map(() => 'parked'))
      },
      { expectation: 'all messages are dead letters' },
    )
    expect(delivered.toSorted((one, other) => one - other)).toEqual(twenty)
  })

  /** Stops a bus while `work` runs, and returns the message as the next release finds it. */
  async function afterStop(handlerOf: (work: (signal: AbortSignal) => Promise<void>) => AnyMessageHandler) {
    await using database = await testDatabase(databaseKind)
    const storage = database.open({ logger })
    const began = Promise.withResolvers<undefined>()
    const handler = handlerOf(async (signal) => {
      began.resolve(undefined)
      await once(signal, 'abort')
      throw new Error('aborted')
    })
    await using bus = createBus({ storage, logger, worker: { ...worker, graceMs: 10 }, handlers: [handler] })
    await bus.start()
    await bus.send(text, 1)
    await began.promise
    await bus.stop()
    return (await database.open({ logger }).inbox.query({})).records[0]
  }

  it.each([false, true])(
    'is a dead letter after a stop has aborted it (transactional: %s)',
    async (transactional) => {
      const record = await afterStop((work) =>
        (transactional ? (defineTransactionalHandler as typeof defineHandler) : defineHandler)({
          contract: text,
          ...own,
          handle: (_, { signal }) => work(signal),
        }),
      )
      expect(record).toMatchObject({ state: 'parked', failures: [{ code: 'ATTEMPT_INTERRUPTED' }] })
    },
  )

  it('continues after a stop if it is a workflow', async () => {
    const record = await afterStop((work) =>
      defineWorkflow({
        contract: text,
        ...own,
        handle: (_, { step }) => step('call', ({ signal }) => work(signal)),
      }),
    )
    expect(record).toMatchObject({ state: 'awaiting', failures: [] })
  })
})
