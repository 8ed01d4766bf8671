import { expect, it } from '@jest/globals'
import { createBus } from '@litebus/bus'
import { defineHandler, defineJob, noTelemetry, silentLogger as logger } from '@litebus/core'
import { postgresStorage } from '@litebus/storage-postgres'
import { postgres } from '../../../support/services/services.ts'

const server = await postgres()
const job = defineJob<null>({ name: 'job', version: 1 })

it('a bus that only sends does not suppress the spans of its statements on PostgreSQL', async () => {
  await using database = await server.createDatabase()
  let suppressed = 0
  await using bus = createBus({
    storage: postgresStorage({ connection: database.url }),
    handlers: [defineHandler({ contract: job, handle: () => undefined })],
    telemetry: {
      ...noTelemetry,
      unrecorded(work) {
        suppressed += 1
        return work()
      },
    },
    sendOnly: true,
    logger,
  })
  await bus.start()
  suppressed = 0
  await bus.schedule(job, null, { key: 'later', afterMs: 60_000 })
  expect(suppressed).toBe(0)
})
