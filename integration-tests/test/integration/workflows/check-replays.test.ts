import { AsyncLocalStorage } from 'node:async_hooks'
import { describe, expect, it, jest } from '@jest/globals'
import {
  checkWorkflows,
  createBus,
  defineWorkflow,
  type BusStorage,
  type CheckWorkflowsOptions,
  type MessageBus,
} from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineJob, reject, silentLogger as logger, type HandlerMiddleware } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { z } from 'zod'
import { encryption } from '../../../support/payloads/keys.ts'
import {
  child,
  hour,
  note,
  open,
  parent,
  workflow,
  type Flow,
  type Options,
} from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const checkout =
  (charge = 'charge'): Flow =>
  async ({ step, sleep }) => {
    await step(charge, () => 1)
    await sleep('packing', hour)
  }
/** A checkout that first runs `before`, outside a step. */
const after =
  (before: (n: number) => unknown, charge?: string): Flow =>
  async (context, n) => {
    await before(n)
    return checkout(charge)(context, n)
  }
const check = (
  { storage }: { storage: BusStorage<unknown> },
  flow: Flow,
  flags: CheckWorkflowsOptions = {},
  options: Options = {},
) => checkWorkflows(createBus({ storage, handlers: [workflow(flow)], logger, ...options }), flags)
const passed = { hasPassed: true, unchecked: 0, findings: [] }

describe('the end of a strict replay', () => {
  const strict = { strict: true }

  it.each<[string, Flow]>([
    ['a failed step', ({ step }) => step('charge', () => reject({ code: 'DECLINED' }))],
    [
      'one of two parallel steps',
      ({ step }) => Promise.all([step('charge', () => reject({ code: 'DECLINED' })), step('log', () => 1)]),
    ],
    [
      'an error behind its last step',
      ({ step }) => step('charge', () => 1).then(() => Promise.reject(new TypeError())),
    ],
    ['an error before its first step', () => Promise.reject(new TypeError())],
  ])('comes before the catch and finally of a dead letter with %s', async (_, failing) => {
    const mail = jest.fn()
    const flow: Flow = async (context, n) => {
      try {
        return await failing(context, n)
      } finally {
        mail()
      }
    }
    await using service = await open('memory', workflow(flow))
    const sent = await service.start()
    await service.bus.advance(hour)
    expect((await sent.status()).state).toBe('failed')
    mail.mockClear()
    expect(await check(service.bus, flow, strict)).toMatchObject({ ...passed, jobs: 1 })
    expect(mail).not.toHaveBeenCalled()
  })

  it('follows a dead letter into a catch in which it has stored a step, and no further', async () => {
    const mail = jest.fn()
    const flow =
      (refund: string): Flow =>
      ({ step }) =>
        step('ship', () => reject({ code: 'LOST' })).catch(async (error: unknown) => {
          await step(refund, () => 1)
          mail()
          throw error
        })
    await using service = await open('memory', workflow(flow('refund')))
    await service.start()
    expect(await check(service.bus, flow('refund'), strict)).toMatchObject({ ...passed, jobs: 1 })
    expect(await check(service.bus, flow('pay back'), strict)).toMatchObject({ conflicts: 1 })
    expect(mail).toHaveBeenCalledTimes(1)
  })

  it('still compares the last stored call with the call of the function', async () => {
    const failing: Flow = ({ step }) => step('charge', () => reject({ code: 'DECLINED' }))
    await using service = await open('memory', workflow(failing))
    await service.start()
    expect((await check(service.bus, ({ sleep }) => sleep('charge', 1), strict)).findings).toMatchObject([
      { severity: 'conflict', problem: expect.stringContaining('is stored as a step') },
    ])
  })
})

describe('a replay that is not strict, and does not run under the CLI', () => {
  const declined: Flow = ({ step }) => step('charge', () => reject({ code: 'DECLINED' }))

  it('lets a dead letter release what it holds around its last step', async () => {
    await using service = await open('memory', workflow(declined))
    await service.start()
    const release = jest.fn()
    const flow: Flow = (context, n) => declined(context, n).finally(release)
    expect(await check(service.bus, flow)).toMatchObject({ ...passed, jobs: 1 })
    expect(release).toHaveBeenCalledTimes(1)
  })

  it('does not blame the release for a send that is refused behind the last step', async () => {
    await using service = await open('memory', workflow(declined))
    await service.start()
    const { bus } = service
    const flow: Flow = (context, n) =>
      declined(context, n).catch(() =>
        bus.storage.transaction?.((transaction) => bus.send(note, 'declined', { transaction })),
      )
    expect(await check(bus, flow)).toMatchObject({ conflicts: 0, unchecked: 1 })
  })
})

it.each([
  ['waits for its children', [0, 1]],
  ['has their outcomes', [1, 2]],
])('reports another number of items in a runAll that %s', async (_, items) => {
  const flow =
    (given: number[]): Flow =>
    async ({ runAll, sleep }) => {
      await runAll('ship', child, given)
      await sleep('packing', hour)
    }
  await using service = await open('memory', workflow(flow(items)))
  await service.start()
  expect(await check(service.bus, flow(items))).toMatchObject({ ...passed, jobs: 1 })
  const findings = [{ severity: 'unchecked', problem: expect.stringContaining('another number of items') }]
  for (const changed of [[7, ...items], items.slice(1)])
    for (const strict of [false, true])
      expect(await check(service.bus, flow(changed), { strict })).toMatchObject({
        hasPassed: false,
        findings,
      })
})

it('finds a conflict behind a runAll that has another number of items', async () => {
  const flow =
    (items: number[], charge: string): Flow =>
    async (context, n) => {
      await context.runAll('ship', child, items)
      return checkout(charge)(context, n)
    }
  await using service = await open('memory', workflow(flow([1, 2], 'charge')))
  await service.start()
  expect(await check(service.bus, flow([1], 'bill'))).toMatchObject({ hasPassed: false, conflicts: 1 })
})

describe('a write in a replay', () => {
  const needsWrite = { severity: 'unchecked', problem: expect.stringContaining('needs a write') }

  it.each<[string, (bus: MessageBus, id: string, work: () => Promise<void>) => Promise<unknown>]>([
    ['a transaction', (bus, _, work) => bus.transaction(work)],
    ['a cancellation', (bus, id) => bus.jobOf(parent, id).cancel()],
    ['a drain', (bus) => bus.drain()],
  ])('is held if it is %s, and fails the check', async (_, write) => {
    await using service = await open('memory', workflow(checkout()))
    const [first] = [await service.start(1), await service.start(2)]
    const work = jest.fn(() => Promise.resolve())
    const flow = after((n) => n === 1 && write(bus, first.id, work).finally(work))
    const bus = createBus({ storage: service.bus.storage, handlers: [workflow(flow)], logger })
    const report = { jobs: 2, unchecked: 1, findings: [needsWrite] }
    expect(await Promise.all([checkWorkflows(bus), checkWorkflows(bus, { strict: true })])).toMatchObject([
      { ...report, hasPassed: false },
      { ...report, hasPassed: false },
    ])
    expect([work.mock.calls, await first.status()]).toEqual([[], { state: 'waiting' }])
  })

  it('does not hinder the check if the function does not wait for it', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const work = jest.fn(() => Promise.resolve())
    const flow = (charge: string) => after(() => void service.bus.transaction(work), charge)
    expect(await check(service.bus, flow('charge'), { strict: true })).toMatchObject(passed)
    expect(await check(service.bus, flow('bill'))).toMatchObject({ conflicts: 1 })
    expect(work).not.toHaveBeenCalled()
  })

  it('makes a transaction of the application roll back, rather than commit without its message', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const onCommit = jest.fn()
    const flow = after(() =>
      service.bus.storage
        .transaction?.((transaction) => service.bus.send(note, 'voucher', { transaction }))
        .then(onCommit),
    )
    expect((await check(service.bus, flow)).findings).toMatchObject([needsWrite])
    expect(onCommit).not.toHaveBeenCalled()
  })

  it('leaves a job unchecked, but fails the check, if the job deviates after a made-up result', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start(1)
    await service.start(2)
    const cancelling: Flow = async (context, n) => {
      const isCancelled = n === 1 && (await service.bus.cancel(note, { key: 'a' })) === 'cancelled'
      return checkout(isCancelled ? 'refund' : 'charge')(context, n)
    }
    expect(await check(service.bus, cancelling)).toMatchObject({
      ...{ hasPassed: false, conflicts: 0, unchecked: 1 },
      findings: [{ problem: expect.stringMatching(/"refund".*made up/u) }],
    })
    const ignoring = after(() => service.bus.schedule(note, 'a', { key: 'a', afterMs: 1 }), 'bill')
    expect(await check(service.bus, ignoring)).toMatchObject({ conflicts: 2 })
  })

  it('does not hinder the transactions and handlers of a bus that serves meanwhile', async () => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const [entered, served] = [Promise.withResolvers<undefined>(), Promise.withResolvers<undefined>()]
    const job = defineJob<number, number>({ name: 'double', version: 1 })
    const doubling = defineWorkflow({ contract: job, handle: (n, { step }) => step('double', () => 2 * n) })
    await using serving = createBus({ storage: memoryStorage(), handlers: [doubling], logger })
    await serving.start()
    const checking = check(
      service.bus,
      after(() => (entered.resolve(undefined), served.promise)),
    )
    await entered.promise
    const { id } = await serving.transaction(() => serving.send(job, 2))
    expect(await serving.jobOf(job, id).wait({ timeoutMs: 60_000 })).toMatchObject({ result: 4 })
    served.resolve(undefined)
    expect(await checking).toMatchObject(passed)
  })
})

describe('the middleware of the bus', () => {
  const tenant = new AsyncLocalStorage<string | undefined>()
  const enterTenant: HandlerMiddleware = (context, next) => tenant.run(context.tenantId, next)
  const hiding: HandlerMiddleware = async (_, next) => {
    await Promise.allSettled([next()])
    return reject({ code: 'OTHER' })
  }
  const options = { middleware: [enterTenant] }
  const flow =
    (ofAcme: string): Flow =>
    (context, n) =>
      checkout(tenant.getStore() === 'acme' ? ofAcme : 'charge')(context, n)

  it('runs around a replay only on request, and a conflict names that option', async () => {
    await using service = await open('memory', workflow(flow('invoice')), options)
    await service.start(1, { tenantId: 'acme' })
    expect((await check(service.bus, flow('invoice'), {}, options)).findings).toMatchObject([
      { severity: 'conflict', remedy: expect.stringContaining('--middleware') },
    ])
    expect(await check(service.bus, flow('invoice'), { middleware: true }, options)).toMatchObject(passed)
    expect((await check(service.bus, flow('bill'), { middleware: true }, options)).findings).toMatchObject([
      { problem: expect.stringContaining('"bill"'), remedy: expect.not.stringContaining('--middleware') },
    ])
  })

  it.each<[string, HandlerMiddleware, string]>([
    ['skips the function', () => undefined, 'without calling the function'],
    ['throws', () => Promise.reject<undefined>(new Error()), 'without calling the function'],
    ['hides an error', hiding, 'throws TypeError'],
  ])('does not make a job pass if it %s', async (_, middleware, problem) => {
    await using service = await open('memory', workflow(checkout()))
    await service.start()
    const throwing: Flow = () => Promise.reject(new TypeError())
    expect(
      await check(service.bus, throwing, { middleware: true }, { middleware: [middleware] }),
    ).toMatchObject({
      hasPassed: false,
      findings: [{ problem: expect.stringContaining(problem) }],
    })
  })
})

describe('pending timers', () => {
  const releaseOf = (schema: z.ZodType<{ customer: string }>, version = 1) => {
    const renewal = defineJob({ name: 'renewal', version, schema })
    const handlers = [defineWorkflow({ contract: renewal, group: 'billing', handle: () => undefined })]
    return { renewal, options: { handlers, sends: [note], encryption, logger } }
  }
  const schema = z.object({ customer: z.string() })
  const { renewal, options } = releaseOf(schema)

  it.each(storageKinds)('have their payloads checked in %s', async (kind) => {
    await using data = await testStorage(kind)
    await using bus = await createTestBus({ ...data.forTestBus(), ...options })
    const { id } = await bus.schedule(renewal, { customer: 'a' }, { key: 'a', afterMs: hour, tenantId: 't' })
    await bus.scheduleRecurring(
      renewal,
      { customer: 'b' },
      { key: 'b', missed: 'once', everyMs: 2 * hour, overlap: 'wait' },
    )
    await bus.send(renewal, { customer: 'c' }, { uniqueKey: 'c', afterMs: 3 * hour })
    await bus.schedule(note, 'no workflow', { key: 'd', afterMs: hour })
    const checkOf = (...given: Parameters<typeof releaseOf>) =>
      checkWorkflows(createBus({ storage: bus.storage, ...releaseOf(...given).options }))
    expect(await checkOf(schema)).toMatchObject({ ...passed, jobs: 3 })
    const read = await bus.storage.operations.timers(undefined, { limit: 9 }, true, ['renewal'])
    expect(read.map(({ item }) => item.contractName)).toEqual(['renewal', 'renewal', 'renewal'])
    expect((await checkOf(schema.extend({ currency: z.string() }))).findings).toMatchObject([
      {
        group: 'billing',
        count: 2,
        problem: 'The schema refuses their payload.',
        ids: expect.arrayContaining([id]),
      },
      { count: 1, severity: 'unchecked', remedy: expect.stringContaining('Schedule them again') },
    ])
    expect((await checkOf(schema, 2)).findings).toMatchObject([
      { count: 2, severity: 'conflict', problem: expect.stringContaining('takes version 1') },
      { count: 1, severity: 'unchecked', problem: expect.stringContaining('takes version 1') },
    ])
  })

  it('fail the check if they recur and no longer fit', async () => {
    await using bus = await createTestBus(options)
    await bus.scheduleRecurring(
      renewal,
      { customer: 'b' },
      { key: 'b', missed: 'once', everyMs: hour, overlap: 'wait' },
    )
    const next = createBus({ storage: bus.storage, ...releaseOf(schema, 2).options })
    for (const strict of [false, true])
      expect(await checkWorkflows(next, { strict })).toMatchObject({
        ...{ hasPassed: false, conflicts: 0, unchecked: 1 },
      })
  })

  it('are read in pages', async () => {
    await using bus = await createTestBus(options)
    for (let n = 0; n < 251; n++)
      await bus.schedule(renewal, { customer: 'a' }, { key: String(n), afterMs: hour })
    expect(await checkWorkflows(bus)).toMatchObject({ ...passed, jobs: 251 })
  })
})
