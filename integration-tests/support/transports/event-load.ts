import { setTimeout as delay } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineContract, defineHandler, silentLogger, type Logger, type Transport } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { eventually } from '../services/index.ts'

interface LoadOptions {
  /** The database. */
  readonly connection: string
  /** Names the stream and its publisher. */
  readonly stream: string
  readonly subscribers: readonly string[]
  readonly connect: (logger: Logger, service: string) => Transport | Promise<Transport>
}

const keys = 12
const maxEvents = 10_000

/** Starts default buses, of which one publishes up to twenty numbered events a second. */
export async function startEventLoad({ connection, stream, subscribers, connect }: LoadOptions) {
  const contract = defineContract<number>({ name: 'placed', version: 1, stream })
  const errors: string[] = []
  const logger = { ...silentLogger, error: (text: string) => void errors.push(text) }
  const partsOf = async (service: string) => ({
    service,
    logger,
    storage: postgresStorage({ connection, logger }),
    transport: await connect(logger, service),
  })
  const handled: number[][] = []
  const publisher = createBus({ ...(await partsOf(stream)), publishes: [contract] })
  const buses = [publisher]
  for (const service of subscribers) {
    const own: number[] = []
    handled.push(own)
    const handlers = [defineHandler({ contract, handle: (n) => void own.push(n) })]
    buses.unshift(createBus({ ...(await partsOf(service)), handlers }))
  }
  for (const bus of buses) await bus.start()

  let published = 0
  let limit = maxEvents
  const publishing = (async () => {
    for (; published < limit; published += 1) {
      await publisher.publish(contract, published, { orderingKey: String(published % keys) })
      await delay(50)
    }
  })()
  const end = (): Promise<void> => {
    limit = 0
    return publishing
  }
  /** Waits until every subscriber has handled the events of a range once, and those of each key in order. */
  const expectHandled = (from: number, to: number, { inOrder = true } = {}): Promise<void> => {
    const order = (a: number, b: number): number => (inOrder ? (a % keys) - (b % keys) : a - b)
    const expected = Array.from({ length: to - from }, (_, index) => from + index).sort(order)
    return eventually(
      () => {
        for (const own of handled) {
          const found = own.filter((n) => n >= from && n < to).sort(order)
          expect(found.length).toBe(expected.length)
          expect(found).toEqual(expected)
        }
      },
      { expectation: `the events ${String(from)} to ${String(to)}`, timeoutMs: 180_000, intervalMs: 500 },
    )
  }
  return {
    publisher,
    buses,
    errors,
    published: () => published,
    end,
    expectHandled,
    /** Waits for all events so far, and for new ones of each key. */
    expectFlow: () => expectHandled(0, published + 3 * keys),
    async [Symbol.asyncDispose]() {
      await end()
      await Promise.all(buses.map((bus) => bus.stop()))
    },
  }
}
