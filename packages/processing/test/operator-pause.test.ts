import { expect, it } from '@jest/globals'
import { silentLogger, StoreUnavailableError } from '@litebus/core'
import { createProcessor, type DispatchOutcome } from '../src/index.ts'
import { bench, gate, succeed } from './arrange.ts'

it('releases a batch that fails during a pause, instead of retrying its messages', async () => {
  const { add, clock, storage } = bench()
  const { inbox: store, control } = storage
  const ids = await add('key', 'key', 'key')
  const batchOutcome = gate<DispatchOutcome>()
  const kind = { maxMessages: 3 }
  const handled: string[] = []
  await using subject = createProcessor({
    store,
    control,
    clock,
    logger: silentLogger,
    dispatcher: {
      batches: { largest: 3, of: () => kind, dispatch: () => batchOutcome.promise },
      dispatch({ message }) {
        handled.push(message.id)
        return succeed()
      },
    },
  })
  subject.start()
  await clock.advance(100)
  await control.setDesiredState('default', 'paused')
  await clock.advance(2000)
  batchOutcome.open({ kind: 'failed', failure: { category: 'UNKNOWN', code: 'X' } })
  await clock.advance(2000)
  expect([handled, (await store.statusCounts()).awaiting]).toEqual([[], 3])

  await control.setDesiredState('default', 'running')
  await clock.advance(4000)
  expect(handled).toEqual(ids)
})

it('leases nothing until it has read the pause, and keeps the pause during an outage', async () => {
  const { add, clock, processor, seen, storage } = bench()
  await add('key')
  let stored: 'paused' | 'running' | undefined
  const desiredState = () =>
    stored === undefined ? Promise.reject(new StoreUnavailableError('down')) : Promise.resolve(stored)
  await using subject = processor(succeed, { control: { ...storage.control, desiredState } })
  subject.start()
  const counts: number[] = []
  for (stored of [undefined, 'paused', undefined, 'running'] as const) {
    await clock.advance(10_000)
    counts.push(seen.length)
  }
  expect(counts).toEqual([0, 0, 0, 1])
})
