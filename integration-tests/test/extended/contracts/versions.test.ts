import { describe, expect, it } from '@jest/globals'
import { createBus, partitionedStorage, type BusOptions } from '@litebus/bus'
import {
  defineContract,
  defineHandler,
  defineJob,
  reject,
  silentLogger,
  type MessageContract,
} from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { storedVersions } from '@litebus/operations/internal'
import { defineSaga } from '@litebus/saga'
import { memoryStorage } from '@litebus/storage-memory'
import { z } from 'zod'
import { handlerOf } from '../../../support/contracts/check-documents.ts'
import { eventually } from '../../../support/services/index.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const same = (old: unknown) => old
const versionOf = (version: number, upcast = {}) =>
  defineContract<string>({ name: 'remind', version, upcast })
const [v1, v2] = [versionOf(1), versionOf(2)]
const euros = defineJob({ name: 'charge', version: 1, schema: z.string(), result: z.number() })
/** Both versions have the same shape, so only the recorded version tells them apart. */
const cents = {
  ...euros,
  version: 2,
  upcast: { 1: same },
  upcastResult: { 1: (old: unknown) => Number(old) * 100 },
}

describe.each(storageKinds)('contract versions in %s', (kind) => {
  async function open() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const create = (options: Partial<BusOptions<unknown>>) =>
      scope.use(createBus({ storage: data.open(), logger: silentLogger, worker: { pollMs: 20 }, ...options }))
    const start = async (options: Partial<BusOptions<unknown>>) => {
      const bus = create(options)
      await bus.start()
      return bus
    }
    const { storage } = create({ sends: [v1] })
    const operations = createOperations({ storage })
    const problems = async () =>
      (await operations.doctor()).map(({ problem }) => problem).filter((text) => / version /.test(text))
    return Object.assign(scope, {
      create,
      start,
      operations,
      problems,
      versions: () => storedVersions({ storage }),
    })
  }

  it('continue a key once the printed remedy is followed', async () => {
    await using service = await open()
    const seen: string[] = []
    const handlers = [defineHandler({ contract: v1, handle: (text) => void seen.push(text) })]
    const first = await service.start({ handlers })
    const sender = service.create({ sends: [v1, v2] })
    await sender.send(v2, 'copy', { orderingKey: 'k' })
    await sender.send(v1, 'next', { orderingKey: 'k' })
    await eventually(
      async () => {
        expect(await service.operations.stalls()).toMatchObject([
          {
            handlesOtherVersion: true,
            remedy: expect.stringContaining('{ name: "remind", version: 2 } in ignoreVersions'),
          },
        ])
      },
      { expectation: 'the stall is reported' },
    )
    await sender.send(v2, 'later', { afterMs: 3_600_000 })
    await first.stop()
    await service.start({ handlers, ignoreVersions: [{ name: 'remind', version: 2 }] })
    await eventually(
      () => {
        expect(seen).toEqual(['next'])
      },
      { expectation: 'the key continues' },
    )
    expect(await service.problems()).toEqual([])
  })

  it('report a timer whose version is ignored, since it has no second copy', async () => {
    await using service = await open()
    await service
      .create({ handlers: [handlerOf(v1)] })
      .scheduleRecurring(v1, 'weekly', { key: 'b', missed: 'once', everyMs: 604_800_000 })
    await service.start({ handlers: [handlerOf(v2)], ignoreVersions: [v1] })
    expect(await service.problems()).toEqual([expect.stringContaining('(timers: 1)')])
  })

  it('name what a release cannot read, and show when its upcasters may go', async () => {
    await using service = await open()
    const first = service.create({
      handlers: [defineHandler({ contract: v1, handle: () => reject({ code: 'NO' }) })],
    })
    await first.send(v1, 'dead')
    await first.send(v1, 'delayed', { afterMs: 3_600_000 })
    await first.schedule(v1, 'once', { key: 'a', afterMs: 3_600_000, headers: { contractVersion: '7' } })
    await first.scheduleRecurring(v1, 'weekly', { key: 'b', missed: 'once', everyMs: 604_800_000 })
    await first.runOnce()

    const second = await service.start({ handlers: [handlerOf(v2)] })
    expect(await service.problems()).toEqual([
      'The running handlers cannot read remind version 1, which is stored (unfinished messages: 1, dead letters: 1, timers: 2).',
    ])
    expect((await service.operations.timers()).items).toMatchObject([
      { contractVersion: 1 },
      { contractVersion: 1 },
    ])
    await second.stop()

    const v3 = versionOf(3, { 1: same, 2: same })
    const third = await service.start({ handlers: [handlerOf(v3)] })
    expect(await service.problems()).toEqual([])
    expect(await service.versions()).toMatchObject([
      { timers: 2, upcaster: 'needed' },
      { timers: 0, upcaster: 'needed' },
    ])
    await third.cancel(v3, { key: 'a' })
    await third.scheduleRecurring(v3, 'weekly', { key: 'b', missed: 'once', everyMs: 604_800_000 })
    await third.storage.inbox.purge({ contracts: ['remind'] })
    expect(await service.versions()).toMatchObject([
      { upcaster: 'unused' },
      { upcaster: 'unused' },
      { contractVersion: 3, timers: 1 },
    ])
  })

  it.each(['plain', 'transactional', 'completeIn'])(
    'upcast a result from the version of its %s handler',
    async (how) => {
      await using service = await open()
      const release = (contract: typeof euros, result: number) => {
        const handler = defineHandler({
          contract,
          transactional: how === 'transactional',
          async handle(_, context): Promise<number> {
            if (how === 'completeIn')
              await bus.transaction((transaction) => context.completeIn(transaction, result))
            return result
          },
        })
        const bus = service.create({ handlers: [handler] })
        return bus
      }
      const [first, second] = [release(euros, 5), release(cents, 700)]
      const early = await first.send(euros, '')
      await first.runOnce()
      const late = await first.send(euros, '')
      await second.runOnce()
      expect(await second.jobOf(cents, early.id).status()).toMatchObject({ result: 500 })
      expect(await second.jobOf(cents, late.id).status()).toMatchObject({ result: 700 })
      expect(await service.versions()).toMatchObject([{ results: 1 }, { results: 1 }])

      const forgetful = { ...cents, upcastResult: {}, result: z.string() }
      const third = await service.start({ handlers: [handlerOf(forgetful)] })
      await expect(third.jobOf(forgetful, early.id).status()).rejects.toThrow(
        'version 1, so convert it in upcastResult',
      )
      expect(await service.problems()).toEqual([expect.stringContaining('results of charge version 1 (1)')])
    },
  )

  it.each([
    [euros, 5],
    [cents, 500],
  ])('report a result to a saga in its current version (%#)', async (contract, result) => {
    await using service = await open()
    const reports: unknown[] = []
    const runSaga = async (job: typeof euros, starter?: MessageContract<string>) => {
      const saga = defineSaga({
        state: defineContract<object>({ name: 'checkout', version: 1 }),
        steps: ({ start, onJob }) => [
          start(v1, { key: (key) => key, handle: (key, step) => step.send(job, key).then(() => ({})) }),
          onJob(job, { handle: (end) => ({ reports: reports.push(end) }) }),
        ],
      })
      const bus = service.create({ sagas: [saga], sends: [job] })
      if (starter) await bus.send(starter, 'k')
      await bus.runOnce()
    }
    await runSaga(euros, v1)
    await service.create({ handlers: [defineHandler({ contract, handle: () => result })] }).runOnce()
    await runSaga(cents)
    expect(reports).toMatchObject([{ state: 'succeeded', result: 500 }])
  })
})

it('counts the versions of all partitions', async () => {
  const partitions = { eu: memoryStorage(), us: memoryStorage() }
  const storage = partitionedStorage({
    partitions,
    home: 'eu',
    partitionOf: (tenantId) => (tenantId === 'us' ? 'us' : 'eu'),
  })
  await using bus = createBus({ service: 'shop', storage, handlers: [handlerOf(v1)] })
  await bus.start()
  for (const tenantId of ['eu', 'us']) await bus.schedule(v1, '', { key: 'k', afterMs: 3_600_000, tenantId })
  expect(await storedVersions({ storage: bus.storage })).toMatchObject([{ timers: 2 }])
})
