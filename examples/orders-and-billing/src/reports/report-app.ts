import { readFile } from 'node:fs/promises'
import { serveJobEvents, type MessageBus } from '@litebus/bus'
import type { PostgresTransaction } from '@litebus/storage-postgres'
import fastify, { type FastifyInstance } from 'fastify'
import { report } from './report.ts'

/** The example has no login. Take the tenant from the user's session. */
const tenantId = 'demo'

export function createReportApp(bus: MessageBus<PostgresTransaction>): FastifyInstance {
  const app = fastify()
  app.get('/', async (_request, reply) =>
    reply.type('text/html').send(await readFile(new URL('page.html', import.meta.url))),
  )
  app.post('/reports', () => bus.send(report, undefined, { tenantId }))
  app.get('/reports', () => bus.listJobs(report, { tenantId, limit: 10 }))
  app.get<{ Params: { id: string } }>('/reports/:id/events', ({ params, raw }, reply) =>
    serveJobEvents(bus.jobOf(report, { id: params.id, tenantId }), raw, reply.hijack().raw),
  )
  return app
}
