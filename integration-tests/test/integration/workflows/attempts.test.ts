import { describe, expect, it } from '@jest/globals'
import { defineWorkflow, isStepError } from '@litebus/bus'
import { defineJob, defineHandler, defineTransactionalHandler, postpone } from '@litebus/core'
import { executionOf } from '@litebus/core/internal'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import { hour, open, parent, succeeded, workflow } from '../../../support/storages/workflow-service.ts'
import { storageKinds } from '../../../support/storages/tested-storages.ts'

const codeOf = (error: unknown) => (isStepError(error) ? error.code : String(error))

describe.each(storageKinds)('in %s', (kind) => {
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
