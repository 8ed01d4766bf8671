import { describe, expect, it, jest } from '@jest/globals'
import { defineContract, defineHandler, defineJob, silentLogger } from '@litebus/core'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { jobOf, reportProgress } from '../src/index.ts'
import { createTestBus, handlerErrors, type TestBus, type TestBusOptions } from '../src/testing.ts'

const local = defineContract<number>({ name: 'local', version: 1 })
const event = defineContract<number>({ name: 'event', version: 1, stream: 'shop' })
const remote = defineContract<number>({ name: 'remote', version: 1, receiver: 'billing' })
const job = defineJob<number>({ name: 'job', version: 1 })
const shop = () => ({ service: 'shop', transport: memoryTransport({ broker: memoryBroker({ queues: [] }) }) })

describe.each<[string, TestBusOptions<unknown>, (bus: TestBus<unknown>) => unknown]>([
  ['expected a stream', { publishes: [local] }, (bus) => bus.publish(local, 1)],
  [
    'expected the receiver',
    { handlers: [defineHandler({ contract: remote, handle: () => undefined })] },
    (bus) => bus.deliver(remote, 1),
  ],
  ['for schedule', { sends: [remote] }, (bus) => bus.schedule(remote, 1, { key: 'k', afterMs: 1 })],
  [
    'remote',
    { sends: [remote], schedules: [{ contract: remote, cron: '0 0 * * *', missed: 'once' }] },
    () => undefined,
  ],
  ['for jobOf', { sends: [job] }, (bus) => jobOf(bus, job, 'id')],
  ['expected no topic', { publishes: [event] }, (bus) => bus.publish(event, 1, { topic: 't' })],
])('the refusal "%s" of a real bus', (text, options, use) => {
  it('is thrown', async () => {
    const run = async () => {
      await using bus = await createTestBus({ ...shop(), ...options })
      await use(bus)
    }
    await expect(run()).rejects.toThrow(text)
  })
})

it.each(['default', 'mail'])(
  'receipt, record and a handler in the group %s agree on the id',
  async (group) => {
    const receipts: string[] = []
    const seen: string[] = []
    const handler = defineHandler({
      contract: local,
      group,
      async handle(n, { messageId, send, attempt }) {
        if (attempt === 1) seen.push(messageId)
        if (n > 0) return
        receipts[1] = (await send(local, 1)).id
        if (attempt === 1) throw new Error('again')
      },
    })
    await using bus = await createTestBus({ ...shop(), strict: true, handlers: [handler] })
    receipts[0] = (await bus.send(local, 0)).id
    await bus.advance(60_000)
    expect(seen).toEqual(receipts)
    expect((await bus.sent(local)).map(({ id }) => id)).toEqual(receipts)
  },
)

it.each(['bus', 'worker', 'group'])(
  'lists errors, logs the first, and calls onError of the %s',
  async (place) => {
    const error = new Error('broken')
    const [onError, warn] = [jest.fn(), jest.fn()]
    await using bus = await createTestBus({
      handlers: [
        defineHandler({
          contract: local,
          maxAttempts: 2,
          handle: (): Promise<void> => Promise.reject(error),
        }),
      ],
      logger: { ...silentLogger, warn },
      ...{ bus: { onError }, worker: { worker: { onError } }, group: { groups: { default: { onError } } } }[
        place
      ],
    })
    await bus.send(local, 1)
    await bus.advance(60_000)
    expect(handlerErrors(bus)).toMatchObject([
      { error, next: 'retry' },
      { error, next: 'deadLetter' },
    ])
    expect(onError).toHaveBeenCalledTimes(2)
    expect(warn.mock.calls.filter(([text]) => String(text).includes('test bus'))).toEqual([
      [expect.any(String), { contractName: 'local', stack: error.stack }],
    ])
  },
)

it('a wait for a running job times out, and a cancellation aborts a copy of its context', async () => {
  const [started, aborted] = [Promise.withResolvers<undefined>(), Promise.withResolvers<unknown>()]
  const handler = defineHandler({
    contract: job,
    async handle(_, context) {
      const copy = { ...context }
      reportProgress(copy, 'half')
      copy.signal.addEventListener('abort', aborted.resolve)
      started.resolve(undefined)
      await aborted.promise
    },
  })
  await using bus = await createTestBus({ handlers: [handler] })
  const running = jobOf(bus, job, (await bus.send(job, 1)).id)
  expect(await running.wait({ timeoutMs: 20 })).toEqual({ state: 'timedOut' })
  await started.promise
  expect(await running.status()).toEqual({ state: 'running', progress: 'half' })
  expect(await running.cancel()).toBe('cancelled')
  await aborted.promise
})
