import { expect, it } from '@jest/globals'
import { uuidV7 } from '@litebus/core/internal'
import { postgresStorage } from '@litebus/storage-postgres'
import pg from 'pg'
import { environmentOf, job } from '../../../fixtures/workers/job.ts'
import { startWorker } from '../../../support/processes/worker-process.ts'
import { describeWithServices } from '../../../support/services/describe-with-services.ts'

const backlogs = [
  { axis: 'outbox', count: 500, bytes: 3_000_000 },
  { axis: 'inbox', count: 1000, bytes: 900_000 },
  { axis: 'outbox', count: 1000, bytes: 900_000 },
  { axis: 'inbox', count: 500, bytes: 3_000_000 },
] as const

await describeWithServices('a processor with a heap of 256 MB', ['postgres'], ({ postgres }) => {
  it.each(process.env['LITEBUS_LONG'] === '1' ? backlogs : backlogs.slice(0, 2))(
    'gets through $count bodies of $bytes bytes in the $axis with less than 400 MB',
    async ({ axis, count, bytes }) => {
      await using scope = new AsyncDisposableStack()
      const { url } = scope.use(await postgres.createDatabase())
      const pool = scope.adopt(new pg.Pool({ connectionString: url }), (opened) => opened.end())
      const storage = scope.use(postgresStorage({ pool, listen: false }))
      await storage.schema.migrate()
      // One character outside Latin-1 doubles the size of the text on the heap.
      const large = JSON.stringify({ does: 'finish', text: `€${'x'.repeat(bytes)}` })
      await storage[axis].append(
        Array.from({ length: count }, (_, index) => ({
          id: uuidV7(),
          contractName: job.name,
          contractVersion: job.version,
          body: Buffer.from(index === 0 ? large : '{}'),
          ...(axis === 'inbox' ? { orderingKey: String(index % 5) } : {}),
        })),
      )
      // The server copies the compressed body, which is much faster than sending each one.
      const table = `litebus.${axis}_message`
      await pool.query(
        `update ${table} set body = (select body from ${table} order by octet_length(body) desc limit 1)`,
      )
      const settings = environmentOf({ url, schema: 'litebus', name: axis, axis, waits: false, tuning: {} })
      const worker = scope.use(
        await startWorker('backlog-worker', { ...settings, NODE_OPTIONS: '--max-old-space-size=256' }),
      )
      const { processed, peakMb } = (await worker.ask('drain')) as { processed: number; peakMb: number }
      expect(processed).toBe(count)
      expect(peakMb).toBeLessThan(400)
    },
    300_000,
  )
})
