import { describe, expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler, jsonSerializer, type MessageContract } from '@litebus/core'
import { bench, type Order } from './arrange.ts'

/** Simulates a remote service, such as a schema registry. */
type Ask = (payload: unknown) => Promise<unknown>

const refused = Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })

describe.each<[string, (ask: Ask) => MessageContract<Order>]>([
  [
    'a serializer',
    (ask) => {
      const deserialize = (body: Uint8Array): unknown => ask(jsonSerializer.deserialize(body))
      const serializer = { contentType: 'application/avro', serialize: () => Buffer.alloc(0), deserialize }
      return defineContract({ name: 'order-placed', version: 1, serializer })
    },
  ],
  [
    'an upcaster',
    (ask) =>
      defineContract({
        name: 'order-placed',
        version: 3,
        upcast: { 1: ask, 2: (old) => ({ ...(old as Order) }) },
      }),
  ],
])('%s that returns a promise', (_, contractWith) => {
  const run = async (ask: Ask) => {
    const { processor, row, store } = bench()
    const id = await store({ id: '7' })
    const seen: unknown[] = []
    const handle = ({ id }: Order): void => void seen.push(id)
    await using worker = processor([defineHandler({ contract: contractWith(ask), handle })])
    await worker.processPending()
    const record = await row(id)
    return { seen, state: record?.state, code: record?.failures.at(-1)?.code }
  }

  it('is awaited', async () => {
    expect(await run((payload) => Promise.resolve(payload))).toEqual({ seen: ['7'], state: 'succeeded' })
  })

  it('parks a message that it cannot read', async () => {
    const answer = await run(() => Promise.reject(new RangeError('unknown field')))
    expect(answer).toEqual({ seen: [], state: 'parked', code: 'PAYLOAD_INVALID' })
  })

  it('causes a retry while the service that it calls is unavailable', async () => {
    const answer = await run(() => Promise.reject(refused))
    expect(answer).toEqual({ seen: [], state: 'retryScheduled', code: 'ECONNREFUSED' })
  })
})

describe('a schema that calls an unavailable service', () => {
  it('fails the write of a message with a date, and leaves no rejection unhandled', async () => {
    const answers: { readonly mock: { readonly calls: readonly unknown[] } }[] = []
    const validate = (): Promise<never> => {
      const answer = Promise.reject(refused)
      // Prevents an unhandled rejection; calls of `then` show whether other code handles it.
      answer.catch(() => undefined)
      const then = jest.fn(answer.then.bind(answer))
      answers.push(then)
      return { then } as unknown as Promise<never>
    }
    const schema = { '~standard': { version: 1, vendor: 'test', validate } } as const
    const contract = defineContract<{ at: Date }>({ name: 'dated', version: 1, schema })
    await expect(bench([contract]).inbox.accept(contract, { at: new Date() })).rejects.toBe(refused)
    expect(answers.filter(({ mock }) => mock.calls.length === 0)).toHaveLength(0)
  })
})
