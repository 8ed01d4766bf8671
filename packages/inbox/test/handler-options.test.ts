import { once } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { defineContract, defineHandler, postpone, retry, silentLogger } from '@litebus/core'
import { bench, orderPlaced } from './arrange.ts'

const other = defineContract({ name: 'other', version: 1 })
const fail = () => retry({ code: 'LATER' })
const quiet = { logger: silentLogger }

describe('the options of a handler', () => {
  it.each([2, 5])(
    'give it %i attempts and its own backoff, and leave other handlers alone',
    async (maxAttempts) => {
      const { clock, processor, rows, store } = bench()
      await store({ id: '1' })
      await store({}, { contractName: 'other' })
      await using worker = processor(
        [
          defineHandler({
            contract: orderPlaced,
            maxAttempts,
            backoff: { initialDelayMs: 50 },
            handle: fail,
          }),
          defineHandler({ contract: other, handle: fail }),
        ],
        { ...quiet, maxAttempts: 3 },
      )
      await worker.processPending()
      expect((await rows()).map(({ dueAt }) => Number(dueAt) - clock.now())).toEqual([50, 1000])
      worker.start()
      await clock.advance(20_000)
      expect(await rows()).toMatchObject([
        { state: 'parked', attempts: maxAttempts },
        { state: 'parked', attempts: 3 },
      ])
    },
  )

  it.each([
    [1, 10, 'parked'],
    [10, 1, 'succeeded'],
  ])(
    'count a lost lease against its %i attempts, not the %i of the processor',
    async (own, maxAttempts, state) => {
      const { clock, processor, rows, storage, store } = bench()
      await store({ id: '1' })
      await storage.another().inbox.lease({ owner: 'crashed', limit: 1, leaseMs: 10, maxAttempts: 10 })
      await clock.advance(10)
      await using worker = processor(
        [defineHandler({ contract: orderPlaced, maxAttempts: own, handle: () => undefined })],
        { ...quiet, maxAttempts },
      )
      await worker.processPending()
      expect(await rows()).toMatchObject([{ state }])
    },
  )

  it.each([100, 5000])(
    'abort it after its timeout of %i ms, also for an upcast message',
    async (timeoutMs) => {
      const { clock, processor, rows, store } = bench()
      await store({}, { contractName: 'other' })
      const handler = defineHandler({
        contract: defineContract({ name: 'other', version: 2, upcast: { 1: (old) => old } }),
        timeoutMs,
        async handle(_, { signal }) {
          await once(signal, 'abort')
          signal.throwIfAborted()
        },
      })
      await using worker = processor([handler], { ...quiet, executionBudgetMs: 1000 })
      worker.start()
      await clock.advance(timeoutMs - 1)
      expect(await rows()).toMatchObject([{ state: 'leased', failures: [] }])
      await clock.advance(2)
      expect(await rows()).toMatchObject([{ failures: [{ code: 'EXECUTION_BUDGET_EXCEEDED' }] }])
    },
  )

  it('are validated', () => {
    expect(() =>
      defineHandler({
        contract: other,
        handle: fail,
        maxAttempts: 0,
        backoff: { multiplier: 0 },
        timeoutMs: 0,
      }),
    ).toThrow(/maxAttempts.*multiplier.*timeoutMs/u)
  })
})

it.each([
  [false, 3000, 3000],
  [true, 3000, 3000],
  [false, Number.NaN, 1000],
])(
  'postpone counts no attempt and keeps key order (transactional: %s, afterMs: %d)',
  async (transactional, afterMs, delayMs) => {
    const { clock, processor, rows, store } = bench()
    for (const id of ['first', 'second']) await store({ id }, { orderingKey: 'k' })
    const seen: unknown[] = []
    const startedMs = clock.now()
    const handler = defineHandler({
      contract: orderPlaced,
      transactional,
      handle: ({ id }, { attempt }) =>
        seen.push([id, attempt, (clock.now() - startedMs) / delayMs]) < 3 ? postpone({ afterMs }) : undefined,
    })
    await using worker = processor([handler], { maxAttempts: 1 })
    worker.start()
    await clock.advance(10_000)
    // Without a valid delay, the backoff doubles.
    const last = Number.isNaN(afterMs) ? 3 : 2
    expect(seen).toEqual([
      ['first', 1, 0],
      ['first', 1, 1],
      ['first', 1, last],
      ['second', 1, last],
    ])
    expect(await rows()).toMatchObject([{ state: 'succeeded', failures: [] }, { state: 'succeeded' }])
  },
)
