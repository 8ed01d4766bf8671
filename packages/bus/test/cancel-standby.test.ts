import { expect, it, jest } from '@jest/globals'
import { defineHandler, defineJob, silentLogger as logger } from '@litebus/core'
import { uuidV7 } from '@litebus/core/internal'
import { memoryStorage } from '@litebus/storage-memory'
import { createBus } from '../src/index.ts'

const report = defineJob<null>({ name: 'report', version: 1 })

it('a cancellation that changes nothing waits for the standby only before it answers "cancelled"', async () => {
  const storage = memoryStorage()
  const awaitStandby = jest.fn(() => Promise.resolve())
  Object.assign(storage.inbox.jobs, { awaitStandby })
  const handlers = [defineHandler({ contract: report, handle: () => undefined })]
  await using bus = createBus({ storage, handlers, logger })
  const ended = await bus.send(report, null)
  const delayed = await bus.send(report, null, { afterMs: 3_600_000 })
  await bus.drain()
  expect(await bus.jobOf(report, ended.id).cancel()).toBe('alreadyEnded')
  expect(await bus.jobOf(report, uuidV7()).cancel()).toBe('notFound')
  expect(await bus.jobOf(report, delayed.id).cancel()).toBe('cancelled')
  expect(awaitStandby).not.toHaveBeenCalled()
  expect(await bus.jobOf(report, delayed.id).cancel()).toBe('cancelled')
  expect(awaitStandby).toHaveBeenCalledTimes(1)
})
