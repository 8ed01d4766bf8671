import { describe, expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { encodeMessage } from '@litebus/core/internal'
import { defineSaga } from '@litebus/saga'
import { z } from 'zod'

const at = new Date(0)
const iso = '"1970-01-01T00:00:00.000Z"'
const fromText = z.iso.datetime().transform((text) => new Date(text))

class Booking {
  readonly #fields: object
  constructor(fields: object) {
    this.#fields = fields
  }
  fields() {
    return this.#fields
  }
}

describe('a payload with a date', () => {
  const bodyOf = async (schema: z.ZodType) =>
    Buffer.from(await encodeMessage(defineContract({ name: 'a', version: 1, schema }), { at })).toString()
  const coerced = z.object({ at: z.coerce.date() })

  it.each<[string, z.ZodType]>([
    ['coerces it', coerced],
    ['also generates a value', coerced.transform((one) => ({ ...one, id: Math.random(), now: new Date() }))],
    ['makes an entity of it', coerced.transform((one) => new Booking(one))],
    ['is asynchronous', coerced.refine(() => Promise.resolve(true))],
  ])('is plain JSON if its schema %s', async (_, schema) => {
    expect(await bodyOf(schema)).toBe(`{"at":${iso}}`)
  })

  it.each<[string, z.ZodType]>([
    ['requires a date', z.object({ at: z.date() })],
    ['takes text as well', z.object({ at: z.date().or(z.string()) })],
    [
      'tells both apart in a text',
      z.object({ at: z.any() }).transform((one) => [typeof one.at, Math.random()]),
    ],
    ['hides it unread', z.object({ at: z.any() }).transform((one) => new Booking(one))],
  ])('has a note if its schema %s', async (_, schema) => {
    expect(await bodyOf(schema)).toBe(`{"at":${iso},"$litebus":{"at":"Date"}}`)
  })
})

describe('the state of a saga', () => {
  async function statesOf(schema: z.ZodType, value: unknown) {
    const opened = defineContract<string>({ name: 'opened', version: 1 })
    const asked = defineContract<string>({ name: 'asked', version: 1 })
    const seen: unknown[] = []
    const saga = defineSaga({
      state: defineContract({ name: 'trial', version: 1, schema: z.object({ value: schema }) }),
      steps: ({ start, on }) => [
        start(opened, { key: (id) => id, handle: () => ({ value }) }),
        on(asked, { key: (id) => id, handle: (_, state) => (seen.push(state.value), state) }),
      ],
    })
    await using bus = await createTestBus({ sagas: [saga], logger })
    for (const contract of [opened, asked]) await bus.send(contract, 'a')
    await bus.drain()
    return [...seen, ...(await bus.deadLetters()).map(({ error }) => error)]
  }

  it.each([fromText, z.date(), z.any()])('keeps a date (%#)', async (schema) => {
    expect(await statesOf(schema, at)).toStrictEqual([at])
  })

  it('is refused with an instance of an unregistered class', async () => {
    expect(await statesOf(z.any(), new Booking({}))).toContainEqual(
      expect.stringContaining('message.value: an instance of Booking'),
    )
  })
})

it.each([z.coerce.date(), fromText, z.date(), z.any()])('a result keeps a date (%#)', async (schema) => {
  const contract = defineJob({ name: 'job', version: 1, result: z.object({ at: schema as z.ZodType }) })
  const handlers = [defineHandler({ contract, handle: () => ({ at }) })]
  await using bus = await createTestBus({ handlers, logger })
  const { id } = await bus.send<unknown>(contract, null)
  await bus.runUntilIdle()
  expect(await bus.jobOf(contract, id).status()).toStrictEqual({ state: 'succeeded', result: { at } })
})
