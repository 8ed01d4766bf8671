import { describe, expect, it } from '@jest/globals'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import { defineContract, defineHandler, postpone, silentLogger, type MessageHandler } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const job = defineContract<string>({ name: 'job', version: 1 })
const doubling = { initialDelayMs: hour, jitter: 'none' } as const
/** The first dead letter uses up this budget. */
const worker = { timeoutBudget: { max: 1, refillMs: 100 * hour } }

function timeOut(): never {
  throw new DOMException('no answer', 'TimeoutError')
}

describe.each(storageKinds)('in %s', (kind) => {
  /** Delivers two messages, and returns the hours at which the second has run within a day. */
  async function runDay(
    { handle = timeOut, ...own }: Partial<MessageHandler<string>>,
    options: TestBusOptions<unknown> = {},
  ) {
    const hours: number[] = []
    const warnings: string[] = []
    const startedAt = Date.now()
    const handler = defineHandler({
      ...own,
      contract: job,
      handle(text, context) {
        if (text === 'second') hours.push(Math.round((context.now().getTime() - startedAt) / hour))
        return handle(text, context)
      },
    })
    await using data = await testStorage(kind)
    await using bus = await createTestBus({
      ...data.forTestBus(),
      ...options,
      handlers: [handler],
      logger: { ...silentLogger, warn: (text) => void warnings.push(text) },
    })
    for (const text of ['first', 'second']) await bus.deliver(job, text, { orderingKey: text })
    await bus.advance(24 * hour)
    const hints = warnings.filter((text) => text.includes('set timeoutBudget: false on the handler')).length
    return { hours, hints, deadLetters: (await bus.deadLetters()).length }
  }

  it('an hourly backoff retries hourly, whatever the limit of the worker', async () => {
    const { hours } = await runDay(
      { maxAttempts: 4, backoff: { kind: 'fixed', initialDelayMs: hour } },
      { worker: { backoff: { maxDelayMs: 1000 } } },
    )
    expect(hours).toEqual([0, 1, 2, 3])
  })

  it('runs beyond maxAttempts back off, and the handler is told how to turn them off', async () => {
    expect(await runDay({ maxAttempts: 2, backoff: doubling }, { worker })).toEqual({
      hours: [0, 1, 3, 7, 15],
      hints: 1,
      deadLetters: 1,
    })
  })

  it('a handler with timeoutBudget: false has no extra runs', async () => {
    expect(await runDay({ timeoutBudget: false }, { worker: { ...worker, maxAttempts: 2 } })).toEqual({
      hours: [0, 0],
      hints: 0,
      deadLetters: 2,
    })
  })

  it('a message that is postponed without a valid delay backs off', async () => {
    const { hours } = await runDay({ backoff: doubling, handle: () => postpone({ afterMs: Number.NaN }) })
    expect(hours).toEqual([0, 1, 3, 7, 15])
  })

  it('an undefined option of a group does not hide that of the worker', async () => {
    const groups = { default: { maxAttempts: undefined as never } }
    expect((await runDay({}, { worker: { maxAttempts: 1 }, groups })).hours).toEqual([0])
  })

  it('the instances count refunded runs together, by kind and under a valid lease, until a requeue', async () => {
    await using data = await testStorage(kind)
    await using scope = new AsyncDisposableStack()
    const open = () => scope.adopt(data.open(), async (storage) => storage[Symbol.asyncDispose]?.()).inbox
    const [first, second] = [open(), open()]
    const id = crypto.randomUUID()
    await first.append([{ id, contractName: 'job', contractVersion: 1, body: Buffer.from('1') }])
    const lease = async (store: typeof first) => {
      const { envelopes } = await store.lease({ owner: 'a', limit: 1, leaseMs: hour, maxAttempts: 1 })
      return envelopes.map((envelope) => envelope.lease)
    }
    const stale = await lease(first)
    expect(await first.countRefundedRuns(stale, 'extra')).toEqual([1])
    await first.release(stale)
    const leases = await lease(second)
    expect(await first.countRefundedRuns(stale, 'extra')).toEqual([0])
    expect(await second.countRefundedRuns(leases, 'extra')).toEqual([2])
    expect(await second.countRefundedRuns(leases, 'aborted')).toEqual([1])
    await second.settle(
      leases.map((held) => ({ kind: 'deadLettered', lease: held, category: 'TIMEOUT', code: 'X' })),
    )
    await second.requeue({ ids: [id] })
    expect(await second.countRefundedRuns(await lease(second), 'extra')).toEqual([1])
  })
})

it.each([true, { max: 5 }])('a handler with timeoutBudget %j is refused', (timeoutBudget) => {
  expect(() =>
    defineHandler({ contract: job, timeoutBudget: timeoutBudget as never, handle: timeOut }),
  ).toThrow('expected handler.timeoutBudget to be false or omitted')
})
