import { describe, expect, it, jest } from '@jest/globals'
import {
  checkWorkflows,
  createBus,
  defineWorkflow,
  partitionedStorage,
  sendSignal,
  type BusStorage,
} from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  reject,
  silentLogger as logger,
  type MessageSender,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { z } from 'zod'
import { encryption, keys, secret } from '../../../support/payloads/keys.ts'
import { eventually } from '../../../support/services/index.ts'
import {
  by,
  hour,
  note,
  open,
  parent,
  workflow,
  type Flow,
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { canPartition, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { operatorOf } from '../../../support/workflows/operator.ts'

type Handler = NonNullable<Options['handlers']>[number]

const checkout =
  (charge = 'charge'): Flow =>
  async ({ step, sleep }) => {
    await step(charge, () => secret)
    await sleep('packing', hour)
  }
const check = ({ storage }: { storage: BusStorage<unknown> }, handler: Handler, options: Options = {}) =>
  checkWorkflows(createBus({ storage, handlers: [handler], logger, ...options }))
const problemsOf = async (...given: Parameters<typeof check>) =>
  (await check(...given)).findings.map(({ severity, problem }) => `${severity}: ${problem}`)
const wrapped = (inner: ReturnType<typeof workflow>, onCall: () => void): typeof inner => ({
  ...inner,
  handle: (n, context) => (onCall(), inner.handle(n, context)),
})

describe.each(storageKinds)('checkWorkflows in %s', (kind) => {
  it('groups the jobs by conflict, and counts dead letters and jobs that have not begun', async () => {
    const flow =
      (charge: string): Flow =>
      async (context, n) => {
        await context.step(charge, () => (n === 3 ? reject({ code: 'DECLINED' }) : 'paid'))
        await context.sleep('packing', hour)
      }
    await using service = await open(kind, workflow(flow('charge')))
    const ids = [(await service.start(1)).id, (await service.start(2)).id, (await service.start(3)).id]
    await service.bus.send(parent, 4, { afterMs: hour })
    await service.bus.send(note, 'no job', { afterMs: hour })
    const passed = {
      hasPassed: true,
      jobs: 4,
      conflicts: 0,
      unchecked: 0,
      findings: [],
    }
    expect(await check(service.bus, workflow(flow('charge')))).toEqual(passed)
    expect(await check(service.bus, workflow(flow('bill card')))).toEqual({
      ...passed,
      hasPassed: false,
      conflicts: 3,
      findings: [
        {
          ...{ severity: 'conflict', contract: 'parent', group: 'default', count: 3, deadLetters: 1, ids },
          problem:
            'They have stored "charge", but the function now calls "bill card" there, so they would wait.',
          remedy: expect.stringContaining('Raise revision'),
        },
      ],
    })
  })

  it('decrypts payloads and values, and fails with a missing or wrong key', async () => {
    await using service = await open(kind, workflow(checkout()), { encryption })
    await service.start(7)
    const seen: unknown[] = []
    const reading = workflow(async ({ step, sleep }, n) => {
      seen.push(n, await step('charge', () => ''))
      await sleep('packing', hour)
    })
    expect([await problemsOf(service.bus, reading, { encryption }), seen]).toEqual([[], [7, secret]])
    await expect(check(service.bus, reading)).rejects.toThrow('The encryption key k1 is unavailable')
    const wrong = { ...encryption, keys: { ...keys, k1: keys.k2 } }
    await expect(check(service.bus, reading, { encryption: wrong })).rejects.toThrow('another key has its id')
  })

  if (canPartition(kind))
    it('reads each partition, and refuses a storage that lacks or confuses one', async () => {
      await using home = await testStorage(kind)
      await using east = await testStorage(kind)
      await using empty = await testStorage(kind)
      const storageOf = (second: typeof east) =>
        partitionedStorage({
          partitions: { home: home.open(), east: second.open() },
          home: 'home',
          partitionOf: (tenantId) => tenantId,
        })
      await using bus = await createTestBus({
        storage: storageOf(east),
        handlers: [workflow(checkout())],
        logger,
      })
      for (const tenantId of ['home', 'east']) await bus.deliver(parent, 1, { tenantId })
      const checkOn = async (given: BusStorage<unknown>) => {
        await using scope = new AsyncDisposableStack()
        scope.defer(async () => given[Symbol.asyncDispose]?.())
        return await check({ storage: given }, workflow(checkout('bill card')))
      }
      expect(await checkOn(storageOf(east))).toMatchObject({ jobs: 2, findings: [{ count: 2 }] })
      await expect(checkOn(home.open())).rejects.toThrow('partition')
      await expect(checkOn(storageOf(home))).rejects.toThrow('found that of home')
      await expect(checkOn(storageOf(empty))).rejects.toThrow('found one that is no partition')
    })

  it('reports a handler that the running instances know by another name', async () => {
    await using data = await testStorage(kind)
    await using bus = createBus({ storage: data.open(), handlers: [workflow(checkout())], logger })
    await bus.start()
    await bus.send(parent, 1)
    const renamed = workflow(checkout(), { name: 'checkout' })
    await eventually(
      async () => {
        expect((await check(bus, renamed)).findings).toMatchObject([
          { severity: 'conflict', remedy: "Set name: 'parent' on the workflow until these jobs have ended." },
        ])
      },
      { expectation: 'the job to begin' },
    )
    expect(await problemsOf(bus, workflow(checkout()))).toEqual([])
  })

  it('refuses a storage that the handlers have never used, but passes one whose jobs have ended', async () => {
    await using data = await testStorage(kind)
    await using bus = createBus({
      storage: data.open(),
      handlers: [workflow(() => Promise.resolve())],
      logger,
    })
    await expect(checkWorkflows(bus)).rejects.toThrow('found no trace of the handlers of this bus')
    await bus.start()
    await bus.jobOf(parent, (await bus.send(parent, 1)).id).wait({ timeoutMs: 60_000 })
    expect(await checkWorkflows(bus)).toMatchObject({ hasPassed: true, jobs: 0 })
    await expect(check(bus, defineHandler({ contract: note, handle: () => undefined }))).rejects.toThrow(
      'no trace',
    )
  })
})

describe('checkWorkflows', () => {
  it('follows a workflow into another group only with movedFrom', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const moved = (charge: string) => workflow(checkout(charge), { group: 'orders' })
    const groups = { orders: { movedFrom: 'default' } }
    expect(await check(service.bus, moved('charge'), { groups })).toMatchObject({ hasPassed: true, jobs: 1 })
    expect(await problemsOf(service.bus, moved('bill'), { groups })).toEqual([
      expect.stringContaining('"bill"'),
    ])
    expect(await problemsOf(service.bus, moved('charge'))).toEqual([expect.stringContaining('No workflow')])
  })

  it('never calls a wrapper or a plain handler, and does not pass', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    await service.bus.send(parent, 2, { afterMs: hour })
    const handle = jest.fn(() => undefined)
    for (const handler of [
      wrapped(workflow(checkout()), handle),
      defineHandler({ contract: parent, acceptsSteps: true, handle }),
    ])
      expect(await check(service.bus, handler)).toMatchObject({
        ...{ hasPassed: false, jobs: 2, conflicts: 0, unchecked: 1 },
        findings: [
          { severity: 'unchecked', problem: expect.stringContaining('directly from defineWorkflow') },
        ],
      })
    expect(handle).not.toHaveBeenCalled()
  })

  it('counts a repaired job as unchecked until it has run', async () => {
    await using service = await open('memory', workflow(checkout()))
    const [{ id }] = [await service.start(1), await service.start(2)]
    await operatorOf(service.bus.storage).stepReruns.act({ ids: [id], fromStep: 'charge' }, by)
    expect(await check(service.bus, workflow(checkout()))).toMatchObject({
      hasPassed: false,
      findings: [{ severity: 'unchecked', ids: [id], problem: expect.stringContaining('repaired') }],
    })
    await service.bus.runUntilIdle()
    expect(await check(service.bus, workflow(checkout()))).toMatchObject({ hasPassed: true, findings: [] })
    const changed = workflow(({ step }) => step('bill', () => 1))
    expect(await check(service.bus, changed)).toMatchObject({ hasPassed: false, conflicts: 2 })
  })

  it('gives up a function that hangs outside a step', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'queueMicrotask'] })
    try {
      const checking = check(
        service.bus,
        workflow(() => new Promise(() => undefined)),
      )
      await jest.advanceTimersByTimeAsync(10_000)
      expect(await checking).toMatchObject({
        hasPassed: false,
        findings: [{ problem: expect.stringContaining('too long') }],
      })
    } finally {
      jest.useRealTimers()
    }
  })

  it('does not blame the release for a failure that a dead letter already has', async () => {
    const failing = (error: Error, isEarly = false) =>
      workflow(async ({ step }) => {
        await step('reserve', () => 1)
        if (!isEarly) await step('charge', () => 1)
        throw error
      })
    await using service = await open('memory', failing(new RangeError(secret)))
    const sent = await service.start()
    await service.bus.advance(hour)
    expect((await sent.status()).state).toBe('failed')
    expect(await problemsOf(service.bus, failing(new RangeError(secret)))).toEqual([])
    expect(await problemsOf(service.bus, failing(new RangeError(secret), true))).toEqual([
      expect.stringContaining('unchecked: They fail as they have failed before'),
    ])
    expect(await problemsOf(service.bus, failing(new TypeError(secret), true))).toEqual([
      'conflict: The function throws TypeError after "reserve", outside a step.',
    ])
  })

  it('reports a failure that a waiting job has had before, but has got past', async () => {
    let isBroken = true
    const flaky = workflow((context, n) =>
      isBroken ? Promise.reject(new TypeError()) : checkout()(context, n),
    )
    await using service = await open('memory', flaky)
    await service.start()
    isBroken = false
    await service.bus.advance(hour / 2)
    isBroken = true
    expect(await problemsOf(service.bus, flaky)).toEqual([
      'conflict: The function throws TypeError at its start, outside a step.',
    ])
  })

  it('does not quote the reason of a rejection by the function', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const refusing = workflow(() => Promise.resolve(reject({ code: 'REFUSED', reason: secret })))
    expect(await problemsOf(service.bus, refusing)).toEqual([
      'conflict: They would fail with REFUSED at its start.',
    ])
  })

  it('fails if only the values of steps need a key that is missing', async () => {
    await using storage = memoryStorage()
    await createBus({ storage, sends: [parent], logger }).send(parent, 1)
    await using bus = await createTestBus({ storage, handlers: [workflow(checkout())], encryption, logger })
    await bus.runUntilIdle()
    await expect(check(bus, workflow(checkout()))).rejects.toThrow('The encryption key k1 is unavailable')
  })

  it('gives the function the context and the generated defaults of a real run', async () => {
    const schema = z.object({ id: z.string().default(() => crypto.randomUUID()) })
    const order = defineJob({ name: 'order', version: 1, schema })
    const seen: unknown[] = []
    const handler = defineWorkflow({
      contract: order,
      revision: 3,
      handle(payload, context) {
        const members = Object.entries(context).map(([name, value]: [string, unknown]) => [
          name,
          typeof value === 'function' || value instanceof AbortSignal ? typeof value : value,
        ])
        seen.push([payload, Object.fromEntries(members.filter(([, value]) => value !== undefined))])
        return context.sleep('packing', hour)
      },
    })
    await using bus = await createTestBus({ handlers: [handler], logger })
    await bus.deliver(
      order,
      {},
      { tenantId: 'acme', orderingKey: 'a', correlationId: 'c', headers: { h: '1' } },
    )
    await check(bus, handler)
    expect(seen).toEqual([seen[0], seen[0]])
  })

  it('stores nothing that the code outside steps sends, through its context or through a bus', async () => {
    await using service = await open('memory', workflow(checkout()))
    const { id } = await service.start()
    const approval = defineContract<string>({ name: 'approval', version: 1 })
    const sending = workflow(async (context, n) => {
      for (const sender of [context as unknown as MessageSender<unknown>, service.bus]) {
        await sender.send(note, 'a')
        await sender.sendBatch(note, [{ message: 'b' }])
        await sender.schedule(note, 'c', { key: 'c', afterMs: 1 })
        await sendSignal(sender, approval, 'd', { job: parent, id })
      }
      return checkout()(context, n)
    })
    expect(await problemsOf(service.bus, sending)).toEqual([])
    await service.bus.send(note, 'after the check')
    await service.bus.advance(1000)
    const signals = await service.bus.storage.inbox.steps.workflows.readSignals(id, { limit: 9 })
    expect([service.notes, signals]).toEqual([['after the check'], []])
  })

  it('stores what a started bus sends later, from a callback that the check has left behind', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const flush = Promise.withResolvers<undefined>()
    let flushed: Promise<unknown> | undefined
    const auditing = workflow((context, n) => {
      flushed ??= flush.promise.then(() => service.bus.send(note, 'of a later request'))
      return checkout()(context, n)
    })
    expect(await problemsOf(service.bus, auditing)).toEqual([])
    await using serving = createBus({ storage: memoryStorage(), sends: [note], logger })
    await serving.start()
    flush.resolve(undefined)
    await flushed
    await service.bus.runUntilIdle()
    expect(service.notes).toEqual(['of a later request'])
  })

  it('reads all pages, and keeps the report small if step names contain ids', async () => {
    const flow = (verb: string) => workflow((context, n) => checkout(`${verb} ${String(n)}`)(context, n))
    await using service = await open('memory', flow('charge'))
    await service.bus.sendBatch(
      parent,
      Array.from({ length: 260 }, (_, message) => ({ message })),
    )
    await service.bus.runUntilIdle()
    const onProgress = jest.fn()
    const next = createBus({ storage: service.bus.storage, handlers: [flow('bill')], logger })
    const { conflicts, findings } = await checkWorkflows(next, { onProgress })
    expect([conflicts, findings.length, findings[0]?.count, findings[0]?.ids.length]).toEqual([
      260, 21, 240, 20,
    ])
    expect(onProgress.mock.calls).toEqual([[250], [260]])
  })

  it('does not pass jobs that peek has left out', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const lifetime = service.bus.storage.inbox.steps.workflows.lifetime
    Object.assign(lifetime, { peek: () => Promise.resolve(new Map()) })
    expect(await check(service.bus, workflow(checkout()))).toMatchObject({ hasPassed: false, unchecked: 1 })
  })

  it('refuses a value that is no bus, and an unknown option', async () => {
    await expect(checkWorkflows({} as never)).rejects.toThrow('expected a bus from createBus')
    const bus = createBus({ storage: memoryStorage(), handlers: [workflow(checkout())] })
    await expect(checkWorkflows(bus, { progress: true } as never)).rejects.toThrow('progress')
  })
})
