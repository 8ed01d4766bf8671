import { describe, expect, test } from '@jest/globals'
import { defineWorkflow, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, type MessageBusContext } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const remind = defineContract<string>({ name: 'remind', version: 1 })
const other = defineContract<string>({ name: 'other', version: 1 })
const approved = defineContract<string>({ name: 'approved', version: 1 })
const review = defineJob<string, string>({ name: 'review', version: 1 })
const audit = defineJob<string, string>({ name: 'audit', version: 1 })
const paid = defineContract<null>({ name: 'paid', version: 1 })
const refusal = /only a tenant has this key; pass its tenantId/u
const hourMs = 3_600_000

describe.each(storageKinds)('in %s', (kind) => {
  async function arrange() {
    const scope = new AsyncDisposableStack()
    const data = scope.use(await testStorage(kind))
    const ran: string[] = []
    let inHandler: (context: MessageBusContext<unknown>) => Promise<unknown>
    let answer: unknown
    const handlers = [
      defineHandler({
        contract: paid,
        transactional: true,
        async handle(_, context) {
          answer = await inHandler(context).catch(String)
        },
      }),
      ...[remind, other].map((contract) =>
        defineHandler({ contract, handle: (text) => void ran.push(text) }),
      ),
      ...[review, audit].map((contract) =>
        defineWorkflow({
          contract,
          async handle(_, { receive }) {
            const answer = await receive('approval', approved, { timeoutMs: hourMs })
            return answer.state === 'received' ? answer.payload : 'late'
          },
        }),
      ),
    ]
    const bus = scope.use(await createTestBus({ ...data.forTestBus(), handlers }))
    /** Makes a call in the handler of a tenant's message, and returns its answer or error. */
    const asTenant = async (call: typeof inHandler) => {
      inHandler = call
      await bus.send(paid, null, { tenantId: 'acme' })
      await bus.runUntilIdle()
      return answer
    }
    return Object.assign(scope, { bus, ran, asTenant })
  }

  test.each(['timer', 'debounced timer', 'unique send'])(
    'a cancel without a tenant is refused while only a tenant has that %s',
    async (what) => {
      await using service = await arrange()
      const { bus } = service
      const [key, common] = ['k', { tenantId: 'acme', afterMs: hourMs }]
      if (what === 'unique send') await bus.send(remind, 'due', { uniqueKey: key, ...common })
      else
        await bus.schedule(remind, 'due', { key, ...common, ...(what !== 'timer' && { maxWaitMs: hourMs }) })

      await expect(bus.cancel(remind, { key })).rejects.toThrow(refusal)
      await expect(bus.transaction(() => bus.cancel(remind, { key }))).rejects.toThrow(refusal)
      expect(await bus.cancel(remind, { key, tenantId: '' })).toBe('notFound')
      expect(await bus.cancel(remind, { key, tenantId: 'globex' })).toBe('notFound')
      expect(await bus.cancel(remind, { key: 'another' })).toBe('notFound')
      expect(await bus.cancel(other, { key })).toBe('notFound')
      await bus.schedule(remind, 'own', { key, afterMs: hourMs })
      expect(await bus.cancel(remind, { key })).toBe('cancelled')
      expect(await bus.cancel(remind, { key, tenantId: 'acme' })).toBe('cancelled')
      expect(await bus.cancel(remind, { key })).toBe('notFound')
      await bus.advance(2 * hourMs)
      expect(service.ran).toEqual([])
    },
  )

  test.each(['timer', 'debounced timer', 'unique send'])(
    "a cancel with a handler's tenant is refused while only a %s without a tenant has the key",
    async (what) => {
      await using service = await arrange()
      const { bus, asTenant } = service
      const [key, afterMs] = ['k', hourMs]
      if (what === 'unique send') await bus.send(remind, 'due', { uniqueKey: key, afterMs })
      else await bus.schedule(remind, 'due', { key, afterMs, ...(what !== 'timer' && { maxWaitMs: hourMs }) })

      expect(await asTenant(({ cancel }) => cancel(remind, { key }))).toContain("pass tenantId: ''")
      expect(await asTenant(({ cancel }) => cancel(remind, { key, tenantId: 'acme' }))).toBe('notFound')
      expect(await asTenant(({ cancel }) => cancel(other, { key }))).toBe('notFound')
      expect(await asTenant(({ cancel }) => cancel(remind, { key, tenantId: '' }))).toBe('cancelled')
      await bus.schedule(remind, 'of another', { key, afterMs, tenantId: 'globex' })
      expect(await asTenant(({ cancel }) => cancel(remind, { key }))).toBe('notFound')
      await bus.advance(2 * hourMs)
      expect(service.ran).toEqual(['of another'])
    },
  )

  test("a signal with a handler's tenant is refused if only a job without a tenant has the key", async () => {
    await using service = await arrange()
    const { bus, asTenant } = service
    await bus.send(review, '', { idempotency: { key: 'k' } })
    await bus.send(review, '', { idempotency: { key: 'of globex' }, tenantId: 'globex' })
    const signal = (more = {}) =>
      asTenant((context) =>
        sendSignal(context, approved, 'yes', { job: review, idempotencyKey: 'k', ...more }),
      )

    expect(await signal()).toContain("pass tenantId: ''")
    for (const more of [{ tenantId: 'acme' }, { job: audit }, { idempotencyKey: 'of globex' }])
      expect(await signal(more)).toBe('notFound')
    expect(await signal({ tenantId: '' })).toBe('sent')
  })

  test('a cancel is refused for a timer of a tenant that has fired, until its handler starts', async () => {
    await using service = await arrange()
    const { bus } = service
    await bus.schedule(remind, 'due', { key: 'k', tenantId: 'acme', afterMs: 0 })
    expect(await bus.storage.timers.fire((message) => [message], { isCancellable: true })).toBe(1)
    await expect(bus.cancel(remind, { key: 'k' })).rejects.toThrow(refusal)
    expect(await bus.cancel(other, { key: 'k' })).toBe('notFound')
    await bus.drain()
    expect(service.ran).toEqual(['due'])
    expect(await bus.cancel(remind, { key: 'k' })).toBe('notFound')
  })

  test('a signal and a job handle without a tenant are refused if only a tenant has the key', async () => {
    await using service = await arrange()
    const { bus } = service
    for (const tenantId of ['a', 'b', 'c'])
      await bus.send(review, '', { tenantId, idempotency: { key: `of ${tenantId}` } })
    await bus.drain()
    const key = { idempotencyKey: 'of c' }
    const signal = (more = {}) => sendSignal(bus, approved, 'yes', { job: review, ...key, ...more })

    await expect(signal()).rejects.toThrow(refusal)
    await expect(bus.transaction(() => signal())).rejects.toThrow(refusal)
    const job = bus.jobOf(review, key)
    await expect(job.status()).rejects.toThrow(refusal)
    await expect(job.cancel()).rejects.toThrow(refusal)
    await expect(job.wait({ timeoutMs: 1000 })).rejects.toThrow(refusal)
    for (const more of [{ tenantId: '' }, { tenantId: 'a' }, { idempotencyKey: 'of nobody' }]) {
      expect(await signal(more)).toBe('notFound')
      expect(await bus.jobOf(review, { ...key, ...more }).status()).toEqual({ state: 'unknown' })
    }
    expect(await signal({ job: audit })).toBe('notFound')
    expect(await signal({ tenantId: 'c' })).toBe('sent')

    await bus.send(review, '', { idempotency: { key: 'of c' } })
    expect(await signal({ tenantId: '' })).toBe('sent')
    await bus.drain()
    expect(await job.status()).toMatchObject({ state: 'succeeded', result: 'yes' })
  })
})
