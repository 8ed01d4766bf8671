import { expect, it } from '@jest/globals'
import { workerEnvironment } from '../../../fixtures/workers/worker-settings.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const groups = 20
const cases =
  process.env['LITEBUS_LONG'] === '1'
    ? [true, false].map((hasBroker) => ({ events: 200, hasBroker }))
    : [{ events: 10, hasBroker: true }]

await describeWithServices('twenty handler groups with a heap of 256 MB', ['postgres'], ({ postgres }) => {
  it.each(cases)(
    'get through $events events of 900 KB (through a broker: $hasBroker)',
    async (settings) => {
      await using database = await postgres.migratedDatabase()
      await using worker = await startWorker('many-groups', {
        ...workerEnvironment({ ...settings, groups, url: database.url }),
        NODE_OPTIONS: '--max-old-space-size=256',
      })
      const { handled, peakMb } = (await worker.ask('run')) as { handled: number; peakMb: number }
      expect(handled).toBe(groups * settings.events)
      // Buffers are outside the heap. That includes the queue of the broker, which runs in the same process.
      expect(peakMb).toBeLessThan(900)
    },
    600_000,
  )
})
