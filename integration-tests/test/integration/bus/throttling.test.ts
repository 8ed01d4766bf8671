import { describe, expect, it } from '@jest/globals'
import { defineWorkflow } from '@litebus/bus'
import { createTestBus } from '@litebus/bus/testing'
import { createConsumer } from '@litebus/consumer'
import {
  defineBatchHandler,
  defineContract,
  defineHandler,
  silentLogger as logger,
  type FailureClassifier,
} from '@litebus/core'
import { memoryBroker, memoryTransport } from '@litebus/transport-memory'
import { eventually } from '../../../support/services/index.ts'

const mail = defineContract<number>({ name: 'mail', version: 1 })
const quick = { maxAttempts: 2, backoff: { kind: 'fixed', initialDelayMs: 60_000 } } as const

/** A provider that accepts the mails with an even number, and answers the others with a status. */
const providerWith = (status: number) => (n: number) => {
  if (n % 2 === 1) throw new Error('failed', { cause: new Response(null, { status }) })
}
type Call = ReturnType<typeof providerWith>

describe.each([
  ['a handler', (call: Call) => defineHandler({ contract: mail, handle: call })],
  [
    'a batch handler',
    (call: Call) =>
      defineBatchHandler({
        contract: mail,
        handle(items) {
          for (const { message } of items) call(message)
        },
      }),
  ],
  [
    'a step',
    (call: Call) =>
      defineWorkflow({
        contract: mail,
        handle: (n, { step }) =>
          step('call', () => {
            call(n)
          }),
      }),
  ],
])('if half of the calls of %s succeed for half an hour,', (_, handlerOf) => {
  async function deadLetters(status: number, classifier?: FailureClassifier): Promise<number> {
    const handlers = [handlerOf(providerWith(status))]
    await using bus = await createTestBus({
      handlers,
      worker: { ...quick, ...(classifier && { classifier }) },
      logger,
    })
    for (let n = 0; n < 60; n++) {
      await bus.deliver(mail, n)
      await bus.advance(29_000)
    }
    return (await bus.deadLetters()).length
  }

  it('a 429 makes only the ten dead letters of the budget, and one for each five minutes', async () => {
    expect(await deadLetters(429)).toBe(15)
  })

  it.each([
    ['a 503', 503, undefined],
    ['a 429 with another classifier', 429, () => ({ category: 'DEPENDENCY', code: 'HTTP_429' }) as const],
  ])('each success allows a dead letter for %s', async (_, status, classifier) => {
    expect(await deadLetters(status, classifier)).toBeGreaterThan(25)
  })
})

async function consumeTenMails(handle: Call) {
  const broker = memoryBroker({ queues: [{ name: 'mails' }, { name: 'dead' }] })
  const transport = memoryTransport({ broker })
  const errors: string[] = []
  const consumer = createConsumer({
    transport,
    source: 'mails',
    concurrency: 1,
    handlers: [defineHandler({ contract: mail, handle })],
    retry: { mode: 'inline', maxAttempts: 1, deadLetterDestination: 'dead' },
    timeoutBudget: { max: 2, refillMs: 3_600_000 },
    logger: { ...logger, error: (line) => void errors.push(line) },
  })
  await consumer.start()
  const headers = { 'litebus-contract-name': 'mail', 'litebus-contract-version': '1' }
  for (let n = 0; n < 10; n++)
    await transport.publisher.publish([
      { destination: 'mails', messageId: crypto.randomUUID(), headers, body: Buffer.from(String(n)) },
    ])
  return {
    state: () => ({
      deadLetters: broker.count('dead').ready,
      hasPaused: errors.join().includes('the timeout budget is used up'),
    }),
    [Symbol.asyncDispose]: () => consumer[Symbol.asyncDispose](),
  }
}

it('a consumer goes on if some of its deliveries are always throttled, and the others succeed', async () => {
  await using consumer = await consumeTenMails(providerWith(429))
  await eventually(
    () => {
      expect(consumer.state()).toEqual({ deadLetters: 5, hasPaused: false })
    },
    { expectation: 'the consumer to handle all mails' },
  )
})

it('a consumer holds its deliveries if all of them are throttled', async () => {
  await using consumer = await consumeTenMails(() => {
    providerWith(429)(1)
  })
  await eventually(
    () => {
      expect(consumer.state()).toEqual({ deadLetters: 2, hasPaused: true })
    },
    { expectation: 'the consumer to wait' },
  )
})
