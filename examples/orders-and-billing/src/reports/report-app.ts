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
  app.get<{ Params: { id: string } }>('/reports/:id/events', ({ params, headers }, reply) => {
    // Fastify sends a returned `Response` itself, so the headers of plugins such as @fastify/cors stay.
    const request = new Request('http://localhost', {
      headers: { 'last-event-id': String(headers['last-event-id'] ?? '') },
    })
    // An idle connection would delay the stop of the server.
    reply.header('connection', 'close')
    return serveJobEvents(bus.jobOf(report, { id: params.id, tenantId }), request)
  })
  return app
}
