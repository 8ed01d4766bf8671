import { describe, expect, it } from '@jest/globals'
import { createTestBus, type TestBusOptions } from '@litebus/bus/testing'
import { defineContract, defineHandler, postpone, silentLogger, type MessageHandler } from '@litebus/core'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const hour = 3_600_000
const job = defineContract<string>({ name: 'job', version: 1 })
const doubling = { initialDelayMs: hour, jitter: 'none' } as const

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
      logger: silentLogger,
    })
    for (const text of ['first', 'second']) await bus.deliver(job, text, { orderingKey: text })
    await bus.advance(24 * hour)
    return { hours }
  }

  it('an hourly backoff retries hourly, whatever the limit of the worker', async () => {
    const { hours } = await runDay(
      { maxAttempts: 4, backoff: { kind: 'fixed', initialDelayMs: hour } },
      { worker: { backoff: { maxDelayMs: 1000 } } },
    )
    expect(hours).toEqual([0, 1, 2, 3])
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
