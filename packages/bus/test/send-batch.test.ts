import { AsyncLocalStorage } from 'node:async_hooks'
import { expect, it, jest } from '@jest/globals'
import { defineHandler, noTelemetry, retry, silentLogger, type SendReceipt } from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { createBus, publishBatch, sendBatch, type SendMiddleware } from '../src/index.ts'
import { createTestBus } from '../src/testing.ts'
import { contractNamed, fixture } from './fixture.ts'

const job = contractNamed('job')
const audit = contractNamed('audit')
const entriesOf = (...numbers: number[]) => numbers.map((n) => ({ message: { n } }))
const numberOf = (message: unknown) => (message as { n: number }).n
const turn = () => new Promise(setImmediate)

async function open(...sendMiddleware: SendMiddleware[]) {
  const handled: number[] = []
  const handlers = [defineHandler({ contract: job, handle: ({ n }) => void handled.push(n) })]
  const bus = await createTestBus({ handlers, publishes: [audit], sendMiddleware })
  return Object.assign(bus, { handled: () => bus.runUntilIdle().then(() => handled) })
}

it('keeps the order of the list when middleware delays one message and drops another', async () => {
  await using bus = await open(async ({ message }, next) => {
    if (numberOf(message) < 3) await turn()
    return numberOf(message) === 2 ? { id: 'dropped', outcome: 'sent' } : next()
  })
  const receipts = await sendBatch(bus, job, entriesOf(1, 2, 3), { orderingKey: 'k' })
  expect(await bus.handled()).toEqual([1, 3])
  const [first, last] = await bus.sent(job)
  expect(receipts.map(({ id }) => id)).toEqual([first?.id, 'dropped', last?.id])
})

it('merges the options of batch, entry and middleware', async () => {
  await using bus = await open((_, next) => next({ headers: { c: '3' } }))
  const own = { message: { n: 1 }, options: { tenantId: 'own', headers: { b: '2' } } }
  await publishBatch(bus, audit, [own, ...entriesOf(2)], { tenantId: 'all', headers: { a: '1' } })
  expect((await bus.sent(audit)).map(({ tenantId, headers }) => [tenantId, headers])).toEqual([
    ['own', { a: '1', b: '2', c: '3' }],
    ['all', { a: '1', c: '3' }],
  ])
})

it('keeps an option of the batch that an entry leaves undefined', async () => {
  await using bus = await open()
  await sendBatch(bus, job, [{ message: { n: 1 }, options: { tenantId: undefined as never } }], {
    tenantId: 'all',
  })
  expect(await bus.sent(job)).toMatchObject([{ tenantId: 'all' }])
})

it.each<[string, unknown, object?]>([
  ['the schema of contract job', [...entriesOf(1), { message: {} }]],
  ['forbidden', entriesOf(1, 13, 2)],
  ['one transaction', [...entriesOf(1), { message: { n: 2 }, options: { transaction: {} } }]],
  ['at index 1', [...entriesOf(1), { n: 2 }]],
  ['at index 0', [{ message: { n: 1 }, orderingKey: 'k' }]],
  ['a list', new Set()],
  ['at most 10000', Array.from({ length: 10_001 })],
  ['idempotency in the options of each entry', entriesOf(1, 2), { idempotency: { key: 'k' } }],
  ['transaction to have a value', entriesOf(1, 2), { transaction: undefined }],
])('writes nothing of a batch that fails with "%s"', async (...[text, entries, options]) => {
  await using bus = await open(({ message }, next) =>
    numberOf(message) === 13 ? turn().then(() => Promise.reject(new Error('forbidden'))) : next(),
  )
  await expect(sendBatch(bus, job, entries as [], options)).rejects.toThrow(text)
  expect([await bus.handled(), await bus.sent(job)]).toEqual([[], []])
})

it('writes the whole batch again for middleware that retries', async () => {
  await using bus = await open((_, next) => next().catch(() => next()))
  const append = jest.spyOn(bus.storage.inbox, 'append').mockRejectedValueOnce(new Error('down'))
  await sendBatch(bus, job, entriesOf(1, 2, 3))
  expect(append.mock.calls.map(([rows]) => rows.length)).toEqual([3, 3])
})

it('fails instead of hanging behind middleware that passes one message at a time', async () => {
  await using world = fixture()
  let last = Promise.resolve<SendReceipt>({ id: '', outcome: 'sent' })
  const serial: SendMiddleware = (_, next) => (last = last.then(() => next()))
  const bus = await world.start(['job'], { sendMiddleware: [serial] })
  const answer = sendBatch(bus, job, entriesOf(1, 2)).catch(String)
  await world.clock.advance(40_000)
  expect(await answer).toContain('found 1 held')
  expect(world.handled).toEqual([])
})

it('stores each message with the trace that its middleware has started', async () => {
  const trace = new AsyncLocalStorage<{ traceparent: string }>()
  await using bus = await createTestBus({
    sends: [job],
    telemetry: { ...noTelemetry, currentTrace: () => trace.getStore() },
    sendMiddleware: [({ message }, next) => trace.run({ traceparent: String(numberOf(message)) }, next)],
  })
  await sendBatch(bus, job, entriesOf(1, 2))
  expect((await bus.sent(job)).map((one) => one.trace?.traceparent)).toEqual(['1', '2'])
})

it('gives follow-ups the ids of single sends', async () => {
  const receipts: SendReceipt[] = []
  const warn = jest.fn()
  const handler = defineHandler({
    contract: job,
    async handle(_, context) {
      if (context.attempt === 1) await context.send(audit, { n: 1 })
      else receipts.push(...(await sendBatch(context, audit, entriesOf(1, 1, 2))))
      return context.attempt === 1 ? retry({ code: 'AGAIN', afterMs: 0 }) : undefined
    },
  })
  await using bus = await createTestBus({
    handlers: [handler],
    sends: [audit],
    logger: { ...silentLogger, warn },
  })
  await bus.deliver(job, { n: 0 }, { tenantId: 'acme' })
  await bus.advance(1000)
  expect(receipts.map(({ outcome }) => outcome)).toEqual(['alreadySent', 'sent', 'sent'])
  expect(await bus.sent(audit)).toMatchObject(receipts.map(({ id }) => ({ id, tenantId: 'acme' })))
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('sendKey'), expect.anything())
})

it('calls a fake once per entry', async () => {
  const send = jest.fn(() => Promise.resolve<SendReceipt>({ id: 'fake', outcome: 'sent' }))
  expect(await sendBatch({ send }, job, [])).toEqual([])
  // @ts-expect-error the payload of another contract
  await sendBatch({ send }, job, [{ message: { n: 1 } }, { message: { n: 'two' } }])
  expect(send).toHaveBeenCalledTimes(2)
})

it.each<[string, object[], object?]>([
  ['no options', [{}, {}]],
  [
    'options of the batch',
    [{}, {}],
    { tenantId: 'all', orderingKey: 'k', priority: 'low', afterMs: 0, headers: { a: '1' } },
  ],
  [
    'options of the first entry alone',
    [{ options: { tenantId: 'own', orderingKey: 'k', headers: { b: '2' } } }, {}],
  ],
  [
    'both',
    [{ options: { tenantId: 'own', headers: { b: '2' } } }, {}, { options: { tenantId: undefined } }],
    { tenantId: 'all', headers: { a: '1' } },
  ],
  [
    'a repeated key',
    [
      { options: { idempotency: { key: 'k', mode: 'keepFirst' } } },
      {},
      { options: { idempotency: { key: 'k', mode: 'keepFirst' } } },
    ],
  ],
  ['an invalid option in a later entry', [{}, { options: { priority: 'highest' } }]],
  ['an undefined option in a later entry', [{}, { options: { orderingKey: undefined } }]],
  ['an undefined transaction', [{}, {}], { transaction: undefined }],
])(
  'stores or refuses a batch with %s as it would if each entry had to pass middleware',
  async (_, entries, common = {}) => {
    const outcomeWith = async (sendMiddleware: SendMiddleware[]) => {
      await using bus = createBus({
        storage: memoryStorage(),
        sends: [job],
        sendMiddleware,
        logger: silentLogger,
      })
      const all = entries.map((entry, n) => ({ message: { n }, ...entry }))
      const answer = await bus.sendBatch(job, all, common).then(
        (receipts) => receipts.map(({ outcome }) => outcome),
        (error: unknown) => (error as { code: string }).code,
      )
      const { records } = await bus.storage.inbox.query({})
      return [answer, records.map(({ message }) => ({ ...message, id: 0, createdAt: 0 }))]
    }
    expect(await outcomeWith([])).toEqual(await outcomeWith([(_outgoing, next) => next()]))
  },
)
