/* Sends seeded values. Each has to arrive as the schema's library itself reads the original, or its send has to throw. */
import { inspect } from 'node:util'
import { expect, test } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import {
  defineContract,
  defineHandler,
  silentLogger as logger,
  isLiteBusError,
  type MessageContract,
} from '@litebus/core'
import { encodeMessage } from '@litebus/core/internal'
import { type } from 'arktype'
import * as v from 'valibot'
import { z } from 'zod'
import { seededRandom } from '../../../support/random/seeded-random.ts'

class Money {
  #cents = 5
  get cents() {
    return this.#cents
  }
}

function generator(seed: number) {
  const random = seededRandom(seed)
  const below = (limit: number) => Math.floor(random() * limit)
  const pick = <T>(items: readonly T[]) => items[below(items.length)] as T
  const safe: unknown[] = [
    null,
    true,
    false,
    0,
    1.5,
    -7,
    2 ** 60,
    1e21,
    1e-7,
    '',
    'ž 🎉',
    '\ud800',
    '9007199254740993',
  ]
  const typed = [Number.NaN, Infinity, 1n, new Date(5), new Date(Number.NaN), new Set([1]), new Map([[1, 2]])]
  safe.push(...typed, new URL('https://example.org'), Buffer.from('a'), [undefined])
  const unsafe = [
    new Money(),
    /a/,
    new Error('e'),
    new Blob(['a']),
    () => 1,
    Symbol('s'),
    Object('boxed') as object,
  ]
  return () => {
    let isSafe = true
    const anything = (depth: number): unknown => {
      const kind = below(depth === 0 ? 8 : 12)
      if (kind < 7) return pick(safe)
      if (kind === 7) return ((isSafe = false), pick(unsafe))
      const items = Array.from({ length: below(4) }, () => anything(depth - 1))
      return kind < 10
        ? items
        : Object.fromEntries(items.map((item) => [pick(['a', 'b', 'id', 'valueOf']), item]))
    }
    const sometimes = (name: string, value: () => unknown) => (below(2) === 0 ? {} : { [name]: value() })
    const line = () => ({
      sku: 'a',
      ...sometimes('count', () => below(3)),
      ...sometimes('secret', () => anything(1)),
    })
    const message = {
      id: String(below(100)),
      data: anything(3),
      lines: Array.from({ length: below(3) }, line),
      ...sometimes('at', () => pick([() => new Date(5).toISOString(), () => new Date(5)])()),
      ...sometimes('secret', () => anything(2)),
    }
    return { message, isSafe }
  }
}

const zod = z.object({
  id: z.string(),
  data: z.unknown(),
  lines: z.array(z.object({ sku: z.string(), count: z.number().default(1) })),
  at: z.coerce.date().optional(),
})
const valibot = v.object({
  id: v.string(),
  data: v.unknown(),
  lines: v.array(v.object({ sku: v.string(), count: v.optional(v.number(), 1) })),
  at: v.optional(
    v.pipe(
      v.union([v.string(), v.date()]),
      v.transform((at) => new Date(at)),
    ),
  ),
})
const arkType = type({
  id: 'string',
  data: 'unknown',
  lines: type({ sku: 'string', count: 'number = 1' }).array(),
  'at?': type('string | Date').pipe((at) => new Date(at)),
})
const rename = <T extends { id: string; data: unknown; lines: object[] }>({
  id,
  data,
  lines,
  ...rest
}: T) => ({
  ...rest,
  key: id,
  content: data,
  items: lines.toReversed(),
})

test.each<[string, MessageContract<unknown>['schema'], boolean]>([
  ['no schema', undefined, false],
  ['zod', zod, true],
  ['zod with renamed fields', zod.transform(rename), true],
  ['asynchronous zod', zod.refine(() => Promise.resolve(true)), true],
  ['valibot', valibot, true],
  ['valibot with renamed fields', v.pipe(valibot, v.transform(rename)), true],
  ['ArkType', arkType, false],
  ['ArkType that deletes undeclared keys', arkType.onDeepUndeclaredKey('delete'), true],
])('a value arrives as it was meant, or its send throws, with %s', async (_, schema, strips) => {
  const contract = defineContract<unknown>({ name: 'generated', version: 1, ...(schema && { schema }) })
  const arrived: unknown[] = []
  const handlers = [defineHandler({ contract, handle: (one) => void arrived.push(one) })]
  await using bus = await createTestBus({ logger, handlers })
  const next = generator(20_270_105)
  const refusals: object[] = []
  const bodies: string[] = []
  for (let round = 0; round < 300; round++) {
    const { message, isSafe } = next()
    try {
      await bus.send(contract, message)
    } catch (error) {
      if (!isLiteBusError(error, 'PAYLOAD_INVALID')) throw error
      refusals.push({ isSafe, text: error.message })
      continue
    }
    await bus.drain()
    const meant = (await schema?.['~standard'].validate(message)) ?? { value: message }
    // No matcher takes two invalid dates as equal.
    const shown = (value: unknown) => inspect(value, { depth: null, sorted: true })
    expect(shown(arrived.splice(0))).toBe(shown([Reflect.get(meant, 'value')]))
    bodies.push(Buffer.from(await encodeMessage(contract, message)).toString())
  }
  const text = expect.stringMatching(/(found message\.|issue\(s\) at )(data|lines|at|secret)/)
  expect(refusals).toEqual(refusals.map(() => ({ isSafe: false, text })))
  expect(bodies.some((body) => body.includes('secret'))).toBe(!strips)
  expect(bodies.length).toBeGreaterThan(100)
  expect(refusals.length).toBeGreaterThan(20)
})
