import { describe, expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, silentLogger as logger, systemClock } from '@litebus/core'
import { executionOf } from '@litebus/core/internal'
import { until } from '../../../support/services/index.ts'
import { storageKinds, testStorage, type StorageKind } from '../../../support/storages/tested-storages.ts'
import {
  child,
  hour,
  note,
  parent,
  succeeded,
  workflow,
  type Options,
} from '../../../support/storages/workflow-service.ts'

const doubles = defineHandler({ contract: child, handle: (n) => 2 * n })

async function start(kind: StorageKind, options: Options) {
  const scope = new AsyncDisposableStack()
  const bus = scope.use(createBus({ storage: scope.use(await testStorage(kind)).open(), logger, ...options }))
  await bus.start()
  const run = async (contract: typeof parent | typeof child = parent) =>
    bus.jobOf(contract, (await bus.send(contract, 1)).id).wait({ timeoutMs: 50_000 })
  return Object.assign(scope, { bus, run })
}

describe.each(storageKinds)('in %s', (kind) => {
  it('a caller learns without a poll that its own process has completed the job', async () => {
    const hasPolled = Promise.withResolvers<undefined>()
    const handler = defineHandler({ contract: child, handle: (n) => hasPolled.promise.then(() => 2 * n) })
    // The waiter asks for a timer once its first read has found the job unfinished. That timer never fires.
    const clock: typeof systemClock = {
      ...systemClock,
      schedule(delayMs, run) {
        if (!new Error().stack?.includes('poller.ts')) return systemClock.schedule(delayMs, run)
        hasPolled.resolve(undefined)
        return { cancel: () => undefined }
      },
    }
    await using service = await start(kind, { handlers: [handler], clock })
    expect(await service.run(child)).toEqual(succeeded(2))
  })

  it('a parent stays for quick children, instead of being replayed for each', async () => {
    let runs = 0
    const flow = workflow(async ({ run }) => {
      runs += 1
      let sum = 0
      for (let n = 1; n <= 30; n++) sum += (await run(String(n), child, n)).result
      return sum
    })
    await using service = await start(kind, { handlers: [flow, doubles] })
    expect(await service.run()).toEqual(succeeded(930))
    expect(runs).toBeLessThan(25)
  })

  it('a parent leaves its slot while a slow child is running', async () => {
    const finished = Promise.withResolvers<number>()
    const flow = workflow(({ run }) => run('slow', child, 1).then(({ result }) => result))
    const slow = defineHandler({ contract: child, handle: () => finished.promise })
    await using service = await start(kind, { handlers: [flow, slow] })
    const job = service.bus.jobOf(parent, (await service.bus.send(parent, 1)).id)
    const leased = async () => (await service.bus.storage.inbox.query({ states: ['leased'] })).records
    await until(
      async () => (await leased()).map(({ message }) => message.contractName).join() === child.name,
      {
        expectation: 'only the child to be leased',
      },
    )
    finished.resolve(7)
    expect(await job.wait({ timeoutMs: 50_000 })).toEqual(succeeded(7))
  })
})

it('a signal that precedes the end of a quick child wins the race against it', async () => {
  const flow = workflow(({ run, receive }) =>
    Promise.race([run('child', child, 1), receive('signal', note, { timeoutMs: hour })]).then(
      ({ state }) => state,
    ),
  )
  const signals = defineHandler({
    contract: child,
    handle: async (n, { sendSignal, causationId }) => {
      await sendSignal(note, 'first', { job: parent, id: String(causationId) })
      return n
    },
  })
  await using service = await start('memory', { handlers: [flow, signals] })
  for (let round = 0; round < 5; round++) expect(await service.run()).toEqual(succeeded('received'))
})

it('a workflow that is running a step gets a signal of its own process without a poll', async () => {
  const waiting = Promise.withResolvers<string>()
  const flow = workflow(async ({ step, receive, messageId }) => {
    id = messageId
    const signal = receive('signal', note, { timeoutMs: hour })
    await step('outlast', () => signal.then(() => undefined))
    return (await signal).state
  })
  let id = ''
  // The run asks for a timer when it begins to poll. That timer never fires.
  const clock: typeof systemClock = {
    ...systemClock,
    schedule(delayMs, run) {
      if (!new Error().stack?.split('\n')[2]?.includes('engine/run.ts'))
        return systemClock.schedule(delayMs, run)
      waiting.resolve(id)
      return { cancel: () => undefined }
    },
  }
  await using service = await start('memory', { handlers: [flow], clock })
  const result = service.run()
  await service.bus.sendSignal(note, 'now', { job: parent, id: await waiting.promise })
  expect(await result).toEqual(succeeded('received'))
})

describe('a slot is spare', () => {
  const spareSlotOf = (context: Parameters<typeof executionOf>[0]) =>
    executionOf(context).stepHost?.().attempts?.spareSlot()

  it.each([
    ['by default', {}, true],
    ['unless it is the last', { concurrency: 1 }, false],
    ['unless it counts for other instances', { globalConcurrency: 100 }, false],
    ['unless it counts for its tenant', { tenantLimits: { concurrency: 100 } }, false],
    ['unless a crash would make a dead letter', { maxAttempts: 1 }, false],
  ])('%s', async (_, worker, isSpare) => {
    const handler = defineHandler({
      contract: parent,
      handle: (_n, context) => spareSlotOf(context) !== undefined,
    })
    await using service = await start('memory', { handlers: [handler], worker })
    expect(await service.run()).toEqual(succeeded(isSpare))
  })

  it('until another message takes the last free one', async () => {
    const handler = defineHandler({
      contract: parent,
      async handle(_, context) {
        const slot = spareSlotOf(context)
        const before = slot?.aborted
        const { id } = await context.send(child, 1)
        await until(async () => (await service.bus.jobOf(child, id).status()).state === 'succeeded', {
          expectation: 'the other job to end',
        })
        return [before, slot?.aborted]
      },
    })
    await using service = await start('memory', { handlers: [handler, doubles], worker: { concurrency: 2 } })
    expect(await service.run()).toEqual(succeeded([false, true]))
  })
})
