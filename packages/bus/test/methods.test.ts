import { describe, expect, it, jest } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  defineJob,
  defineTransactionalHandler,
  postpone,
  silentLogger,
  type JobContract,
  type MessageBusContext,
  type Returning,
} from '@litebus/core'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { createBus, jobOf, reportProgress, type BusOptions, type MessageBus } from '../src/index.ts'
import { createTestBus } from '../src/testing.ts'

const job = defineJob<number, number>({ name: 'job', version: 1 })
const note = defineContract<string>({ name: 'note', version: 1 })
const doubler = defineHandler({ contract: job, handle: (n) => n * 2 })

describe.each(['real', 'test'])('on a %s bus', (kind) => {
  async function open(handlers: Required<BusOptions<MemoryTransaction>>['handlers']) {
    const clock = manualClock()
    const notes: string[] = []
    const reader = defineHandler({
      contract: note,
      handle: (text, { tenantId = 'nobody' }) => void notes.push(`${text} for ${tenantId}`),
    })
    const options = { handlers: [...handlers, reader], logger: silentLogger }
    const testBus = kind === 'test' ? await createTestBus(options) : undefined
    const bus: MessageBus = testBus ?? createBus({ ...options, clock, storage: memoryStorage({ clock }) })
    await bus.start()
    return {
      bus,
      async notesAfter(ms: number) {
        await (testBus ?? clock).advance(ms)
        return notes.toSorted()
      },
      async [Symbol.asyncDispose]() {
        await Promise.all([bus.stop(), clock.advance(30_000)])
      },
    }
  }
  async function writeNotes({ sendBatch, publishBatch, scheduleRecurring }: MessageBus | MessageBusContext) {
    await sendBatch(note, [{ message: 'a' }, { message: 'b' }])
    await publishBatch(note, [{ message: 'c' }])
    expect(await scheduleRecurring(note, 'tick', { key: 'k', missed: 'once', everyMs: 60_000 })).toEqual({
      outcome: 'scheduled',
    })
  }
  const notesFor = (tenant: string) => ['a', 'b', 'c', 'tick', 'tick'].map((text) => `${text} for ${tenant}`)

  it('batches and recurring timers join the surrounding transaction', async () => {
    await using service = await open([])
    const { bus } = service
    const failing = bus.transaction(() => writeNotes(bus).then(() => Promise.reject(new Error('undo'))))
    await expect(failing).rejects.toThrow('undo')
    await bus.transaction(() => writeNotes(bus))
    expect(await service.notesAfter(150_000)).toEqual(notesFor('nobody'))
  })

  const contract = defineContract<null>({ name: 'begin', version: 1 })
  it.each([
    ['plain', defineHandler({ contract, handle: (_, context) => writeNotes(context) })],
    ['transactional', defineTransactionalHandler({ contract, handle: (_, context) => writeNotes(context) })],
    ['batch', defineBatchHandler({ contract, handle: ([item]) => item && writeNotes(item.context) })],
  ])('those of a %s handler inherit its tenant', async (_, handler) => {
    await using service = await open([handler])
    await service.bus.send(contract, null, { tenantId: 'acme' })
    expect(await service.notesAfter(150_000)).toEqual(notesFor('acme'))
  })

  it('a job is read through the method, and through the function on a decorator', async () => {
    await using service = await open([doubler])
    const { bus } = service
    const { id } = await bus.send(job, 21)
    await service.notesAfter(5000)
    const decorated = Object.fromEntries(Object.entries(bus)) as unknown as MessageBus
    for (const found of [bus.jobOf(job, id), jobOf(decorated, job, id)])
      expect(await found.status()).toEqual({ state: 'succeeded', result: 42 })
  })

  it.each([
    [{ delayMs: 1 }, /delayMs, there are: transaction, afterMs, at, (?!.*body)/u],
    [{ afterMS: 1 }, /did you mean afterMs/u],
  ])('the error for %j names the documented options', async (options: object, text) => {
    await using service = await open([])
    await expect(service.bus.send(note, '', options)).rejects.toThrow(text)
    await expect(service.bus.publishBatch(note, [{ message: '', options }])).rejects.toThrow(text)
    await service.bus.send(note, '', { body: Buffer.from('"raw"') })
    expect(await service.notesAfter(5000)).toEqual(['raw for nobody'])
  })
})

it('progress is refused outside a job', async () => {
  const handler = defineHandler({
    contract: note,
    handle(_, context) {
      context.reportProgress(1)
    },
  })
  await using bus = await createTestBus({ handlers: [handler], logger: silentLogger })
  await bus.deliver(note, '')
  expect(String(bus.handlerErrors()[0]?.error)).toContain('declare the contract with defineJob')
})

it('the function reportProgress calls the method of a fake context', () => {
  const context: Partial<MessageBusContext> = { reportProgress: jest.fn() }
  reportProgress(context as MessageBusContext, { page: 1 })
  expect(context.reportProgress).toHaveBeenCalledWith({ page: 1 })
})

it('a generic function can declare the handler of a job', async () => {
  const task = <T, R>(contract: JobContract<T, R>, run: (input: T) => Promise<R>) =>
    defineHandler({ contract, handle: (input) => run(input) })
  const forward = <T, R>(contract: JobContract<T, R>, handle: (input: T) => Returning<NoInfer<R>>) =>
    defineHandler({ contract, handle })
  // @ts-expect-error -- the result is a number
  forward(job, () => undefined)
  await using bus = await createTestBus({ handlers: [task(job, (n) => Promise.resolve(n + 1))] })
  const { id } = await bus.deliver(job, 1)
  expect(await bus.jobOf(job, id).status()).toEqual({ state: 'succeeded', result: 2 })
})

it('a job needs no payload, but another message does', async () => {
  const sweep = defineJob<void, string>({ name: 'sweep', version: 1 })
  const handlers = [defineHandler({ contract: sweep, handle: () => 'swept' })]
  await using bus = await createTestBus({ handlers, sends: [note] })
  const receipts = [
    await bus.send(sweep, undefined),
    await bus.schedule(sweep, undefined, { key: 'k', afterMs: 1 }),
  ]
  await bus.advance(1000)
  for (const { id } of receipts)
    expect(await bus.jobOf(sweep, id).status()).toEqual({ state: 'succeeded', result: 'swept' })
  await expect(bus.send<unknown>(note, undefined)).rejects.toMatchObject({ code: 'PAYLOAD_INVALID' })
})

it('refuses a misspelt option of readSaga', async () => {
  await using bus = await createTestBus({ handlers: [doubler] })
  await expect(bus.readSaga({ state: note }, '7', { tenant: 'a' } as object)).rejects.toThrow('tenantId')
})

it('postpones a handler that has used no timer without a call for timers', async () => {
  const storage = memoryStorage()
  const forget = jest.spyOn(storage.inbox, 'forgetTimerCalls')
  const handle = jest.fn(() => postpone({ afterMs: 60_000 }))
  await using bus = createBus({ storage, handlers: [defineTransactionalHandler({ contract: note, handle })] })
  await bus.send(note, 'later')
  await bus.drain()
  expect([handle.mock.calls.length, forget.mock.calls.length]).toEqual([1, 0])
})
