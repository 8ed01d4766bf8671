import { randomBytes } from 'node:crypto'
import { describe, expect, it, jest } from '@jest/globals'
import { createBus, defineWorkflow, partitionedStorage } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, postpone, retry, silentLogger as logger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { eventually } from '../../../support/services/index.ts'
import {
  by,
  child,
  hour,
  note,
  open,
  parent,
  succeeded,
  workflow,
  type Flow,
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { canPartition, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { rerunWithoutChoice } from '../../../support/operations/former-reruns.ts'

describe.each(storageKinds)('workflows in %s', (kind) => {
  it('keep finished steps through retries and a redrive, also one that ends after its sibling has failed', async () => {
    const charge = jest.fn(() => ({ at: new Date(0) }))
    const slow = jest.fn(() => new Promise((resolve) => setTimeout(resolve, 20)))
    const error = new Error('no mail')
    const ids: string[] = []
    await using service = await open(kind, async ({ step }) => {
      const { at } = await step('charge', charge)
      const mail = step('mail', ({ stepId }) => {
        if (ids.push(stepId) < 3) throw error
      })
      await Promise.all([mail, step('slow', slow)])
      return at.toISOString().slice(0, 4)
    })
    const job = await service.start()
    await service.bus.advance(hour)
    expect(service.bus.handlerErrors().map((one) => one.error)).toEqual([
      error,
      error,
      expect.stringContaining('"mail" has failed'),
    ])
    await service.redrive('parent')
    expect(await job.status()).toEqual(succeeded('1970'))
    expect([charge.mock.calls.length, slow.mock.calls.length, new Set(ids).size]).toEqual([1, 1, 1])
  })

  it('tell equal sends and timer calls apart by their step, and roll them back with it', async () => {
    await using service = await open(kind, async ({ step, transactionalStep, sleep }) => {
      await step('first', ({ send }) => send(note, 'same'))
      await step('second', async ({ send, attempt }) => {
        await send(note, 'same')
        if (attempt === 1) throw new Error('again')
      })
      for (const name of 'ab') {
        await step(name, ({ schedule }) => schedule(note, 'timer', { key: 'k', afterMs: 1000 }))
        await sleep(`after ${name}`, hour)
      }
      await transactionalStep('last', async ({ send, attempt }): Promise<void> => {
        await send(note, `own ${String(attempt)}`)
        if (attempt === 1) throw new Error('again')
      })
    })
    await service.start()
    await service.bus.advance(3 * hour)
    expect(service.notes.sort()).toEqual(['own 2', 'same', 'same', 'timer', 'timer'])
  })

  it('sleep without reaching a catch, also when an operator runs them early', async () => {
    const caught = jest.fn()
    await using service = await open(kind, ({ sleep }) => sleep('nap', hour).catch(caught))
    const job = await service.start()
    await service.bus.advance(0.9 * hour)
    await service.act({ action: 'runNow', ids: [job.id] })
    await service.bus.runUntilIdle()
    expect(await job.status()).toEqual({ state: 'waiting' })
    await service.bus.advance(0.2 * hour)
    expect(await job.status()).toEqual(succeeded(undefined))
    expect(caught).not.toHaveBeenCalled()
  })

  it.each(['step', 'transactionalStep'] as const)(
    'store nothing for a %s that has lost its lease',
    async (method) => {
      const next = jest.fn()
      await using service = await open(kind, (context): Promise<unknown> =>
        context[method]('one', async ({ send }) => {
          await send(note, 'sent')
          await service.bus.jobOf(parent, context.messageId).cancel()
        }).then(next, next),
      )
      expect(await (await service.start()).steps()).toEqual([])
      expect(service.notes).toEqual(method === 'step' ? ['sent'] : [])
      expect(next).not.toHaveBeenCalled()
    },
  )

  it('get the end of each child in order, also after its row is gone', async () => {
    await using service = await open(kind, async ({ runAll }) => [
      ...(await runAll('none', child, [])),
      ...(await runAll('rows', child, [0, 0, 3, -1, 3])),
    ])
    const job = await service.start()
    const [first = '', second = ''] = (await job.steps())[1]?.children ?? []
    await service.bus.advance(61_000)
    await service.bus.storage.inbox.purge({ states: ['succeeded', 'parked'] })
    await service.bus.jobOf(child, first).cancel()
    await service.act({ action: 'purge', ids: [second] })
    const failed = { state: 'failed', failure: { code: 'BAD' } }
    expect(await job.wait({ timeoutMs: 20_000 })).toMatchObject(
      succeeded([
        { id: first, state: 'cancelled' },
        { state: 'unknown' },
        succeeded(6),
        failed,
        succeeded(6),
      ]),
    )
  })

  it('have the same winner of a race in each run', async () => {
    await using service = await open(kind, async ({ run, sleep }) => {
      const winner = await Promise.race([run('one', child, 0), sleep('limit', 5000).then(() => 'late')])
      await sleep('nap', hour)
      return winner
    })
    const job = await service.start()
    service.hangs.clear()
    await service.bus.advance(2 * hour)
    expect(await job.status()).toEqual(succeeded('late'))
  })

  it('run children whose middleware gives them the key of their parent', async () => {
    await using service = await open(kind, ({ run }) => run('one', child, 1), {
      requireTransaction: true,
      sendMiddleware: [(_, next) => next({ orderingKey: 'k' })],
    })
    expect(await (await service.start(1, { orderingKey: 'k' })).status()).toMatchObject(
      succeeded(succeeded(2)),
    )
  })

  it.each([
    ['application', 0],
    ['operator', 4],
    ['operator of all', 4],
  ])('cancel children and grandchildren for the %s', async (who, letters) => {
    await using service = await open(kind, ({ run, runAll }, n) =>
      n > 0 ? run('inner', parent, 0) : runAll('rows', child, [0, 1, 0]),
    )
    const job = await service.start()
    expect(await service.unfinished()).toBe(4)
    if (who === 'application') await job.cancel()
    else
      await service.act({
        action: 'cancel',
        ...(who === 'operator' ? { ids: [job.id] } : { state: 'awaiting' }),
      })
    expect(await service.unfinished()).toBe(0)
    expect(await service.bus.deadLetters()).toHaveLength(letters)
  })

  it.each([false, true])('start afresh in a rerun of release 1.7, with asNew: %s', async (asNew) => {
    let count = 0
    await using service = await open(kind, async ({ step, run }) =>
      run('one', child, await step('count', ({ send }) => send(note, 'sent').then(() => ++count))),
    )
    const job = await service.start()
    await rerunWithoutChoice(service.bus.storage, [job.id], { asNew })
    await service.bus.runUntilIdle()
    expect(await job.status()).toMatchObject(succeeded(succeeded(4)))
    expect(service.notes).toHaveLength(asNew ? 2 : 1)
  })

  it('encrypt steps, and delete them with the payload', async () => {
    const encryption = {
      currentKey: 'k1',
      identityKey: 'k1',
      keys: { k1: randomBytes(32).toString('base64') },
    }
    const handle: Flow = async ({ step, run }, n) => [
      await step('one', () => 'secret'),
      await run('two', child, n),
    ]
    await using service = await open(kind, handle, { encryption })
    const jobs = [
      await service.start(1),
      await service.start(0, { orderingKey: 'ada' }),
      await service.start(0),
    ] as const
    const counts = () => Promise.all(jobs.map(async (job) => (await job.steps()).length))
    expect(await jobs[0].status()).toMatchObject(succeeded(['secret', succeeded(2)]))
    expect(JSON.stringify(await jobs[0].steps())).not.toMatch(/secret|contract/u)
    // Two payloads, two results and six steps.
    expect(await service.operations.encryptionKeys()).toMatchObject([{ keyId: 'k1', retained: 10 }])
    await service.bus.storage.inbox.runRetention({ retentionMs: 0 })
    expect(await counts()).toEqual([0, 2, 2])
    await jobs[1].cancel()
    await service.operations.erase({ orderingKey: 'ada', followUps: true, cancelUnfinished: true }, by)
    expect(await counts()).toEqual([0, 0, 2])
    await jobs[2].cancel()
    await service.act({ action: 'purge', ids: [jobs[2].id] })
    expect([await counts(), await service.unfinished()]).toEqual([[0, 0, 0], 0])
  })

  it('stop between steps, survive a plain handler, and follow their handler to another group', async () => {
    await using data = await testStorage(kind)
    const ran: string[] = []
    const release = async (options: Options) => {
      const bus = createBus({ storage: data.open(), logger, ...options })
      await bus.start()
      return bus
    }
    const handle: Flow = async ({ step }) => [
      await step('one', async ({ stopping }) => {
        ran.push('one')
        await new Promise((resolve) => {
          stopping.addEventListener('abort', resolve)
        })
        return 1
      }),
      await step('two', () => ran.push('two')),
    ]
    const until = (expectation: string) =>
      eventually(
        () => {
          expect(ran).toContain(expectation)
        },
        { expectation },
      )
    await using first = await release({ handlers: [workflow(handle)] })
    const { id } = await first.send(parent, 1)
    await until('one')
    await first.stop()
    const plain = defineHandler({
      contract: parent,
      acceptsSteps: true,
      handle: () => (ran.push('plain'), postpone({ afterMs: 200 })),
    })
    await using second = await release({ handlers: [plain] })
    await until('plain')
    await second.stop()
    await using third = await release({
      handlers: [workflow(handle, { group: 'moved' })],
      groups: { moved: { movedFrom: 'default' } },
    })
    expect(await third.jobOf(parent, id).wait({ timeoutMs: 20_000 })).toEqual(succeeded([1, ran.length]))
    expect(ran.filter((name) => name !== 'plain')).toEqual(['one', 'two'])
  })

  if (canPartition(kind))
    it('keep steps and children in the partition of their tenant', async () => {
      await using home = await testStorage(kind)
      await using east = await testStorage(kind)
      const storage = partitionedStorage({
        partitions: { home: home.open(), east: east.open() },
        home: 'home',
        partitionOf: () => 'east',
      })
      const handler = workflow(({ transactionalStep, run, partition }, n): Promise<unknown> =>
        n === 0
          ? Promise.resolve(partition)
          : transactionalStep('one', ({ send }) => send(parent, 0)).then(() => run('two', parent, 0)),
      )
      await using bus = await createTestBus({ storage, handlers: [handler] })
      const { id } = await bus.deliver(parent, 1, { tenantId: 'acme' })
      expect(await bus.jobOf(parent, id).status()).toMatchObject(succeeded(succeeded('east')))
      const details = await createOperations({ storage, logger }).message('inbox', id)
      expect(details?.steps).toMatchObject([{ name: 'one' }, { name: 'two' }])
      expect(details?.caused.items.filter(({ axis }) => axis === 'inbox')).toMatchObject([
        { partition: 'east' },
        { partition: 'east' },
      ])
    })

  it('finish with their children in one runOnce', async () => {
    await using data = await testStorage(kind)
    const handler = workflow(async ({ run }, n) =>
      n === 0 ? 'end' : (await run('next', parent, n - 1)).state,
    )
    await using bus = createBus({ storage: data.open(), logger, handlers: [handler] })
    const { id } = await bus.send(parent, 3)
    await bus.runOnce({ timeoutMs: 20_000 })
    expect(await bus.jobOf(parent, id).status()).toEqual(succeeded('succeeded'))
  })

  it.each(['throws', 'returns'])('a job that %s a failure keeps its last progress', async (how) => {
    await using service = await open(kind, ({ reportProgress, attempt }) => {
      if (attempt > 1) return Promise.resolve(postpone({ afterMs: hour }))
      for (const page of [1, 2, 3]) reportProgress(page)
      return how === 'throws' ? Promise.reject(new Error('again')) : Promise.resolve(retry({ code: 'AGAIN' }))
    })
    expect(await (await service.start()).status()).toEqual({ state: 'waiting', progress: 3 })
  })
})

const many =
  (length: number, value: unknown): Flow =>
  ({ transactionalStep }) =>
    Promise.all(Array.from({ length }, (_, index) => transactionalStep(String(index), () => value)))

it.each<[string, string, Flow]>([
  ['STEP_REPEATED', '"a" twice', ({ step }) => step('a', Date.now).then(() => step('a', Date.now))],
  ['STEP_VALUE_INVALID', 'more than 4194304 bytes', many(1, 'x'.repeat(2 ** 22))],
  ['STEP_VALUE_INVALID', 'in all steps', many(300, 'x'.repeat(60_000))],
  ['TOO_MANY_STEPS', '"1000" exceeds the limit', many(1001, 1)],
  ['STEP_INVALID', 'step name', ({ step }) => step('', Date.now)],
  ['STEP_INVALID', 'a function', ({ step }) => step('a', Promise.resolve() as never)],
  ['STEP_INVALID', 'inside another', ({ step, sleep }) => step('a', () => sleep('b', 1))],
  ['STEP_INVALID', 'valid Date', ({ sleep }) => sleep('a', '1h' as never)],
  ['STEP_INVALID', 'no ordering key', ({ run }) => run('a', child, 1, { orderingKey: 'k' } as never)],
  ['STEP_INVALID', 'at most 10000', ({ runAll }) => runAll('a', child, Array<number>(10_001).fill(1))],
])('a wrong call makes a dead letter with %s (%s), even if it is caught', async (code, text, handle) => {
  await using service = await open('memory', (context, n) => handle(context, n).catch(() => 'caught'))
  await service.start()
  expect(await service.bus.deadLetters()).toMatchObject([
    { code, attempts: 1, error: expect.stringContaining(text) },
  ])
})

it.each<[string, Flow]>([
  ['a sleep', ({ sleep }) => sleep('a', 1)],
  ['the job parent', ({ run }) => run('a', parent, 1)],
])('a stored name that has become %s holds its job until the rollback', async (found, changed) => {
  const former: Flow = ({ run }) => run('a', child, 0)
  let flow = former
  const warn = jest.fn()
  await using service = await open('memory', (context, n) => flow(context, n), {
    logger: { ...logger, warn },
  })
  const job = await service.start()
  flow = changed
  service.hangs.clear()
  await service.bus.advance(hour)
  expect(warn).toHaveBeenCalledWith(expect.stringContaining(`but is now ${found}`), expect.anything())
  expect(await job.status()).toEqual({ state: 'waiting' })
  flow = former
  await service.bus.advance(hour)
  expect(await job.status()).toMatchObject(succeeded(succeeded(0)))
})

it('a transaction that cannot open uses no attempt, and one whose answer is lost is neither caught nor repeated', async () => {
  const work = jest.fn(({ attempt }: { attempt: number }) => attempt)
  let calls = 0
  const handler = defineWorkflow({
    contract: parent,
    async transaction(run): Promise<void> {
      if (++calls > 3) await bus.transaction(run)
      throw new Error('connection lost')
    },
    handle: (_, { transactionalStep }) => transactionalStep('a', work).catch(() => 'caught'),
  })
  await using bus = await createTestBus({ handlers: [handler], logger })
  const { id } = await bus.send(parent, 1)
  await bus.advance(hour)
  expect(await bus.jobOf(parent, id).status()).toEqual(succeeded(1))
  expect(work).toHaveBeenCalledTimes(1)
})

it('a workflow cannot be transactional', () => {
  const options = { contract: note, transactional: true, handle: () => undefined }
  expect(() => defineWorkflow(options)).toThrow('use context.transactionalStep')
})

it.each([
  ['default', 1],
  ['other', 0],
])('a handler in the group %s that waits for a job gets %i warning', async (group, count) => {
  await using data = await testStorage('memory')
  const warn = jest.fn()
  const waiting = defineHandler({
    contract: parent,
    group,
    handle: async (n, { send }): Promise<unknown> =>
      bus.jobOf(child, (await send(child, n)).id).wait({ timeoutMs: 20_000 }),
  })
  const handlers = [waiting, defineHandler({ contract: child, handle: (n) => n })]
  await using bus = createBus({ storage: data.open(), handlers, logger: { ...logger, warn } })
  await bus.start()
  await bus.jobOf(parent, (await bus.send(parent, 1)).id).wait({ timeoutMs: 20_000 })
  expect(warn.mock.calls.filter(([text]) => String(text).includes('its own group'))).toHaveLength(count)
})
