import { describe, expect, it } from '@jest/globals'
import {
  defineContract,
  defineHandler,
  defineHandlers,
  defineJob,
  type MessageBusContext,
} from '@litebus/core'
import { createTestBus } from '../src/testing.ts'

const ping = defineContract<number>({ name: 'ping', version: 1 })
const job = defineJob<number, number>({ name: 'job', version: 1 })
const hour = 3_600_000
const big = 2n ** 63n

describe('a key that is a number', () => {
  it('reaches middleware and handlers as its decimal text, and an inexact one is refused', async () => {
    const [sent, handled]: [unknown[], unknown[]] = [[], []]
    await using bus = await createTestBus({
      handlers: [
        defineHandler({ contract: ping, handle: (_, { orderingKey }) => void handled.push(orderingKey) }),
      ],
      sendMiddleware: [({ options }, next) => (sent.push(options.orderingKey?.length), next())],
    })
    await bus.send(ping, 1, { orderingKey: 0 })
    await bus.sendBatch(ping, [{ message: 2 }, { message: 3, options: { orderingKey: big } }], {
      orderingKey: -7,
    })
    await bus.deliver(ping, 4, { orderingKey: 12 })
    expect(handled.sort()).toEqual(['-7', '0', '12', '9223372036854775808'])
    expect(sent).toEqual([1, 2, 19])
    for (const orderingKey of [0.5, 2 ** 53, NaN])
      await expect(bus.send(ping, 5, { orderingKey })).rejects.toThrow('orderingKey')
  })

  it('names the same timer and the same job as its text', async () => {
    await using bus = await createTestBus({ handlers: [defineHandler({ contract: job, handle: (n) => n })] })
    await bus.schedule(job, 1, { key: 7, afterMs: hour })
    expect((await bus.schedule(job, 1, { key: '7', afterMs: hour })).outcome).toBe('rescheduled')
    expect(await bus.cancel(job, { key: 7n })).toBe('cancelled')
    await bus.deliver(job, 2, { idempotency: { key: big } })
    expect((await bus.send(job, 2, { idempotency: { key: String(big) } })).outcome).toBe('alreadySent')
    expect(await bus.jobOf(job, { idempotencyKey: big }).status()).toEqual({ state: 'succeeded', result: 2 })
  })
})

describe('defineHandlers', () => {
  it('gives one function the messages of several contracts', async () => {
    const text = defineContract<string>({ name: 'text', version: 1 })
    const seen: (string | number)[] = []
    const handlers = defineHandlers({
      contracts: [ping, text],
      handle(message, { contract }) {
        // @ts-expect-error -- it may be a number
        message satisfies string
        seen.push(contract.name, message)
      },
    })
    await using bus = await createTestBus({ handlers })
    await bus.deliver(ping, 1)
    await bus.deliver(text, 'a')
    expect(seen).toEqual(['ping', 1, 'text', 'a'])
    expect(() => defineHandlers({ contracts: [], handle: () => undefined })).toThrow('at least one')
  })
})

describe('the context of a handler', () => {
  it('finds the jobs of its own tenant, and knows when its message was stored', async () => {
    const seen: unknown[] = []
    const jobs: string[] = []
    async function handle(key: number, { jobOf, createdAt }: Pick<MessageBusContext, 'jobOf' | 'createdAt'>) {
      seen.push(await jobOf(job, { idempotencyKey: key }).cancel(), createdAt.getTime() > 0)
      for (const id of jobs) seen.push((await jobOf(job, id).status()).state)
    }
    await using bus = await createTestBus({
      sends: [job],
      handlers: [defineHandler({ contract: ping, handle })],
    })
    for (const tenantId of ['acme', 'zenith'])
      jobs.push((await bus.send(job, 1, { tenantId, idempotency: { key: 7 }, afterMs: hour })).id)
    await bus.deliver(ping, 7, { tenantId: 'acme' })
    expect(seen).toEqual(['cancelled', true, 'cancelled', 'unknown'])
  })
})
