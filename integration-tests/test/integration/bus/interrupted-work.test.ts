import { describe, expect, it, jest } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import {
  defineContract,
  defineHandler,
  defineTransactionalHandler,
  silentLogger as logger,
  systemClock,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { eventually, until } from '../../../support/services/eventually.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const job = defineContract<string>({ name: 'job', version: 1 })
const other = defineContract<string>({ name: 'other', version: 1 })

it.each([{}, { maxPerCommit: 2 }])(
  'a stop during a statement releases its messages, with %j',
  async (options) => {
    await using data = await testStorage('PostgreSQL')
    const attempts: number[] = []
    let running: AbortSignal | undefined
    const open = (seconds: number, clock = systemClock) =>
      createBus({
        storage: data.open(),
        logger,
        clock,
        worker: { graceMs: 1, abortWaitMs: 2000, concurrency: 1 },
        handlers: [
          defineTransactionalHandler({
            contract: job,
            ...options,
            async handle(_, { attempt, signal, transaction }) {
              running = signal
              attempts.push(attempt)
              await (transaction as PostgresTransaction).query('select pg_sleep($1)', [seconds])
            },
          }),
        ],
      })
    const clock = manualClock(Date.now())
    await using first = open(60, clock)
    await first.sendBatch(job, [{ message: 'a' }, { message: 'b' }])
    await first.start()
    await until(() => attempts.length > 0)
    const stopped = first.stop()
    await until(() => clock.advance(1).then(() => running?.aborted === true))
    // The second half of abortWaitMs is for the rollback and the release.
    await clock.advance(1500)
    expect(await stopped).toMatchObject({ outcome: 'forced' })
    await using second = open(0)
    await second.drain()
    expect(attempts).toEqual([1, 1, 1])
  },
)

describe.each(storageKinds)('in %s', (kind) => {
  it('runOnce leaves a job to the next run if its time limit fits only there', async () => {
    await using data = await testStorage(kind)
    let skippedMs = 0
    const seen: string[] = []
    const handle = (text: string): void => {
      if (seen.push(text) === 1) skippedMs = 30_000
    }
    await using bus = createBus({
      storage: data.open(),
      logger,
      clock: { ...systemClock, monotonic: () => systemClock.monotonic() + skippedMs },
      worker: { concurrency: 1 },
      handlers: [
        defineHandler({ contract: job, timeoutMs: 40_000, handle }),
        defineHandler({ contract: other, timeoutMs: 600_000, handle }),
      ],
    })
    await bus.sendBatch(job, [{ message: 'first' }, { message: 'second' }])
    await bus.send(other, 'never fits')
    expect(await bus.runOnce({ timeoutMs: 60_000 })).toMatchObject({ unhandled: 1, unfinished: [] })
    await bus.runOnce({ timeoutMs: 60_000 })
    expect(seen).toEqual(['first', 'never fits', 'second'])
  })

  it('runOnce starts jobs with a generous time limit after more urgent work', async () => {
    await using data = await testStorage(kind)
    let skippedMs = 0
    const handle = (): void => void (skippedMs += 3000)
    await using bus = createBus({
      storage: data.open(),
      logger,
      clock: { ...systemClock, monotonic: () => systemClock.monotonic() + skippedMs },
      worker: { concurrency: 1 },
      handlers: [
        defineHandler({ contract: job, timeoutMs: 50_000, handle }),
        defineHandler({ contract: other, handle }),
      ],
    })
    await bus.send(other, 'urgent')
    await bus.sendBatch(job, [{ message: 'first' }, { message: 'second' }])
    expect(await bus.runOnce({ timeoutMs: 60_000 })).toMatchObject({ unhandled: 0 })
  })

  it('the wait for a handler continues in the run of another process', async () => {
    await using data = await testStorage(kind)
    const handlers = [defineHandler({ contract: job, handle: jest.fn<() => undefined>() })]
    const open = () =>
      createBus({
        storage: data.open(),
        logger,
        handlers,
        sends: [other],
        worker: { unknownContractWaitMs: 1500 },
      })
    await using sender = open()
    await sender.sendBatch(
      other,
      Array.from({ length: 50 }, () => ({ message: '' })),
    )
    await eventually(
      async () => {
        await using bus = open()
        await bus.runOnce()
        expect(await bus.storage.inbox.statusCounts()).toMatchObject({ parked: 50 })
      },
      { expectation: 'dead letters' },
    )
  })
})

it('a later rollout has its own wait for a handler, and a backlog shares one', async () => {
  let skippedMs = 0
  const clock = {
    ...systemClock,
    now: () => systemClock.now() + skippedMs,
    monotonic: () => systemClock.monotonic() + skippedMs,
  }
  await using storage = memoryStorage({ clock })
  const handle = jest.fn<() => undefined>()
  const open = (contract: typeof job) =>
    createBus({ storage: storage.another(), clock, logger, handlers: [defineHandler({ contract, handle })] })
  await using older = open(job)
  await using newer = open(other)
  for (const rollout of ['first', 'second']) {
    await newer.send(other, rollout)
    skippedMs += 2 * 86_400_000
    await older.runOnce()
    await newer.runOnce()
  }
  expect(handle).toHaveBeenCalledTimes(2)
  await newer.sendBatch(
    other,
    Array.from({ length: 50 }, () => ({ message: '' })),
  )
  await older.runOnce()
  skippedMs += 2 * 86_400_000
  await older.runOnce()
  expect(await storage.inbox.statusCounts()).toMatchObject({ parked: 50 })
})
