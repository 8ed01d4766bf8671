import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  defineJob,
  silentLogger as logger,
  type AnyMessageHandler,
  type JobContract,
} from '@litebus/core'
import { defineSaga } from '@litebus/saga'
import { z } from 'zod'

async function outcomeOf<T, R, I, O>(
  contract: JobContract<T, R, I, O>,
  handler: AnyMessageHandler<never>,
  options = {},
) {
  await using bus = await createTestBus({ handlers: [handler], logger, ...options })
  const { id } = await bus.send<unknown>(contract, null)
  await bus.runUntilIdle()
  return await bus.jobOf(contract, id).status()
}
const failed = (code: string, text: string) => ({
  state: 'failed',
  failure: expect.objectContaining({ code, text: expect.stringContaining(text) }),
})

describe('the value of a step', () => {
  const contract = defineJob<null, unknown>({ name: 'job', version: 1 })
  const returning = (value: unknown, options = {}) =>
    outcomeOf(
      contract,
      defineWorkflow({ contract, handle: (_, { step }) => step('call', () => value) }),
      options,
    )

  it.each([
    [new Response(), 'message: a Response becomes {}'],
    [{ price: { toJSON: () => new Set() } }, 'message.price: a Set becomes {}'],
    [{ at: new Date(Number.NaN) }, 'message.at: an invalid Date'],
  ])('is refused if JSON would empty it', async (value, text) => {
    expect(await returning(value)).toMatchObject(failed('STEP_VALUE_INVALID', text))
  })

  it('is what toJSON returns, as its type says', async () => {
    expect(await returning([new Date(0), new URL('https://example.org')])).toMatchObject({
      result: ['1970-01-01T00:00:00.000Z', 'https://example.org/'],
    })
  })

  it('is converted if strictPayloads is false', async () => {
    expect(await returning(new Response(), { strictPayloads: false })).toMatchObject({
      state: 'succeeded',
      result: {},
    })
  })
})

describe('the state of a saga with a date', () => {
  async function failuresOf(at: z.ZodType, options = {}) {
    const opened = defineContract<string>({ name: 'opened', version: 1 })
    const saga = defineSaga({
      state: defineContract({ name: 'trial', version: 1, schema: z.object({ at }) }),
      steps: ({ start }) => [start(opened, { key: (id) => id, handle: () => ({ at: new Date(0) }) })],
    })
    await using bus = await createTestBus({ sagas: [saga], logger, ...options })
    await bus.send(opened, 'a')
    await bus.runUntilIdle()
    const { records } = await bus.storage.inbox.query({})
    return records.flatMap(({ failures }) => failures.map(({ text }) => text))
  }

  it('is stored only if its schema restores it, or strictPayloads is false', async () => {
    expect(await failuresOf(z.iso.datetime().transform((text) => new Date(text)))).toEqual([])
    expect(await failuresOf(z.any())).toEqual([expect.stringContaining('message.at: a Date becomes text')])
    expect(await failuresOf(z.any(), { strictPayloads: false })).toEqual([])
  })
})

describe('a result with a date', () => {
  const returning = (at: z.ZodType, options = {}) => {
    const contract = defineJob({ name: 'job', version: 1, result: z.object({ at }) })
    return outcomeOf(contract, defineHandler({ contract, handle: () => ({ at: new Date(0) }) }), options)
  }

  it.each([z.coerce.date(), z.iso.datetime().transform((text) => new Date(text))])(
    'is stored if its schema restores it',
    async (at) => {
      expect(await returning(at)).toMatchObject({ result: { at: new Date(0) } })
    },
  )

  it('is otherwise refused, unless strictPayloads is false', async () => {
    expect(await returning(z.any())).toMatchObject(
      failed('RESULT_INVALID', 'message.at: a Date becomes text'),
    )
    expect(await returning(z.any(), { strictPayloads: false })).toMatchObject({ state: 'succeeded' })
  })
})
