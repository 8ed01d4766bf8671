import { manualClock } from '@litebus/conformance'
import {
  defineContract,
  defineHandler,
  noTelemetry,
  silentLogger,
  type InboundMessage,
  type LogFields,
} from '@litebus/core'
import { memoryStorage, type MemoryTransaction } from '@litebus/storage-memory'
import { memoryBroker, memoryTransport, type MemoryQueueOptions } from '@litebus/transport-memory'
import { createBus, type LiteBus, type BusOptions } from '../src/index.ts'

/** A contract whose schema requires a numeric `n`. */
export const contractNamed = (name: string) =>
  defineContract<{ n: number }>({
    name,
    version: 1,
    schema: {
      '~standard': {
        version: 1,
        vendor: 'test',
        validate: (value) =>
          typeof (value as { n?: unknown }).n === 'number'
            ? { value: value as { n: number } }
            : { issues: [{ message: 'no number', path: ['n'] }] },
      },
    },
  })

export const headersOf = (name: string, version = '1') => ({
  'litebus-contract-name': name,
  'litebus-contract-version': version,
})

/** Buses on one storage and broker, under a manual clock. */
export function fixture(queue: Partial<MemoryQueueOptions> = {}) {
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const broker = memoryBroker({
    clock,
    queues: [{ name: 'billing', ...queue }, { name: 'mail' }, { name: 'dead' }],
  })
  const buses: LiteBus<MemoryTransaction>[] = []
  const handled: string[] = []
  const logged: string[] = []
  const counted: string[] = []
  const log = (text: string, fields?: LogFields) => void logged.push(`${text} ${JSON.stringify(fields)}`)
  const stop = async (bus: LiteBus<MemoryTransaction>) =>
    (await Promise.all([bus.stop(), clock.advance(30_000)]))[0]
  let sequence = 0
  return {
    clock,
    storage,
    broker,
    handled,
    logged,
    counted,
    stop,
    /** Starts a bus that handles the named contracts. */
    async start(names: readonly string[], options: Partial<BusOptions<MemoryTransaction>> = {}) {
      const bus = createBus({
        storage: storage.another(),
        transport: memoryTransport({ broker }),
        ...(names.length === 0 ? {} : { source: 'billing' }),
        handlers: names.map((name) =>
          defineHandler({
            contract: contractNamed(name),
            handle: ({ n }) => void handled.push(`${name} ${String(n)}`),
          }),
        ),
        clock,
        logger: { ...silentLogger, warn: log, error: log },
        telemetry: { ...noTelemetry, count: ({ name }) => void counted.push(name) },
        ...options,
        ...((options.source ?? names[0]) !== undefined && {
          ingress: { trustTenant: true, ...options.ingress },
        }),
      })
      buses.push(bus)
      await bus.start()
      return bus
    },
    /** Puts a message into the queue `billing`, and lets five seconds pass. */
    async deliver(body: string, message: Partial<InboundMessage>) {
      sequence += 1
      broker.internals.queue('billing')?.put({
        sequence,
        deliveries: 0,
        message: { messageId: `m${String(sequence)}`, headers: {}, body: Buffer.from(body), ...message },
      })
      await clock.advance(5000)
    },
    async deadLetters() {
      const { records } = await storage.inbox.query({ states: ['parked'] })
      return records.map(({ message, failures }) => ({
        body: Buffer.from(message.body).toString(),
        text: failures.at(-1)?.text,
      }))
    },
    async [Symbol.asyncDispose]() {
      for (const bus of buses) await stop(bus)
    },
  }
}
