/* How many attempts a message or step gets: during an outage, after one that never ends, and for final errors. */
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow } from '@litebus/bus'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  noTelemetry,
  silentLogger as logger,
  type AnyMessageHandler,
  type MessageHandler,
} from '@litebus/core'
import { memoryStorage } from '@litebus/storage-memory'
import { inMemory } from '../../../support/operations/in-memory.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const [minute, hour] = [60_000, 3_600_000]
const call = defineContract<string>({ name: 'call', version: 1 })
const failWith = (status: number): never => {
  throw Object.assign(new Error('failed'), { status })
}

type Work = (text: string) => void
type Own = Pick<MessageHandler<string>, 'maxAttempts' | 'backoff' | 'finalErrors'>
const ofHandler = (handle: Work, own?: Own) => defineHandler({ contract: call, ...own, handle })
const ofStep = (work: Work, own?: Own) =>
  defineWorkflow({
    contract: call,
    ...own,
    handle: (text, { step }) =>
      step('call', () => {
        work(text)
      }),
  })
const ofBatch = (work: Work, own?: Own) =>
  defineBatchHandler({
    contract: call,
    ...own,
    handle(items) {
      for (const { message } of items) work(message)
    },
  })
const kinds: [string, (work: Work, own?: Own) => AnyMessageHandler][] = [
  ['a handler', ofHandler],
  ['a step', ofStep],
]

describe.each(storageKinds)('in %s', (storageKind) => {
  const open = async (scope: AsyncDisposableStack, options: TestBusOptions<unknown>) =>
    scope.use(
      await createTestBus({ logger, ...options, ...scope.use(await testStorage(storageKind)).forTestBus() }),
    )

  describe.each(kinds)('%s', (_, handlerOf) => {
    it('waits out an outage of an hour, and counts that', async () => {
      await using scope = new AsyncDisposableStack()
      let [isDown, done, counted] = [true, 0, 0]
      const other = defineHandler({
        contract: defineContract({ name: 'other', version: 1 }),
        maxAttempts: 50,
        handle() {},
      })
      const bus = await open(scope, {
        handlers: [handlerOf(() => (isDown ? failWith(503) : void (done += 1))), other],
        telemetry: {
          ...noTelemetry,
          count({ name }) {
            counted += Number(name === 'litebus.outage.retries')
          },
        },
      })
      await bus.send(call, 'a')
      await bus.advance(hour)
      isDown = false
      await bus.advance(hour / 2)
      expect([done, await bus.deadLetters(), counted > 0]).toEqual([1, [], true])
    })

    it('gives up on an endpoint that is gone after 30 attempts in about a day', async () => {
      await using scope = new AsyncDisposableStack()
      let runs = 0
      const bus = await open(scope, { handlers: [handlerOf(() => (runs++, failWith(503)))] })
      await bus.send(call, 'a')
      await bus.advance(22 * hour)
      expect(await bus.deadLetters()).toEqual([])
      await bus.advance(8 * hour)
      expect([runs, await bus.deadLetters()]).toMatchObject([30, [{ code: 'HTTP_503' }]])
    })

    it.each([
      ['a unique job', {}, { uniqueKey: 'k' }, ['newer']],
      ['a key that skips dead letters', { onKeyDeadLetter: 'skip' }, { orderingKey: 'k' }, ['newer']],
      ['a key that they block', {}, { orderingKey: 'k' }, []],
    ] as const)(
      'makes way for newer work only if its dead letter would: %s',
      async (_, worker, options, handled) => {
        await using scope = new AsyncDisposableStack()
        const seen: string[] = []
        const handlers = [handlerOf((text) => (text === 'newer' ? void seen.push(text) : failWith(503)))]
        const bus = await open(scope, { handlers, worker })
        await bus.send(call, 'older', options)
        await bus.advance(15 * minute)
        expect(await bus.deadLetters()).toEqual([])
        await bus.send(call, 'newer', options)
        await bus.advance(15 * minute)
        expect([seen, (await bus.deadLetters()).length]).toEqual([handled, handled.length])
      },
    )
  })
})

describe.each([...kinds, ['a batch handler', ofBatch] as const])('%s', (_, handlerOf) => {
  class Declined extends Error {}
  const attemptsOf = async (fail: (run: number) => never, own?: Own, options?: TestBusOptions<unknown>) => {
    let runs = 0
    await using bus = await createTestBus({
      logger,
      ...options,
      handlers: [handlerOf(() => fail(++runs), own)],
    })
    await bus.send(call, 'a')
    await bus.advance(30 * hour)
    return [runs, ...(await bus.deadLetters()).map(({ code }) => code)]
  }

  it.each([
    [{ maxAttempts: 3 }, {}, 3],
    [{ maxAttempts: 10 }, {}, 10],
    [{}, { worker: { maxAttempts: 4 } }, 4],
    [{}, { groups: { default: { maxAttempts: 12 } } }, 12],
  ])('keeps to a written maxAttempts during an outage: %j, %j', async (own, options, runs) => {
    expect(await attemptsOf(() => failWith(504), own, options)).toEqual([runs, 'HTTP_504'])
  })

  it('gets ten attempts for any other error, and no further slow one after it', async () => {
    expect(await attemptsOf(() => failWith(500))).toEqual([10, 'ERROR'])
    expect(await attemptsOf((run) => failWith(run < 14 ? 503 : 500))).toEqual([14, 'ERROR'])
  })

  it('follows a written backoff during an outage', async () => {
    const backoff = { kind: 'fixed', initialDelayMs: 7 * hour } as const
    expect(await attemptsOf(() => failWith(503), { backoff })).toEqual([5])
  })

  it('is not retried for a final error of its own, of its group or of the worker', async () => {
    const decline = (): never => {
      throw new Declined()
    }
    function gone(error: unknown) {
      return (error as { response: { status: number } }).response.status === 503
    }
    const answer = (): never => {
      throw Object.assign(new Error('failed'), { response: { status: 503 } })
    }
    const inherited = {
      worker: { finalErrors: { Declined } },
      groups: { default: { finalErrors: { gone } } },
    }
    expect(await attemptsOf(decline, { finalErrors: { gone, Declined } })).toEqual([1, 'DECLINED'])
    expect(await attemptsOf(decline, { finalErrors: { gone } }, inherited)).toEqual([1, 'DECLINED'])
    expect(await attemptsOf(answer, {}, inherited)).toEqual([1, 'GONE'])
    expect(await attemptsOf(decline, { finalErrors: { gone } })).toEqual([10, 'DECLINED'])
  })
})

it.each(kinds)('an operator sees that %s is waiting out an outage, and until when', async (_, handlerOf) => {
  await using service = await inMemory({ handlers: [handlerOf(() => failWith(503))] })
  const { id } = await service.bus.send(call, 'a')
  await service.clock.advance(10 * minute)
  const { reason, message } = (await service.operations.message('inbox', id)) ?? {}
  const until = message?.step?.until ?? message?.dueAt
  expect(reason?.text).toMatch(`is waiting out an outage until ${String(until?.toISOString())}`)
})

it.each(['wait', 'skip'] as const)(
  'a tick with overlap: %s waits out an outage only until the next tick',
  async (overlap) => {
    const ticks = new Set<string | undefined>()
    await using bus = await createTestBus({
      logger,
      schedules: [{ contract: call, cron: '0 * * * *', missed: 'once', overlap, message: () => '' }],
      handlers: [
        defineHandler({
          contract: call,
          handle: (_, { headers }) => (ticks.add(headers['scheduled-at']), failWith(503)),
        }),
      ],
    })
    await bus.advance(5 * hour)
    expect(ticks.size).toBeGreaterThan(1)
  },
)

it.each<[string, (given: object) => unknown]>([
  ['a handler', (given) => ofHandler(() => undefined, given)],
  ['a batch handler', (given) => ofBatch(() => undefined, given)],
  ['a workflow', (given) => ofStep(() => undefined, given)],
  [
    'the worker',
    (worker) => createBus({ storage: memoryStorage(), handlers: [ofHandler(() => undefined)], worker }),
  ],
])('%s refuses timeoutBudget and invalid final errors, and says what to write', (_, define) => {
  expect(() => define({ timeoutBudget: false })).toThrow(/expected no \S*timeoutBudget.*write maxAttempts/u)
  expect(() => define({ finalErrors: [Error] })).toThrow('write it as { CardDeclined')
  expect(() => define({ finalErrors: { late: async () => Promise.resolve(true) } })).toThrow(
    'found an async function',
  )
})
