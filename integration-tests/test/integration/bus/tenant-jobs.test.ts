import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, type BusOptions } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineHandler, defineJob, postpone, reject, retry, silentLogger } from '@litebus/core'
import { encryption } from '../../../support/payloads/keys.ts'
import { testDatabase } from '../../../support/storages/test-database.ts'
import { databaseKind, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'
import { follow } from '../../../support/workflows/watching.ts'

const webhook = defineJob<{ n: number }>({ name: 'webhook', version: 1 })
const order = defineJob<number>({ name: 'order', version: 1 })
const tenantId = 'acme'
const ann = { actor: 'ann@example.com' }
const note = { actor: 'on-call', reason: 'test', subject: 'test' }
const patiently = { timeoutMs: 60_000 }
const hourMs = 3_600_000

/** An endpoint that refuses the listed deliveries once each. */
function endpoint(...refused: number[]) {
  const calls: number[] = []
  const handler = defineHandler({
    contract: webhook,
    handle({ n }) {
      const isRefused = refused.includes(n) && !calls.includes(n)
      calls.push(n)
      return isRefused ? reject({ code: 'HTTP_410', reason: 'for operators' }) : undefined
    },
  })
  return { calls, handler }
}

describe.each(storageKinds)('the jobs of a tenant in %s', (kind) => {
  async function open(options: Omit<BusOptions<unknown>, 'storage'>) {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const bus = scope.use(await createTestBus({ ...data.forTestBus(), logger: silentLogger, ...options }))
    const audit = async () =>
      (await bus.storage.operations.work.actions(undefined, { limit: 100 })).map(({ item }) => item)
    return { ...bus, audit, [Symbol.asyncDispose]: () => scope.disposeAsync() }
  }

  it('are one typed page with their blocker, and run in order after ten concurrent retries', async () => {
    const { calls, handler } = endpoint(1)
    await using bus = await open({ encryption, handlers: [handler] })
    const ids: string[] = []
    for (const n of [0, 1, 2, 3])
      ids.push((await bus.deliver(webhook, { n }, { tenantId, orderingKey: 'endpoint' })).id)
    await bus.deliver(webhook, { n: 9 }, { tenantId: 'other' })
    const [, failed = '', , last = ''] = ids

    const page = await bus.listJobs(webhook, { tenantId, states: ['waiting', 'failed'] })
    const waiting = {
      state: 'waiting',
      blockedBy: failed,
      createdAt: expect.any(Date),
      attempts: 0,
      failures: [],
    }
    expect(page).toEqual({
      items: [
        { ...waiting, id: last, payload: { n: 3 } },
        { ...waiting, id: ids[2], payload: { n: 2 } },
        {
          id: failed,
          state: 'failed',
          payload: { n: 1 },
          createdAt: expect.any(Date),
          endedAt: expect.any(Date),
          attempts: 1,
          failures: [{ attempt: 1, category: 'REJECTED', code: 'HTTP_410', at: expect.any(Date) }],
        },
      ],
    })
    const first = await bus.listJobs(webhook, { tenantId, limit: 2 })
    const second = await bus.listJobs(webhook, { tenantId, limit: 2, after: first.next })
    expect([...first.items, ...second.items].map(({ payload }) => payload?.n)).toEqual([3, 2, 1, 0])
    expect(second.next).toBeUndefined()

    const job = bus.jobOf(webhook, { id: failed, tenantId })
    const answers = await Promise.all(Array.from({ length: 10 }, () => job.retry(ann)))
    expect(answers.sort()).toEqual([...Array.from({ length: 9 }, () => 'notFailed'), 'retried'])
    await bus.jobOf(webhook, last).wait(patiently)
    expect(calls).toEqual([0, 1, 9, 1, 2, 3])
    expect(await bus.audit()).toMatchObject([{ ...ann, messageIds: [failed] }])
  })

  it('are hidden from other tenants, also while they are timers', async () => {
    const { calls, handler } = endpoint(1)
    await using bus = await open({ handlers: [handler] })
    const receipts = {
      failed: await bus.deliver(webhook, { n: 1 }, { tenantId }),
      waiting: await bus.send(webhook, { n: 2 }, { tenantId, afterMs: hourMs }),
    }
    const timer = await bus.schedule(webhook, { n: 3 }, { tenantId, key: 'later', afterMs: hourMs })
    for (const [state, { id }] of [...Object.entries(receipts), ['waiting', timer] as const]) {
      for (const other of ['other', '', 'ACME', 'acme ']) {
        const job = bus.jobOf(webhook, { id, tenantId: other })
        const unknown = { state: 'unknown' }
        expect([
          await job.status(),
          await job.wait(patiently),
          await job.cancel(),
          await job.retry(ann),
        ]).toEqual([unknown, unknown, 'notFound', 'notFound'])
        expect(await follow(job.watch()).ended).toMatchObject([{ status: unknown }])
        expect(await bus.listJobs(webhook, { tenantId: other })).toEqual({ items: [] })
      }
      expect(await bus.jobOf(webhook, { id, tenantId }).status()).toMatchObject({ state })
    }
    expect([calls, await bus.audit()]).toEqual([[1], []])
  })

  it('repeat only the failed child of a retried workflow', async () => {
    const { calls, handler } = endpoint(2)
    const workflow = defineWorkflow({
      contract: order,
      async handle(_, { step, run }) {
        await step('prepare', () => calls.push(0))
        await run('first', webhook, { n: 1 })
        await run('second', webhook, { n: 2 })
      },
    })
    await using bus = await open({ handlers: [handler, workflow] })
    const job = bus.jobOf(order, { id: (await bus.send(order, 0, { tenantId })).id, tenantId })
    expect(await job.wait(patiently)).toMatchObject({ state: 'failed' })
    expect((await bus.listJobs(webhook, { tenantId })).items).toMatchObject([
      { state: 'failed' },
      { state: 'succeeded' },
    ])
    expect(await job.retry(ann)).toBe('retried')
    expect(await job.wait(patiently)).toMatchObject({ state: 'succeeded' })
    expect(calls).toEqual([0, 1, 2, 2])
  })

  it('leave the backoff of an attempt or step at a retry, but no delay, postponement or sleep', async () => {
    const later = retry({ code: 'HTTP_500', afterMs: hourMs })
    const handler = defineHandler({
      contract: webhook,
      handle: ({ n }, { attempt }) =>
        n === 1 ? postpone({ afterMs: hourMs }) : attempt === 1 ? later : undefined,
    })
    const workflow = defineWorkflow({
      contract: order,
      async handle(_, { step, sleep }) {
        await step('call', ({ attempt }) => (attempt === 1 ? later : undefined))
        await sleep('rest', hourMs)
      },
    })
    await using bus = await open({ handlers: [handler, workflow] })
    const receipts = [
      await bus.send(webhook, { n: 0 }, { afterMs: hourMs }),
      await bus.deliver(webhook, { n: 1 }),
      await bus.deliver(webhook, { n: 2 }),
    ]
    const parent = bus.jobOf(order, (await bus.deliver(order, 0)).id)
    const inBackoff = { state: 'waiting', nextAttemptAt: expect.any(Date) }
    expect((await bus.listJobs(webhook, { tenantId: '', limit: 1 })).items).toMatchObject([
      { ...inBackoff, failures: [{ code: 'HTTP_500' }] },
    ])
    expect((await bus.listJobs(order, { tenantId: '' })).items).toMatchObject([inBackoff])

    const jobs = [...receipts.map(({ id }) => bus.jobOf(webhook, id)), parent]
    expect(await Promise.all(jobs.map((job) => job.retry(ann)))).toEqual([
      'notFailed',
      'notFailed',
      'retried',
      'retried',
    ])
    await bus.runUntilIdle()
    expect(await jobs[2]?.status()).toMatchObject({ state: 'succeeded' })
    expect([await parent.retry(ann), await parent.status()]).toEqual(['notFailed', { state: 'waiting' }])
  })

  it('are not retried after an erasure, the cancellation of an operator, or a compensation', async () => {
    const { calls, handler } = endpoint(1, 2)
    const workflow = defineWorkflow({
      contract: order,
      async handle(_, { step, run }) {
        await run('deliver', webhook, { n: 2 }).catch(() => step('refund', () => 1))
      },
    })
    await using bus = await open({ handlers: [handler, workflow] })
    const { work } = bus.storage.operations
    await bus.deliver(webhook, { n: 1 }, { tenantId: 'gone' })
    await work.erase({ tenant: 'gone', cancelUnfinished: true }, note)
    const { id } = await bus.send(webhook, { n: 0 }, { tenantId, afterMs: hourMs })
    await work.changeMessages({ action: 'cancel', axis: 'inbox', filter: { ids: [id] } }, note, { limit: 1 })
    await bus.jobOf(order, (await bus.send(order, 0, { tenantId })).id).wait(patiently)

    const items = [
      ...(await bus.listJobs(webhook, { tenantId })).items,
      ...(await bus.listJobs(webhook, { tenantId: 'gone' })).items,
    ]
    expect(items.map(({ state, payload }) => [state, payload])).toEqual([
      ['failed', { n: 2 }],
      ['cancelled', { n: 0 }],
      ['cancelled', undefined],
    ])
    for (const item of items) expect(await bus.jobOf(webhook, item.id).retry(ann)).toBe('refused')
    await bus.runUntilIdle()
    expect(calls).toEqual([1, 2])
  })
})

describe('listJobs and retry', () => {
  it(`work with the rights of the application in ${databaseKind}, and list a payload that they cannot read`, async () => {
    await using database = await testDatabase(databaseKind)
    const { url: connection } = await database.createLogin('write')
    const { calls, handler } = endpoint(1)
    const start = async (options: object) => {
      const bus = createBus({
        storage: database.open({ connection }),
        migrate: false,
        logger: silentLogger,
        ...options,
      })
      await bus.start()
      return bus
    }
    await using worker = await start({ encryption, handlers: [handler] })
    await using keyless = await start({ sends: [webhook] })
    const { id } = await worker.send(webhook, { n: 1 }, { tenantId })
    await worker.jobOf(webhook, id).wait(patiently)
    const { items } = await keyless.listJobs(webhook, { tenantId })
    expect(items.map(({ state, payload }) => [state, payload])).toEqual([['failed', undefined]])
    expect(await keyless.jobOf(webhook, { id, tenantId }).retry(ann)).toBe('retried')
    await worker.jobOf(webhook, id).wait(patiently)
    expect(calls).toEqual([1, 1])
  })

  it('refuse a missing tenant, invalid options, and a stopped bus', async () => {
    const bus = await createTestBus({ handlers: [endpoint().handler] })
    const { id } = await bus.send(webhook, { n: 0 })
    for (const missing of [undefined, null, 1] as unknown as string[]) {
      await expect(bus.listJobs(webhook, { tenantId: missing })).rejects.toThrow('expected a tenantId')
      expect(() => bus.jobOf(webhook, { id, tenantId: missing })).toThrow('expected a tenantId')
    }
    for (const options of [{ limit: 101 }, { states: ['parked'] }, { after: 'x' }, { state: 'failed' }])
      await expect(bus.listJobs(webhook, { tenantId, ...(options as object) })).rejects.toThrow(
        Object.keys(options)[0],
      )
    await expect(bus.jobOf(webhook, id).retry(undefined as never)).rejects.toThrow('actor')
    await bus.stop()
    await expect(bus.listJobs(webhook, { tenantId })).rejects.toThrow('The bus has stopped')
    await expect(bus.jobOf(webhook, id).retry(ann)).rejects.toThrow('The bus has stopped')
  })
})
