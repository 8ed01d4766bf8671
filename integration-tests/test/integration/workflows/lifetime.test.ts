import { randomBytes } from 'node:crypto'
import { describe, expect, it, jest } from '@jest/globals'
import { defineWorkflow, isStepError, partitionedStorage, sendSignal } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { defineJob, postpone, reject, retry, silentLogger as logger } from '@litebus/core'
import {
  child,
  hour,
  note,
  open,
  parent as job,
  succeeded,
  workflow,
  type Flow,
} from '../../../support/storages/workflow-service.ts'
import { canPartition, storageKinds, testStorage } from '../../../support/storages/tested-storages.ts'

const cleansUp = { onCancel: 'throw' } as const
const mustFinish = { mustFinish: true }
const codeOf = (error: unknown) => (isStepError(error) ? error.code : String(error))

/** A rental: it books, waits, and always releases. */
const rental =
  (effects: string[], releaseOptions: object = mustFinish): Flow =>
  async ({ step, sleep }) => {
    try {
      await step('book', () => void effects.push('book'))
      await sleep('use', hour)
      await step('bill', () => void effects.push('bill'))
    } finally {
      await step('release', () => void effects.push('release'), releaseOptions)
    }
  }

describe.each(storageKinds)('an aborted call in %s', (kind) => {
  it('makes no further attempt, and stays aborted after a redrive', async () => {
    let charges = 0
    await using service = await open(
      kind,
      workflow(async ({ step, sleep }) => {
        const deadline = new AbortController()
        void sleep('deadline', hour).then(() => {
          deadline.abort()
        })
        await step('charge', () => ((charges += 1), retry({ code: 'DOWN', afterMs: 2 * hour })), {
          signal: deadline.signal,
        })
      }),
    )
    const sent = await service.start()
    await service.bus.advance(5 * hour)
    await service.redrive('parent')
    expect([charges, await sent.status()]).toMatchObject([
      1,
      { state: 'failed', failure: { code: 'STEP_ABORTED' } },
    ])
  })

  it('leaves its signal to the next receive', async () => {
    await using service = await open(
      kind,
      workflow(async ({ receive, sleep }) => {
        const race = new AbortController()
        const first = receive('first', note, { timeoutMs: 9 * hour, signal: race.signal }).catch(codeOf)
        await sleep('patience', hour)
        race.abort()
        return [await first, await receive('second', note, { timeoutMs: 9 * hour })]
      }),
    )
    const sent = await service.start()
    await service.bus.advance(2 * hour)
    await sendSignal(service.bus, note, 'yes', { job, id: sent.id })
    await service.bus.runUntilIdle()
    expect(await sent.status()).toEqual(succeeded(['STEP_ABORTED', { state: 'received', payload: 'yes' }]))
  })

  it('cancels its children, and returns the outcomes if one has ended before', async () => {
    await using service = await open(
      kind,
      workflow(async ({ runAll, sleep }) => {
        const { signal, abort } = ((all) => ({ signal: all.signal, abort: all.abort.bind(all) }))(
          new AbortController(),
        )
        const calls = [
          [0, 0],
          [0, 4],
        ].map((numbers) =>
          runAll(String(numbers), child, numbers, { signal }).then(
            (ends) => ends.map(({ state }) => state),
            codeOf,
          ),
        )
        await sleep('patience', hour)
        abort()
        return Promise.all(calls)
      }),
    )
    const sent = await service.start()
    await service.bus.advance(2 * hour)
    expect(await sent.status()).toEqual(succeeded(['STEP_ABORTED', ['cancelled', 'succeeded']]))
    expect(await service.unfinished()).toBe(0)
  })

  it('is what mustFinish: false makes of a retry after the function has ended', async () => {
    let charges = 0
    await using service = await open(
      kind,
      workflow(({ step, sleep }) =>
        Promise.race([
          step('charge', () => ((charges += 1), retry({ code: 'DOWN', afterMs: 2 * hour })), {
            mustFinish: false,
          }),
          sleep('customer', hour).then(() => 'cancelled'),
        ]),
      ),
    )
    const sent = await service.start()
    await service.bus.advance(5 * hour)
    expect([charges, await sent.status()]).toEqual([1, succeeded('cancelled')])
  })

  it('needs an AbortSignal', async () => {
    const signal = new AbortController() as unknown as AbortSignal
    await using service = await open(
      kind,
      workflow(({ sleep }) => sleep('nap', hour, { signal })),
    )
    expect(await (await service.start()).status()).toMatchObject({
      failure: { code: 'STEP_INVALID', text: expect.stringContaining('pass controller.signal') },
    })
  })
})

describe.each(storageKinds)('a cancelled workflow in %s', (kind) => {
  it('cleans up, and then ends as cancelled', async () => {
    const effects: string[] = []
    await using service = await open(kind, workflow(rental(effects), cleansUp))
    const sent = await service.start()
    expect([await sent.cancel(), await sent.cancel()]).toEqual(['cancelled', 'cancelled'])
    await service.bus.advance(2 * hour)
    expect([effects, await sent.status()]).toEqual([['book', 'release'], { state: 'cancelled' }])
  })

  it('starts no step once cancel has returned, and keeps the value of the running one', async () => {
    const effects: unknown[] = []
    await using service = await open(
      kind,
      workflow(async ({ step, messageId }) => {
        // The store is called directly, as by another process.
        const cancel = () => service.bus.storage.inbox.jobs.cancel(messageId)
        effects.push(await step('book', async () => (await cancel(), 'booked')))
        await step('charge', () => void effects.push('charged'))
      }, cleansUp),
    )
    const sent = await service.start()
    await service.bus.runUntilIdle()
    expect([effects, await sent.status()]).toEqual([['booked'], { state: 'cancelled' }])
  })

  it('aborts the signal of a running attempt, if another process cancels it', async () => {
    await using service = await open(
      kind,
      workflow(
        ({ step, messageId }) =>
          step('stream', async ({ signal }) => {
            const aborted = new Promise((resolve) => {
              signal.addEventListener('abort', resolve)
            })
            await service.bus.storage.inbox.jobs.cancel(messageId)
            await aborted
            signal.throwIfAborted()
          }),
        cleansUp,
      ),
    )
    expect(await (await service.start()).status()).toEqual({ state: 'cancelled' })
  })

  it('first receives an earlier signal, also in a call with mustFinish', async () => {
    await using service = await open(
      kind,
      workflow(
        ({ receive, sleep }) =>
          Promise.race([
            receive('paid', note, { timeoutMs: 9 * hour, mustFinish: true }),
            sleep('remind', hour),
          ]),
        cleansUp,
      ),
    )
    const sent = await service.start()
    await sendSignal(service.bus, note, 'yes', { job, id: sent.id })
    await sent.cancel()
    await service.bus.runUntilIdle()
    expect(await sent.status()).toEqual(succeeded({ state: 'received', payload: 'yes' }))
  })

  it('has succeeded if its function returns', async () => {
    await using service = await open(
      kind,
      workflow(({ sleep }) => sleep('nap', hour).catch(codeOf), cleansUp),
    )
    const sent = await service.start()
    await sent.cancel()
    await service.bus.runUntilIdle()
    expect(await sent.status()).toEqual(succeeded('JOB_CANCELLED'))
  })

  it('is a dead letter if its cleanup fails, and continues that after a redrive', async () => {
    const machine = { isReachable: false, isReleased: false }
    await using service = await open(
      kind,
      workflow(
        ({ step, sleep }) =>
          sleep('use', hour).finally(() =>
            step(
              'release',
              () => (machine.isReachable ? void (machine.isReleased = true) : reject({ code: 'GONE' })),
              mustFinish,
            ),
          ),
        cleansUp,
      ),
    )
    const sent = await service.start()
    await sent.cancel()
    await service.bus.runUntilIdle()
    expect(await sent.status()).toMatchObject({ state: 'failed', failure: { code: 'GONE' } })
    machine.isReachable = true
    await service.redrive('parent')
    expect([machine.isReleased, await sent.status()]).toEqual([true, { state: 'cancelled' }])
  })

  it('names a cleanup without mustFinish, and one whose failure Promise.all hides', async () => {
    const warn = jest.fn()
    await using service = await open(
      kind,
      workflow(
        (context, n) =>
          Promise.all([
            rental([], {})(context, n),
            context
              .sleep('other', hour)
              .finally(() =>
                context.step('refund', () => reject({ code: 'NO' }), mustFinish).catch(() => undefined),
              ),
          ]),
        cleansUp,
      ),
      { logger: { ...logger, warn } },
    )
    const sent = await service.start()
    await sent.cancel()
    await service.bus.runUntilIdle()
    expect(await sent.status()).toEqual({ state: 'cancelled' })
    for (const [text, step] of [
      ['set mustFinish: true', 'release'],
      ['has failed after a cancellation', 'refund'],
    ])
      expect(warn).toHaveBeenCalledWith(
        expect.stringContaining(String(text)),
        expect.objectContaining({ step, messageId: sent.id }),
      )
  })

  it.each(['throw', 'stop'] as const)('is a child at its deadline, with onCancel %s', async (onCancel) => {
    const effects: string[] = []
    const rent = defineJob<number, unknown>({ name: 'rent', version: 1 })
    const handlers = [
      workflow(async ({ runAll }) => {
        const [end] = await runAll('rent', rent, [1], { timeoutMs: hour / 2 })
        return [end?.state, ...effects]
      }),
      defineWorkflow({
        contract: rent,
        onCancel,
        handle: (n, context) =>
          rental(effects)(context, n).finally(() => context.sleep('cool down', hour, mustFinish)),
      }),
    ]
    await using service = await open(kind, workflow(rental([])), { handlers })
    const sent = await service.start()
    await service.bus.advance(3 * hour)
    expect(await sent.status()).toEqual(
      succeeded(onCancel === 'throw' ? ['cancelled', 'book', 'release'] : ['cancelled', 'book']),
    )
  })
})

describe.each(storageKinds)('the options of a lifetime in %s', (kind) => {
  const encryption = { keys: { one: randomBytes(32) }, currentKey: 'one', identityKey: 'one' }

  it.each(['encryption', ...(canPartition(kind) ? ['partitions'] : [])])('work with %s', async (feature) => {
    await using home = await testStorage(kind)
    await using east = await testStorage(kind)
    const effects: unknown[] = []
    const handler = workflow(
      async (context, n) => {
        const { step, run, receive, revision, partition } = context
        if (n === 0) return rental(effects as string[])(context, n)
        const token = await step('token', () => 'secret', { storeAttemptFirst: true })
        const answer = await receive('answer', note, { timeoutMs: hour, last: true })
        try {
          return await run('rent', job, 0)
        } finally {
          await step('report', () => effects.push({ token, answer, revision, partition }), mustFinish)
        }
      },
      { ...cleansUp, revision: 2, onChange: 'wait', onWait: 'releaseKey' },
    )
    const options =
      feature === 'encryption'
        ? { ...home.forTestBus(), encryption }
        : {
            storage: partitionedStorage({
              partitions: { home: home.open(), east: east.open() },
              home: 'home',
              partitionOf: () => 'east',
            }),
          }
    await using bus = await createTestBus({ ...options, handlers: [handler], logger })
    const { id } = await bus.deliver(job, 1, { tenantId: 'acme', orderingKey: 'order' })
    const send = () => sendSignal(bus, note, 'yes', { job, id, tenantId: 'acme' })
    const answers = [await send(), await bus.runUntilIdle().then(send)]
    await bus.jobOf(job, id).cancel()
    await bus.runUntilIdle()
    expect([answers, await bus.jobOf(job, id).status()]).toEqual([
      ['sent', 'alreadyEnded'],
      { state: 'cancelled' },
    ])
    const partition = feature === 'partitions' ? 'east' : undefined
    const answer = { state: 'received', payload: 'yes' }
    expect(effects).toEqual(['book', 'release', { token: 'secret', answer, revision: 2, partition }])
  })
})

it.each([
  [{ revision: 0 }, 'revision'],
  [{ revision: 1.5 }, 'revision'],
  [{ onCancel: 'cleanup' }, 'onCancel'],
  [{ onChange: true }, 'onChange'],
  [{ onWait: 'free' }, 'onWait'],
  [{ errors: { Declined: 'Declined' } }, 'errors'],
])('a workflow refuses %j', (options, name) => {
  expect(() => workflow(() => Promise.resolve(), options as object)).toThrow(`handler.${name}`)
})

describe('the log', () => {
  const failsOnce = ({ attempt }: { attempt: number }) =>
    attempt === 1 ? retry({ code: 'DOWN', afterMs: hour }) : undefined
  const warningsOf = async (part: string, flow: Flow, cancels = false) => {
    const warn = jest.fn<(text: string, fields?: object) => void>()
    await using service = await open('memory', workflow(flow, cleansUp), { logger: { ...logger, warn } })
    const jobs = [await service.start(), await service.start()]
    if (cancels) for (const one of jobs) await one.cancel()
    await service.bus.advance(5 * hour)
    return warn.mock.calls.filter(([text]) => text.includes(part)).map(([, fields]) => fields)
  }

  it.each([
    ['has a retry left', failsOnce, { mustFinish: false }, [{ contractName: 'parent', step: 'receipt' }]],
    ['has postponed itself', () => postpone({ afterMs: hour }), { mustFinish: false }, []],
    ['gets its retry', failsOnce, {}, []],
  ])('warns once if mustFinish: false drops a retry: a step that %s', async (_, work, options, expected) => {
    const warnings = await warningsOf('mustFinish: false', ({ step }) => {
      step('receipt', work, options).catch(() => undefined)
      return step('ship', () => 'shipped')
    })
    expect(warnings).toMatchObject(expected)
  })

  it.each([
    ['all', [{ step: 'charge' }, { step: 'charge' }]],
    ['allSettled', []],
  ] as const)(
    'names a step that succeeds after its cancelled function has ended, with %s',
    async (how, expected) => {
      const flow: Flow = async ({ step, sleep }) => {
        const branches = [
          step('charge', failsOnce, mustFinish),
          sleep('use', 2 * hour),
          // A cleanup also outlasts the function, but it knows of the cancellation.
          sleep('hold', 2 * hour).finally(() => step('release', failsOnce, mustFinish)),
        ]
        await (how === 'all' ? Promise.all(branches) : Promise.allSettled(branches))
      }
      expect(await warningsOf('from before a cancellation', flow, true)).toMatchObject(expected)
    },
  )
})
