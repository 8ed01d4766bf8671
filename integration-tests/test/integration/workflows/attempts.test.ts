import { once } from 'node:events'
import { describe, expect, it } from '@jest/globals'
import { createBus, defineWorkflow, isStepError } from '@litebus/bus'
import {
  defineJob,
  defineHandler,
  defineTransactionalHandler,
  postpone,
  reject,
  retry,
  silentLogger as logger,
} from '@litebus/core'
import { executionOf } from '@litebus/core/internal'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { hour, open, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const codeOf = (error: unknown) => (isStepError(error) ? error.code : String(error))

describe.each(storageKinds)('in %s', (kind) => {
  it.each([
    ['retry', 'shipped'],
    ['reject', 'CARRIER_FAILED'],
  ] as const)('a step that returns %s when a stop aborts it ends as %s', async (returned, result) => {
    await using data = await testStorage(kind)
    const started = Promise.withResolvers<void>()
    const instance = (ship: (step: { readonly signal: AbortSignal }) => unknown) =>
      createBus({
        storage: data.open(),
        logger,
        worker: { graceMs: 1 },
        handlers: [workflow(({ step }) => step('ship', ship, { maxAttempts: 1 }).catch(codeOf))],
      })
    await using first = instance(async ({ signal }) => {
      started.resolve()
      await once(signal, 'abort')
      return { retry, reject }[returned]({ code: 'CARRIER_FAILED' })
    })
    await first.start()
    const { id } = await first.send(parent, 1)
    await started.promise
    await first.stop()
    await using second = instance(() => 'shipped')
    await second.drain()
    expect(await second.jobOf(parent, id).status()).toEqual(succeeded(result))
  })

  it('a step that postpones without a time backs off further each time, and uses no attempt', async () => {
    const calls: { at: number; attempt: number }[] = []
    const backoff = { initialDelayMs: 10_000, maxDelayMs: 100 * hour, jitter: 'none' } as const
    await using service = await open(kind, ({ step }) =>
      step(
        'call',
        ({ attempt }) => {
          const count = calls.push({ at: service.bus.now().getTime(), attempt })
          return count > 14 ? 'done' : postpone({ afterMs: count === 3 ? 10_000 : Number.NaN })
        },
        { backoff },
      ),
    )
    await service.start()
    await service.bus.advance(24 * hour)
    const gaps = calls
      .slice(1)
      .map(({ at }, n) => Math.round(Math.log2((at - Number(calls[n]?.at)) / 10_000)))
    expect(gaps.map(Math.abs)).toEqual([0, 1, 0, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12])
    expect(new Set(calls.map(({ attempt }) => attempt))).toEqual(new Set([1]))
  })

  it.each([
    [{ maxAttempts: 1 }, [1, 1], 'paid'],
    [{ maxAttempts: 1, storeAttemptFirst: true }, [1], 'ATTEMPT_INTERRUPTED'],
    [{ maxAttempts: 2, storeAttemptFirst: true }, [1, 2], 'paid'],
  ])('a step with %j whose process dies makes the attempts %j', async (options, expected, result) => {
    const attempts: number[] = []
    await using service = await open(
      kind,
      workflow((context) =>
        context
          .step(
            'pay',
            async ({ attempt }) => {
              const { lease } = executionOf(context)
              // As after a crash, the lease is gone, and nothing more of this run is stored.
              if (attempts.push(attempt) === 1 && lease)
                await service.bus.storage.inbox.settle([
                  { kind: 'retry', lease, delayMs: 1000, category: 'UNKNOWN', code: 'CRASH' },
                ])
              return 'paid'
            },
            options,
          )
          .catch(codeOf),
      ),
    )
    const sent = await service.start()
    await service.bus.advance(hour)
    expect([attempts, await sent.status()]).toEqual([expected, succeeded(result)])
  })

  it('an attempt that is stored first is not used by postpone', async () => {
    const attempts: number[] = []
    await using service = await open(
      kind,
      workflow(({ transactionalStep }) =>
        transactionalStep(
          'poll',
          ({ attempt }) => (attempts.push(attempt) < 3 ? postpone({ afterMs: 1000 }) : 'done'),
          {
            maxAttempts: 1,
            storeAttemptFirst: true,
          },
        ),
      ),
    )
    const sent = await service.start()
    await service.bus.advance(hour)
    expect([attempts, await sent.status()]).toEqual([[1, 1, 1], succeeded('done')])
  })

  it.each([
    ['too large', 'x'.repeat(5 * 2 ** 20), 'at most 4194304 bytes'],
    ['too deep', Array.from({ length: 100_000 }).reduce((inner) => [inner], []), 'nested too deeply'],
  ])('a child that is %s fails its workflow at once', async (_, payload, text) => {
    let runs = 0
    const row = defineJob<unknown>({ name: 'row', version: 1 })
    const flow = workflow(({ runAll }) => ((runs += 1), runAll('rows', row, ['small', payload])))
    await using service = await open(kind, flow, {
      handlers: [flow, defineHandler({ contract: row, handle: () => undefined })],
    })
    const sent = await service.start()
    await service.bus.advance(hour)
    expect([runs, await sent.status()]).toMatchObject([
      1,
      { failure: { code: 'STEP_VALUE_INVALID', text: expect.stringContaining(text) } },
    ])
  })

  it('an error keeps its class after a minifier has renamed that, if errors is an object', async () => {
    const release = (name: string) => {
      const { [name]: Declined = Error } = { [name]: class extends Error {} }
      return defineWorkflow({
        contract: parent,
        errors: { Declined },
        async handle(_, { step, sleep }) {
          const error = await step('charge', () => Promise.reject(new Declined()), { maxAttempts: 1 }).catch(
            (thrown: unknown) => thrown as Error,
          )
          await sleep('new card', hour)
          return [error instanceof Declined, error.name]
        },
      })
    }
    let current = release('Wo')
    await using service = await open(kind, { ...current, handle: (n, context) => current.handle(n, context) })
    const sent = await service.start()
    current = release('Ho')
    await service.bus.advance(2 * hour)
    expect(await sent.status()).toEqual(succeeded([true, 'Declined']))
  })
})

describe('a transaction that its work leaves idle for too long', () => {
  /** Resolves when the server has ended the session. */
  async function leaveIdle(transaction: unknown): Promise<void> {
    const client = transaction as PostgresTransaction & NodeJS.EventEmitter
    const ended = new Promise((resolve) => client.once('end', resolve))
    await client.query('set local idle_in_transaction_session_timeout = 1')
    await ended
  }
  const failure = {
    code: 'TRANSACTION_LEFT_IDLE',
    text: expect.stringContaining('idle_in_transaction_session_timeout'),
  }

  it.each([true, false])('uses the attempt of a step, which queries afterwards: %s', async (queries) => {
    let calls = 0
    await using service = await open(
      'PostgreSQL',
      workflow(({ transactionalStep }) =>
        transactionalStep(
          'charge',
          async ({ transaction }) => {
            calls += 1
            await leaveIdle(transaction)
            if (queries) await (transaction as PostgresTransaction).query('select 1')
          },
          { maxAttempts: 1 },
        ),
      ),
    )
    const sent = await service.start()
    await service.bus.advance(hour)
    expect([calls, await sent.status()]).toMatchObject([1, { failure }])
  })

  it('is named in the dead letter of a transactional handler', async () => {
    const handler = defineTransactionalHandler({
      contract: parent,
      maxAttempts: 1,
      handle: (_, { transaction }) => leaveIdle(transaction),
    })
    await using service = await open('PostgreSQL', handler)
    expect(await (await service.start()).status()).toMatchObject({ failure })
  })
})
