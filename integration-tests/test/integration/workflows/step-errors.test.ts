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

  it('causes a warning if it is lost, unless the list is empty', async () => {
    expect((await caught(new Declined(), {})).warns).toBe(true)
    expect((await caught(new Declined(), { errors: {} })).warns).toBe(false)
    expect((await caught(new PaymentError(), { errors: { Declined } })).warns).toBe(true)
    expect((await caught(new TypeError(), {})).warns).toBe(false)
  })

  it.each([[Declined], [['Declined']], [[Declined, class Declined extends Error {}]]])(
    'must be listed under a name of its own (%#)',
    (errors) => {
      expect(() => workflow(() => Promise.resolve(), { errors } as never)).toThrow('error classes')
    },
  )
})
