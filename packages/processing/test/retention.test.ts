import { describe, expect, it } from '@jest/globals'
import { manualClock } from '@litebus/conformance'
import { silentLogger, type MessageStore } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { coarseClock } from '../../../integration-tests/support/time/coarse-clock.ts'
import { createProcessor, type ProcessorTuning } from '../src/index.ts'
import { benchOn, succeed } from './arrange.ts'

const day = 86_400_000

interface Bench {
  readonly clock: ReturnType<typeof manualClock>
  readonly store: MessageStore
  readonly warnings: readonly string[]
  readonly start: (retention?: ProcessorTuning['retention']) => ReturnType<typeof createProcessor>
}

function bench(isVolatile: boolean, stepMs = 0): Bench {
  const clock = manualClock()
  const store = { ...memoryStorage({ clock }).inbox, isVolatile } as unknown as MessageStore
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) }
  return {
    clock,
    store,
    warnings,
    start(retention) {
      const dispatcher = { dispatch: () => ({ kind: 'succeeded' }) as const }
      const options = { store, dispatcher, logger, clock: coarseClock(clock, stepMs), pollMs: 3_600_000 }
      const processor = createProcessor(retention === undefined ? options : { ...options, retention })
      processor.start()
      return processor
    },
  }
}

describe('background retention of a processor', () => {
  it('deletes payloads after a week and identities after a month, but no pending messages', async () => {
    const { clock, store, start } = bench(false, 1_800_000)
    const [done, waiting] = [uuidV7(), uuidV7()]
    const body = Buffer.from('{}')
    const message = { contractName: 'c', contractVersion: 1, body }
    await store.append([
      { ...message, id: done },
      { ...message, id: waiting, visibility: { afterMs: 60 * day } },
    ])
    const processor = start(true)
    await clock.advance(3_600_000)
    expect(await store.get(done)).toMatchObject({ state: 'succeeded', payload: 'stored' })
    await clock.advance(7 * day)
    expect(await store.get(done)).toMatchObject({ payload: 'deleted' })
    await clock.advance(23 * day)
    expect(await store.get(done)).toBeUndefined()
    expect(await store.get(waiting)).toMatchObject({ state: 'awaiting', payload: 'stored' })
    await processor.stop()
  })

  it('warns once at start if not configured, unless it is disabled or the store is not durable', async () => {
    const { start, warnings } = bench(false)
    await start(false).stop()
    expect(warnings).toEqual([])
    await start().stop()
    expect(warnings).toEqual([expect.stringContaining('set retention to true')])
    const volatile = bench(true)
    await volatile.start().stop()
    expect(volatile.warnings).toEqual([])
  })

  it.each([7, 'week', { days: 7 }, { retentionMs: -1 }])('refuses %j', (retention) => {
    expect(() => bench(false).start(retention as never)).toThrow(/expected .*retention/)
  })
})

it('accepts retention periods of months, and deletes several batches without a pause', async () => {
  const dayMs = 86_400_000
  const { add, clock, processor, storage } = benchOn(manualClock())
  await add(...Array.from({ length: 1100 }, () => undefined))
  const retention = { retentionMs: 30 * dayMs, dedupRetentionMs: 90 * dayMs }
  const subject = processor(succeed, { retention, batchSize: 1100 })
  await subject.processPending()
  await clock.advance(90 * dayMs)
  subject.start()
  await clock.advance(31_000)
  expect((await storage.inbox.query({ limit: 1 })).records).toEqual([])
  await subject.stop()
})
