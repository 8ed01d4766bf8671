import { describe, expect, it, jest } from '@jest/globals'
import { createBus, defineWorkflow, partitionedStorage } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, silentLogger, type MessageBusContext } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { until } from '../../../support/services/index.ts'
import { follow, statesOf, valuesOf } from '../../../support/workflows/watching.ts'

const write = defineJob<number, string>({ name: 'write', version: 1 })
const part = defineJob<number, string>({ name: 'part', version: 1 })
const succeeded = { type: 'status', status: { state: 'succeeded', result: 'done' } }
const writing = (handle: (context: MessageBusContext, n: number) => unknown, more = {}) =>
  defineHandler({
    ...more,
    contract: write,
    handle: async (n, context) => ((await handle(context, n)) ?? 'done') as string,
  })

describe('watch and reportOutput', () => {
  /** The output events of a job and of a step that do the same work. */
  async function outputsOf(work: (context: Pick<MessageBusContext, 'reportOutput'>) => void) {
    const workflow = defineWorkflow({
      contract: part,
      handle: (_n, { step }) => step('work', work).then(() => 'done'),
    })
    const warn = jest.fn()
    const logger = { ...silentLogger, warn }
    await using bus = await createTestBus({ handlers: [writing(work), workflow], logger })
    const outputs = []
    for (const job of [write, part]) {
      const { id } = await bus.send(job, 0)
      await bus.runUntilIdle()
      const events = []
      for await (const event of bus.jobOf(job, id).watch()) events.push(event)
      expect(events.at(-1)).toMatchObject(succeeded)
      outputs.push(events.flatMap((one) => (one.type !== 'output' ? [] : one.hasGap ? 'gap' : one.values)))
    }
    expect(outputs[0]).toEqual(outputs[1])
    return { values: outputs[0] ?? [], warnings: JSON.stringify(warn.mock.calls) }
  }
  const circular = { self: {} }
  circular.self = circular

  it.each([
    ['contains itself', circular, 'no form in JSON'],
    ['is a function', () => undefined, 'no form in JSON'],
    ['is a Map', new Map([['ok', 3]]), 'no form in JSON'],
    ['has a Set', [new Set(['a'])], 'no form in JSON'],
    ['has an error', { error: new Error('bad') }, 'no form in JSON'],
    ['is a Float32Array', Float32Array.of(0.25), 'no form in JSON'],
    ['is an Int32Array', Int32Array.of(65), 'no form in JSON'],
    ['is an image', Buffer.from('89504e470d0a1a0aff', 'hex'), 'not UTF-8'],
    ['is too large', 'x'.repeat(4 * 2 ** 20), 'more than 4194304 bytes'],
  ])('skip a value that %s, and tell the reader of the gap', async (_, value, reason) => {
    const { values, warnings } = await outputsOf(({ reportOutput }) => {
      for (const one of ['before', value, value, 'after']) reportOutput(one)
    })
    expect(values).toEqual(['before', 'gap', 'after'])
    expect(warnings).toContain(reason)
  })

  it('skip what exceeds the limit of the whole job', async () => {
    const { values } = await outputsOf(({ reportOutput }) => {
      for (let count = 0; count < 7; count++) reportOutput('x'.repeat(3 * 2 ** 20))
    })
    expect(values.map((one) => String(one).length)).toEqual([
      ...Array.from({ length: 5 }, () => 3 * 2 ** 20),
      3,
    ])
  })

  it('decode bytes, also a character that is split between chunks, and convert other values to JSON', async () => {
    const bytes = Buffer.from('19 €')
    const { values } = await outputsOf(({ reportOutput }) => {
      reportOutput(bytes.subarray(0, 4))
      reportOutput(Uint8Array.from(bytes.subarray(4)).buffer)
      reportOutput({ id: 2n ** 63n, at: new Date(0), ratio: NaN })
      reportOutput(bytes.subarray(3, 4))
      reportOutput(Buffer.from('next'))
      reportOutput(bytes.subarray(3, 4))
    })
    const row = { id: '9223372036854775808', at: '1970-01-01T00:00:00.000Z', ratio: null }
    expect(values).toEqual(['19 ', '€', row, 'gap', 'next', 'gap'])
  })

  it('refuse a message that is no job, a malformed position and a transaction', async () => {
    const plain = defineContract<number>({ name: 'plain', version: 1 })
    const handler = defineHandler({
      contract: plain,
      handle: (n, { reportOutput }) => {
        reportOutput(n)
      },
    })
    await using bus = await createTestBus({
      handlers: [handler, writing(() => undefined)],
      logger: silentLogger,
    })
    await bus.deliver(plain, 1)
    expect(String(bus.handlerErrors()[0]?.error)).toContain('declare the contract with defineJob')
    const job = bus.jobOf(write, uuidV7())
    for (const after of ['x', '-1', '1e3', 1])
      expect(() => job.watch({ after: after as string })).toThrow('the id of an event')
    expect(await follow(job.watch({ after: null })).ended).toEqual([
      { id: '0', type: 'status', status: { state: 'unknown' } },
    ])
    await expect(bus.transaction(() => follow(job.watch()).ended)).rejects.toThrow('after the commit')
  })

  it('run the handlers of a test bus, and ignore a report after the attempt', async () => {
    let late: MessageBusContext['reportOutput'] | undefined
    const handler = writing(({ reportOutput }) => {
      ;(late = reportOutput)('in time')
    })
    await using bus = await createTestBus({ handlers: [handler] })
    const job = bus.jobOf(write, (await bus.send(write, 0)).id)
    await follow(job.watch()).ended
    late?.('late')
    expect(await follow(job.watch()).ended).toMatchObject([{ values: ['in time'] }, succeeded])
  })

  it.each(['stop', 'stopHandlers'] as const)(
    'end at a signal, a return, and the start of %s',
    async (method) => {
      const released = Promise.withResolvers<undefined>()
      await using bus = createBus({
        storage: memoryStorage(),
        logger: silentLogger,
        handlers: [writing(() => released.promise)],
      })
      await bus.start()
      const job = bus.jobOf(write, (await bus.send(write, 0)).id)
      await until(async () => (await job.status()).state === 'running')
      const controller = new AbortController()
      const [aborted, stopped] = [follow(job.watch({ signal: controller.signal })), follow(job.watch())]
      const left = job.watch()[Symbol.asyncIterator]()
      await left.next()
      const pending = left.next()
      await left.return?.()
      expect(await pending).toEqual({ done: true, value: undefined })
      controller.abort(new Error('closed'))
      await expect(aborted.ended).rejects.toThrow('closed')

      await until(() => stopped.events.length > 0)
      const stopping = bus[method]()
      expect(statesOf(await stopped.ended)).toEqual(['running', 'stopped'])
      expect(statesOf(await follow(job.watch()).ended)).toEqual(['stopped'])
      released.resolve(undefined)
      await stopping
    },
  )

  it('find the partition of a job, and ask only that of a given tenant', async () => {
    const [a, b] = [memoryStorage(), memoryStorage()]
    const storage = partitionedStorage({
      partitions: { a, b },
      home: 'a',
      partitionOf: (tenant) => (tenant === 'acme' ? 'b' : 'a'),
    })
    const handler = writing(({ reportOutput }) => {
      reportOutput('text')
    })
    await using bus = createBus({ storage, logger: silentLogger, handlers: [handler] })
    await bus.start()
    const { id } = await bus.send(write, 0, { tenantId: 'acme' })
    for (const name of [id, { id, tenantId: 'acme' }])
      expect(valuesOf(await follow(bus.jobOf(write, name).watch()).ended)).toEqual(['text'])
    expect(await bus.jobOf(write, id).retry({ actor: 'ann' })).toBe('notFailed')
    expect(await bus.jobOf(write, { id, tenantId: '' }).status()).toEqual({ state: 'unknown' })
    expect((await bus.listJobs(write, { tenantId: 'acme' })).items).toMatchObject([{ id }])
    expect(() => bus.jobOf(write, id).watch({ after: 'x' })).toThrow('the id of an event')
  })
})
