import { describe, expect, it } from '@jest/globals'
import { defineContract, silentLogger, type LogFields, type MessageContract } from '@litebus/core'
import { createOutbox } from '@litebus/outbox'
import { memoryStorage } from '@litebus/storage-memory'
import { z } from 'zod'

function sender(schema: z.ZodType) {
  const contract = defineContract({ name: 'placed', version: 1, schema })
  const warnings: string[] = []
  const warn = (text: string, fields?: LogFields) => void warnings.push(`${text} ${JSON.stringify(fields)}`)
  const store = memoryStorage().outbox
  const outbox = createOutbox({
    store,
    contracts: [contract],
    logger: { ...silentLogger, warn },
  })
  const send = async (message: unknown, options: object = {}) => {
    await outbox.enqueue(contract, message, options)
    await new Promise((resolve) => setImmediate(resolve))
  }
  return { send, warnings, store }
}

describe('a sender', () => {
  class Link {
    href = 'https://example.org'
  }
  const link = z.object({ link: z.instanceof(Link) })
  it.each([link, link.refine(() => Promise.resolve(true))])(
    'refuses a message that its schema rejects after serialization',
    async (schema) => {
      const { send, store } = sender(schema)
      await expect(send({ link: new Link() })).rejects.toThrow('at link after serialization')
      expect((await store.query({})).records).toEqual([])
    },
  )

  it.each([
    [{ correlationId: undefined, causationId: undefined, trace: undefined, headers: undefined }, []],
    [{ tenantId: undefined }, ['no tenant']],
    [{ orderingKey: undefined }, ['not ordered']],
    [{ orderingKey: 'k', visibility: { afterMs: 5000 } }, []],
    [{ visibility: { afterMs: 86_400_000 } }, []],
    [{ orderingKey: 'k', visibility: { afterMs: 86_400_000 } }, ['blocks the later']],
    [{ orderingKey: 'k', visibility: { at: new Date('2100-01-01') } }, ['blocks the later']],
  ])('accepts %p with the warnings %p', async (options, texts) => {
    const { send, warnings } = sender(z.number())
    await send(1, options)
    await send(2, options)
    expect(warnings).toEqual(texts.map((text): unknown => expect.stringContaining(text)))
  })

  it('compiles only payloads that match the input of the contract', async () => {
    const schema = z.object({
      at: z.iso.date().transform((text) => new Date(text)),
      method: z.enum(['card', 'cash']).default('card'),
      lines: z.array(z.number()),
    })
    const placed = defineContract({ name: 'placed', version: 1, schema })
    const typed = defineContract<{ id: string; total: number }>({
      name: 'typed',
      version: 1,
      schema: z.object({ id: z.string(), total: z.number() }),
    })
    const widened: MessageContract<z.output<typeof schema>> = placed
    const outbox = createOutbox({ store: memoryStorage().outbox, contracts: [widened, typed] })
    const wrapper = <T>(contract: MessageContract<T>, message: T) => outbox.enqueue(contract, message)
    const frozen = { at: '2026-01-01', lines: [1] } as const
    const partial = { id: '7' }
    await outbox.enqueue(placed, frozen)
    await outbox.enqueue<{ id: string; total: number }>(typed, { id: '7', total: 1 })
    await wrapper(typed, { id: '7', total: 1 })
    const wrong = await Promise.allSettled([
      // @ts-expect-error the output of the schema is not its input
      outbox.enqueue(placed, { ...frozen, at: new Date() }),
      // @ts-expect-error a misspelt member of a union
      outbox.enqueue(placed, { ...frozen, method: 'crad' }),
      // @ts-expect-error null is no payload
      outbox.enqueue(typed, null),
      // @ts-expect-error a missing field
      outbox.enqueue(typed, partial),
    ])
    expect(wrong.filter(({ status }) => status === 'fulfilled')).toEqual([])
  })
})
