import { createBus, type BusOptions } from '@litebus/bus'
import { manualClock } from '@litebus/conformance'
import { defineHandler, silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import { memoryStorage } from '@litebus/storage-memory'
import { job } from './installation.ts'

export const by = { actor: 'on-call', reason: 'incident' }
export const idle = defineHandler({ contract: job, handle: () => undefined })
export const minute = 60_000

/** A running bus on a manual clock, with its operations. */
export async function inMemory(options: Partial<BusOptions<unknown>> = {}) {
  const clock = manualClock()
  const storage = memoryStorage({ clock })
  const bus = createBus<unknown>({
    storage,
    clock,
    handlers: [idle],
    logger: silentLogger,
    ...options,
  })
  await bus.start()
  const operations = createOperations({ storage: bus.storage, clock })
  return {
    bus,
    clock,
    operations,
    async another(more: Partial<BusOptions<unknown>>) {
      const other = createBus<unknown>({ storage: storage.another(), clock, logger: silentLogger, ...more })
      await Promise.all([other.start(), clock.advance(3000)])
      return other
    },
    causes: async () => (await operations.stalls()).map(({ cause }) => cause),
    async [Symbol.asyncDispose]() {
      await Promise.all([bus.stop(), clock.advance(minute)])
    },
  }
}
