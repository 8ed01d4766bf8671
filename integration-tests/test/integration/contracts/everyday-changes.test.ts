/* Real messages decide whether a change is harmful. */
import { isDeepStrictEqual } from 'node:util'
import { expect, it } from '@jest/globals'
import { createTestBus } from '@litebus/bus/testing'
import { defineContract, defineHandler, silentLogger as logger, type MessageContract } from '@litebus/core'
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import * as v from 'valibot'
import { z } from 'zod'
import { contracts, documentOf, handlerOf } from '../../../support/contracts/check-documents.ts'
import { describeSeeds } from '../../../support/random/describe-seeds.ts'
import { fc } from '../../../support/random/fast-check.ts'

const isShort = (text: string) => text.length < 3
const [day, time] = ['2027-01-01', '2027-01-01T09:00:00Z']
/** Each in zod and valibot, with two values. Neighbours in the list are similar. */
const kinds: readonly (readonly [z.ZodType, v.GenericSchema, unknown, unknown])[] = [
  [z.string().refine(isShort), v.pipe(v.string(), v.check(isShort)), 'a', 'bb'],
  [z.string().max(3), v.pipe(v.string(), v.maxLength(3)), 'a', ' bb'],
  [z.string().trim(), v.pipe(v.string(), v.trim()), 'a', ' long '],
  [z.string(), v.string(), '', ' long '],
  [z.enum(['a', 'b']), v.picklist(['a', 'b']), 'a', 'b'],
  [z.enum(['a', 'b', 'held']), v.picklist(['a', 'b', 'held']), 'a', 'held'],
  [z.email(), v.pipe(v.string(), v.email()), 'a@example.com', 'b@example.com'],
  [z.iso.date(), v.pipe(v.string(), v.isoDate()), day, '2027-01-02'],
  [z.iso.datetime(), v.pipe(v.string(), v.isoTimestamp()), time, '2027-01-02T09:00:00Z'],
  [
    z.iso.datetime().transform(Date.parse),
    v.pipe(v.string(), v.isoTimestamp(), v.transform(Date.parse)),
    time,
    '2027-01-02T09:00:00Z',
  ],
  [z.coerce.number(), v.pipe(v.unknown(), v.transform(Number)), '1', 2],
  [z.number(), v.number(), -0.5, 100],
  [z.number().min(0), v.pipe(v.number(), v.minValue(0)), 0, 100.5],
  [z.number().gt(0), v.pipe(v.number(), v.gtValue(0)), 0.5, 100],
  [z.int().max(10), v.pipe(v.number(), v.integer(), v.maxValue(10)), -1, 10],
  [z.int().lt(10), v.pipe(v.number(), v.integer(), v.ltValue(10)), -1, 9],
  [z.boolean(), v.boolean(), true, false],
]
const modes = ['required', 'optional', 'nullable', 'list', 'default 1', 'default 2'] as const

interface Field {
  readonly name: string
  readonly kind: number
  readonly mode: (typeof modes)[number]
}

const kindOf = ({ kind }: Field) => kinds.at(kind % kinds.length) ?? ([z.never(), v.never(), 0, 0] as const)
const fields = (shape: readonly Field[], of: (field: Field) => unknown) =>
  Object.fromEntries(shape.map((field) => [field.name, of(field)])) as never
const choose = (field: Field, choices: readonly unknown[]) => choices[modes.indexOf(field.mode)]
const libraries = {
  zod: (shape: readonly Field[]) =>
    z.object({
      lines: z
        .object(
          fields(shape, (field) => {
            const [one, , a, b] = kindOf(field)
            return choose(field, [
              one,
              one.optional(),
              one.nullable(),
              one.array(),
              one.default(one.parse(a)),
              one.default(one.parse(b)),
            ])
          }),
        )
        .array(),
    }),
  valibot: (shape: readonly Field[]) =>
    toStandardJsonSchema(
      v.object({
        lines: v.array(
          v.object(
            fields(shape, (field) => {
              const [, one, a, b] = kindOf(field)
              return choose(field, [
                one,
                v.optional(one),
                v.nullable(one),
                v.array(one),
                v.optional(one, a),
                v.optional(one, b),
              ])
            }),
          ),
        ),
      }),
    ),
}

/** Each field with both of its values, and then as empty as it can be. */
const messageOf = (shape: readonly Field[]) => ({
  lines: [0, 1, 2].map((line) =>
    fields(shape, (field) => {
      const value = kindOf(field)[2 + (line % 2)]
      if (line === 2) return choose(field, [value, undefined, null, []])
      return field.mode === 'list' ? [value] : value
    }),
  ),
})

const anyField = fc.record({ kind: fc.nat(kinds.length - 1), mode: fc.constantFrom(...modes) })
const changes = [
  'none',
  'remove',
  'add',
  'rename',
  'mode',
  'mode',
  'kind',
  'next kind',
  'former kind',
] as const

describeSeeds((seed) => {
  it.each(['zod', 'valibot'] as const)(
    'with %s, the check fails if a message is refused or read differently, and passes without a change',
    async (library) => {
      const counts = { harmful: 0, passed: 0 }
      const eventOf = (shape: readonly Field[]): MessageContract<unknown> =>
        defineContract<unknown>({
          name: 'placed',
          version: 1,
          stream: 'orders',
          schema: libraries[library](shape),
        })
      const filesOf = (writer: readonly Field[], reader: readonly Field[]) => [
        documentOf('orders', { publishes: [eventOf(writer)] }),
        documentOf('billing', { handlers: [handlerOf(eventOf(reader))] }),
      ]
      /** What the handler gets for the message of a writer; undefined if it is refused. */
      const read = async (writer: readonly Field[], reader: readonly Field[]) => {
        const got: { lines: Record<string, unknown>[] }[] = []
        await using bus = await createTestBus({
          handlers: [
            defineHandler({ contract: eventOf(reader), handle: (one) => void got.push(one as never) }),
          ],
          logger,
        })
        await bus.storage.inbox.append([
          {
            id: crypto.randomUUID(),
            contractName: 'placed',
            contractVersion: 1,
            body: Buffer.from(JSON.stringify(messageOf(writer))),
          },
        ])
        await bus.runUntilIdle()
        return got[0]?.lines
      }
      /** The writer means what its own schema would read. */
      const isMisread = async (writer: readonly Field[], reader: readonly Field[]) => {
        const [meant = [], got] = [await read(writer, writer), await read(writer, reader)]
        return (
          got?.some((line, at) =>
            reader.some(
              ({ name }) =>
                meant[at]?.[name] !== undefined && !isDeepStrictEqual(meant[at][name], line[name]),
            ),
          ) ?? true
        )
      }
      await fc.assert(
        fc.property(
          anyField,
          anyField,
          anyField,
          fc.constantFrom(...changes),
          fc.constantFrom('writer', 'reader', 'both'),
          async (first, second, other, change, side) => {
            const [a, b] = [
              { ...first, name: 'a' },
              { ...second, name: 'b' },
            ]
            const before = [a, b]
            const after = {
              none: before,
              remove: [b],
              add: [a, b, { ...other, name: 'c' }],
              rename: [{ ...a, name: 'c' }, b],
              mode: [{ ...a, mode: other.mode }, b],
              kind: [{ ...a, kind: other.kind }, b],
              'next kind': [{ ...a, kind: a.kind + 1 }, b],
              'former kind': [{ ...a, kind: a.kind - 1 }, b],
            }[change]
            const [writer, reader] = [side === 'reader' ? before : after, side === 'writer' ? before : after]
            // During the deployment, each release of the writer meets each of the reader.
            const isHarmful =
              change === 'rename' ||
              (change === 'remove' && side === 'writer') ||
              (await isMisread(before, reader)) ||
              (await isMisread(writer, before))
            const { code } = await contracts(
              ...filesOf(writer, reader),
              '--ci',
              '--previous',
              ...filesOf(before, before),
            )
            expect(isHarmful ? [3] : isDeepStrictEqual(before, after) ? [0] : [0, 3]).toContain(code)
            counts.harmful += Number(isHarmful)
            counts.passed += Number(code === 0 && !isDeepStrictEqual(before, after))
          },
        ),
        { numRuns: 120, seed },
      )
      expect(Math.min(counts.harmful, counts.passed)).toBeGreaterThan(5)
    },
    300_000,
  )
})
