import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { describe, expect, it, jest } from '@jest/globals'
import { isStepError, type StepError } from '@litebus/bus'
import { silentLogger as logger } from '@litebus/core'
import { hour, open, workflow, type Flow } from '../../../support/storages/workflow-service.ts'
import { storageKind } from '../../../support/storages/tested-storages.ts'

it('the error of a step keeps what identifies it in each run, and no nested secrets', async () => {
  class Declined extends Error {
    response = { status: 402, headers: { authorization: 'secret' } }
  }
  const seen: StepError[] = []
  await using service = await open(
    storageKind,
    workflow(async ({ step, sleep }) => {
      await step('a', () =>
        Promise.reject(new Declined('no', { cause: new Error('query', { cause: { code: '23505' } }) })),
      ).catch(
        (error: unknown) => isStepError(error, '23505') && !isStepError(error, 'OTHER') && seen.push(error),
      )
      await sleep('nap', 1000)
    }),
  )
  await service.start()
  await service.bus.advance(hour)
  expect(seen.map(({ name, status, step }) => [name, status, step])).toEqual(
    Array(2).fill(['Declined', 402, 'a']),
  )
  expect(JSON.stringify(seen)).not.toContain('secret')
})

describe('the class of the error of a step', () => {
  class PaymentError extends Error {
    override name = 'Payment'
  }
  class Declined extends PaymentError {}
  class Expired extends Declined {}
  const classes = [PaymentError, Declined, TypeError, RangeError]
  const classesOf = (error: unknown) =>
    [error, (error as Error).cause].map((one) => classes.map((type) => one instanceof type))

  async function caught(thrown: Error, options: object) {
    const [seen, warn] = [[] as unknown[], jest.fn()]
    const flow: Flow = async ({ step, sleep }) => {
      await step('a', () => Promise.reject(thrown)).catch((error: unknown) => seen.push(classesOf(error)))
      await sleep('nap', 1000)
    }
    await using service = await open(storageKind, workflow(flow, options), { logger: { ...logger, warn } })
    await service.start()
    await service.bus.advance(hour)
    return { seen, warns: JSON.stringify(warn.mock.calls).includes('instanceof') }
  }

  it.each([
    new PaymentError(),
    new Expired(),
    new TypeError('a', { cause: new Declined() }),
    new Error(),
    new (class Declined extends Error {})(),
  ])('is that of the original in each run (%#)', async (thrown) => {
    const seen = Array(2).fill(classesOf(thrown))
    expect(await caught(thrown, { errors: [PaymentError, Declined] })).toEqual({
      seen,
      warns: false,
    })
  })

  const isDeclined = (error: unknown) => error instanceof Declined

  it.each<[string, (error: unknown, step: Parameters<Flow>[0]['step']) => unknown, object]>([
    ['in a helper', isDeclined, {}],
    ['in a step', (error, step) => step('test', () => isDeclined(error)), {}],
    [
      'in a step that swallows errors',
      (error, step) =>
        step('test', async () => {
          const [answer] = await Promise.allSettled([Promise.resolve(error).then(isDeclined)])
          return answer.status === 'fulfilled' && answer.value
        }),
      {},
    ],
    ['of a cause', (error) => isDeclined((error as Error).cause), {}],
    ['beside a listed base class', isDeclined, { errors: { PaymentError } }],
  ])('is not tested %s while it is unlisted: the job waits until it is listed', async (_, test, options) => {
    const [effects, warn] = [[] as string[], jest.fn()]
    const flow: Flow = async ({ step }) => {
      try {
        await step('charge', () => Promise.reject(new Expired('no', { cause: new Declined() })))
      } catch (error) {
        if (await test(error, step)) await step('release', () => void effects.push('released'))
      } finally {
        await step('report', () => void effects.push('reported'))
      }
    }
    let release = workflow(flow, options)
    const handler: typeof release = { ...release, handle: (n, context) => release.handle(n, context) }
    await using service = await open(storageKind, handler, { logger: { ...logger, warn } })
    const job = await service.start()
    await service.bus.advance(hour)
    expect([effects, await service.bus.deadLetters()]).toEqual([[], []])
    expect(JSON.stringify(warn.mock.calls)).toContain('errors: { Declined }')

    release = workflow(flow, { errors: { Declined } })
    await service.bus.advance(hour)
    expect([effects, (await job.status()).state]).toEqual([['released', 'reported'], 'succeeded'])
  })

  it.each([
    ['the workflow tests for other classes', new (class Timeout extends Error {})(), {}],
    ['the list is empty', new Declined(), { errors: {} }],
  ])('is lost without a word if %s', async (_, thrown, options) => {
    const seen = Array(2).fill(classesOf(new Error()))
    expect(await caught(thrown, options)).toEqual({ seen, warns: false })
  })

  it('does not hold a job whose step throws the copy of an AggregateError again', async () => {
    const warn = jest.fn()
    const flow: Flow = async ({ step }) => {
      const copy = await step('any', () => Promise.any([])).catch((error: unknown) => error as Error)
      await step('report', () => Promise.reject(copy)).catch(() => undefined)
    }
    await using service = await open(storageKind, workflow(flow), { logger: { ...logger, warn } })
    await service.start()
    await service.bus.advance(hour)
    expect(JSON.stringify(warn.mock.calls)).not.toContain('instanceof')
  })

  it('can be tested without an error once the run is over', async () => {
    let kept: unknown
    await using service = await open(
      storageKind,
      workflow(async ({ step }) => {
        await step('a', () => Promise.reject(new Declined())).catch((error: unknown) => (kept = error))
      }),
    )
    await service.start()
    await service.bus.advance(hour)
    expect([isStepError(kept), isDeclined(kept), isDeclined(new Expired())]).toEqual([true, false, true])
  })

  it('holds the job if it is lost and Error is frozen, since no test for it could be noticed', async () => {
    const program = fileURLToPath(new URL('../../../fixtures/workers/frozen-errors.ts', import.meta.url))
    const { stdout } = await promisify(execFile)(process.execPath, ['--conditions=@litebus/source', program])
    expect(stdout).toBe('held false\nsucceeded true\n')
  })

  it('causes a warning if it is lost, and its class answers instanceof in a way of its own', async () => {
    class Branded extends Error {
      static override [Symbol.hasInstance] = (value: unknown) =>
        Object.hasOwn(Object(value) as object, 'brand')
    }
    expect((await caught(new Branded(), {})).warns).toBe(true)
    expect(
      (
        await caught(
          new (class Plain {
            status = 402
          })() as never,
          {},
        )
      ).warns,
    ).toBe(true)
    expect((await caught(new Branded(), { errors: {} })).warns).toBe(false)
  })

  it.each([[Declined], [['Declined']], [[Declined, class Declined extends Error {}]]])(
    'must be listed under a name of its own (%#)',
    (errors) => {
      expect(() => workflow(() => Promise.resolve(), { errors } as never)).toThrow(
        /error classes|object of classes/u,
      )
    },
  )
})
