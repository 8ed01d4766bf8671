import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { noTelemetry, silentLogger, type Transport } from '@litebus/core'
import { sleep, type Delivery, type SettlementResult } from '@litebus/core/adapter'
import { memoryBroker, memoryTransport, type SettlementFault } from '@litebus/transport-memory'
import { createDeliveryPipeline, settleDelivery } from '../src/index.ts'

interface Scenario {
  readonly pausable: boolean
  readonly maxInFlight: number
  /** Number of the first settlement call that the fault hits, from 1. */
  readonly at: number
  readonly fault: SettlementFault
  /** How often the handler returns the first message. */
  readonly returns: number
  /** Delay of each answer to an ack. */
  readonly answerMs?: number
}

const ids = ['a', 'b', 'c', 'd']

/**
 * Sends four messages of one key through an ordered queue, and returns their successful runs without direct repeats.
 */
async function handledIn({
  pausable,
  maxInFlight,
  at,
  fault,
  returns,
  answerMs = 0,
}: Scenario): Promise<string> {
  const clock = manualClock()
  const broker = memoryBroker({ clock, queues: [{ name: 'orders', ordered: true }] })
  const memory = memoryTransport({ broker })
  let calls = 0
  const counted = (settle: () => Promise<SettlementResult>): Promise<SettlementResult> => {
    calls += 1
    if (calls === at) broker.faults.failNextSettlement(fault)
    return settle()
  }
  const watched = (delivery: Delivery): Delivery => ({
    ...delivery,
    async accept() {
      const answer = await counted(() => delivery.accept())
      if (answerMs > 0) await sleep(clock, answerMs)
      return answer
    },
    returnToQueue: (how) => counted(() => delivery.returnToQueue(how)),
  })
  const transport: Transport = {
    ...memory,
    capabilitiesOf: (name) => ({ ...memory.capabilitiesOf(name), pausable }),
    consumer: {
      subscribe: (options, onDelivery) =>
        memory.consumer.subscribe(options, (delivery) => {
          // Sources that cannot pause are remote: nothing is redelivered within the call that returns it.
          if (pausable) onDelivery(watched(delivery))
          else
            queueMicrotask(() => {
              onDelivery(watched(delivery))
            })
        }),
    },
  }
  const handled: string[] = []
  let returned = 0
  const pipeline = createDeliveryPipeline({
    transport,
    source: 'orders',
    maxInFlight,
    prefetch: 10,
    settlementBudgetMs: 5000,
    restartDelayMs: 1000,
    async handle(delivery) {
      const id = delivery.message.messageId ?? ''
      await sleep(clock, 1)
      if (id === 'a' && returned++ < returns)
        return settleDelivery(delivery, { act: 'return' }, pipeline.budget)
      if (handled.at(-1) !== id) handled.push(id)
      return settleDelivery(delivery, { act: 'accept' }, pipeline.budget)
    },
    logger: silentLogger,
    telemetry: noTelemetry,
    clock,
  })
  ids.forEach((messageId, sequence) => {
    const message = { messageId, orderingKey: 'key', body: Buffer.from(messageId), headers: {} }
    broker.internals.queue('orders')?.put({ sequence, deliveries: 0, message })
  })
  await pipeline.start()
  await clock.advance(60_000)
  await pipeline.stop()
  return handled.join('')
}

/** Injects a fault at each of the first settlements, and returns the scenarios in which order broke. */
async function disorders(scenario: Omit<Scenario, 'at' | 'maxInFlight'>): Promise<readonly string[]> {
  const found: string[] = []
  for (const maxInFlight of [1, 2, 3, 10]) {
    for (let at = 1; at <= 6; at += 1) {
      const order = await handledIn({ ...scenario, maxInFlight, at })
      if (order !== ids.join('')) found.push(`${order}: call ${String(at)}, ${String(maxInFlight)} in flight`)
    }
  }
  return found
}

describe.each([true, false])('the order of a key, where pausable is %s,', (pausable) => {
  it.each([1, 2, 5])('holds when %i settlements in a row are not sent', async (times) => {
    expect(await disorders({ pausable, returns: 1, fault: { result: 'notSent', times } })).toEqual([])
  })

  it('holds when a return cannot be sent within its budget', async () => {
    expect(await disorders({ pausable, returns: 1, fault: { result: 'notSent', times: 7 } })).toEqual([])
  })

  it.each([0, 1])(
    'holds when a redelivery overtakes the unknown result of its ack, after %i returns',
    async (returns) => {
      expect(await disorders({ pausable, returns, fault: { result: 'unknown' }, answerMs: 10 })).toEqual([])
    },
  )
})
