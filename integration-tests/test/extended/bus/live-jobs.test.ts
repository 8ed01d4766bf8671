/* Output and holds across a killed process, and with the smallest pool. */
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { mysqlStorage } from '@litebus/storage-mysql'
import { postgresStorage } from '@litebus/storage-postgres'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { eventually, until } from '../../../support/services/index.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind } from '../../../support/storages/tested-storages.ts'
import { follow, statesOf, valuesOf } from '../../../support/workflows/watching.ts'

const write = defineJob<number, number>({ name: 'write', version: 1 })
const call = defineJob<number>({ name: 'call', version: 1 })
const patiently = { timeoutMs: 90_000 }

describe(`on ${databaseKind}`, () => {
  async function open() {
    const scope = new AsyncDisposableStack()
    const database = scope.use(await testDatabase(databaseKind))
    const start = async () => scope.use(await startWorker('output-worker', { DATABASE_URL: database.url }))
    const worker = await start()
    const client = scope.use(createBus({ storage: database.open(), sends: [write, call], logger }))
    return Object.assign(scope, { database, start, worker, client })
  }

  it('a live, a reconnecting and a late reader assemble the same text across a killed worker', async () => {
    await using service = await open()
    const job = service.client.jobOf(write, (await service.client.send(write, 1000)).id)
    const live = follow(job.watch())
    await until(() => live.values('text').length === 500)
    const seen = [...live.events]
    await service.worker.kill()
    const successor = await service.start()
    successor.goOn()
    await live.ended

    const resumed = await follow(job.watch({ after: seen.at(-1)?.id })).ended
    const late = await follow(job.watch()).ended
    const text = Array.from({ length: 1000 }, (_, n) => n)
    for (const events of [live.events, [...seen, ...resumed], late]) {
      expect(valuesOf(events, 'text')).toEqual(text)
      expect(statesOf(events).at(-1)).toBe('succeeded')
    }
  }, 180_000)

  it('a hold outlasts the process that has set it', async () => {
    await using service = await open()
    const { client, database } = service
    const { id } = await client.send(call, 1)
    await eventually(
      async () => {
        expect((await client.storage.inbox.get(id))?.dueAt?.getTime()).toBeGreaterThan(Date.now() + 60_000)
      },
      { expectation: 'the postponement', ...patiently },
    )
    await service.worker.kill()

    const calls: string[] = []
    const handlers = [
      defineHandler({ contract: call, group: 'ai', handle: () => void calls.push('handler') }),
      defineWorkflow({
        contract: write,
        handle: (_, { step }) => step('ask', () => calls.push('step'), { limitsOf: 'ai' }),
      }),
    ]
    const groups = { ai: { rateLimit: { max: 100, perMs: 1000 } } }
    const bus = service.use(createBus({ storage: database.open(), handlers, groups, logger }))
    await bus.send(call, 2)
    const asking = await bus.send(write, 0)
    await bus.start()
    await eventually(
      async () => {
        const { dueAt, attempts } = (await bus.storage.inbox.get(asking.id)) ?? {}
        expect(dueAt?.getTime()).toBeGreaterThan(Date.now() + 60_000)
        expect(attempts).toBe(0)
      },
      { expectation: 'a turn after the hold', ...patiently },
    )
    expect(calls).toEqual([])
  }, 180_000)

  it('a transactional step with the smallest pool has its last value read before its success', async () => {
    await using database = await testDatabase(databaseKind)
    const storage =
      databaseKind === 'PostgreSQL'
        ? postgresStorage({ connection: { connectionString: database.url, max: 2 } })
        : mysqlStorage({ connection: { uri: database.url, connectionLimit: 1 }, isolation: 'read committed' })
    const workflow = defineWorkflow({
      contract: write,
      handle: (n, { transactionalStep }) =>
        transactionalStep('text', ({ reportOutput }) => {
          reportOutput(n)
          return n
        }),
    })
    await using bus = createBus<unknown>({ storage, handlers: [workflow], logger })
    await bus.start()
    await Promise.all(
      [1, 2, 3, 4, 5].map(async (n) => {
        const events = await follow(bus.jobOf(write, (await bus.send(write, n)).id).watch()).ended
        expect([valuesOf(events, 'text'), statesOf(events).at(-1)]).toEqual([[n], 'succeeded'])
      }),
    )
  }, 120_000)
})
